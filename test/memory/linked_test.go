//go:build e2e

package memory

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
)

func (s *system) client() *client.Client {
	jobs, err := client.New(s.url, client.Config{})
	require.NoError(s, err)
	return jobs
}

// timed logs how long a step takes for each of its items.
func (s *system) timed(what string, items int, step func()) {
	began := time.Now()
	step()
	s.Logf("%s: %v each, %d MiB", what, time.Since(began)/time.Duration(items), s.peak())
}

func TestAMillionKeys(t *testing.T) {
	for name, c := range map[string]struct {
		runAt string
		held  func(producer.Status) int
	}{"waiting": {"", waiting}, "debounced": {`"runAt":"1h",`, func(s producer.Status) int { return s.Scheduled }}} {
		t.Run(name, func(t *testing.T) {
			onEachQueue(t, nil, func(s *system) {
				const kind, keys = `"kind":"reindex"`, million - 2000 // a replacement needs room while it is stored
				keyed := func(first int) func(int) string {
					return func(n int) string { return fmt.Sprintf(`%s"uniqueKey":"reindex-%d",`, c.runAt, first+n) }
				}
				s.timed("the first keys", 100_000, func() { s.submitPlain(100_000, keyed(0), kind) })
				s.timed("the other keys", keys-100_000, func() { s.submitPlain(keys-100_000, keyed(100_000), kind) })
				s.timed("replacements", 100_000, func() { s.submitPlain(100_000, keyed(400_000), kind) })
				_, err := s.client().Submit(s.Context(), client.Job{ID: "witness", JSON: 1})
				require.NoError(s, err)
				s.restartProducer()
				await.True(s, "the jobs are no longer held back", func() bool { // until then they may be running, and none is replaced
					witness, err := s.client().Get(s.Context(), "witness")
					return err == nil && witness.Detail != job.HeldBack
				})
				_, err = s.client().Cancel(s.Context(), "witness")
				require.NoError(s, err)
				status, err := s.status()
				require.NoError(s, err)
				require.Equal(s, keys, c.held(status), "each key has one job")
				if s.submitPlain(10_000, keyed(0), kind); c.runAt == "" {
					s.addWorkers(1, 8)
					s.timed("runs", 50_000, func() { s.awaitCount("jobs end", 50_000, confirmed) })
				}
			})
		})
	}
}

func TestATagOfAHundredThousandJobs(t *testing.T) {
	test := func(s *system) {
		jobs := s.client()
		for _, size := range []int{10_000, 100_000} {
			tag := fmt.Sprint("import-", size)
			s.submitPlain(size, func(int) string { return `"tag":"` + tag + `",` }, `"result":"200"`)
			_, err := jobs.Submit(s.Context(), client.Job{ID: tag, Options: job.Options{After: tag}})
			require.NoError(s, err)
			s.timed("the jobs of "+tag, size, func() {
				s.addWorkers(1, 8)
				_, err = jobs.Result(s.Context(), tag)
				require.NoError(s, err)
			})
			if s.stopWorkers(); s.environment[podenv.Queue] != podenv.QueueMemory {
				s.restartProducer()
			}
			outcomes := 0
			s.timed("the outcomes of "+tag, size, func() {
				for o, err := range jobs.Outcomes(s.Context(), tag) {
					require.True(s, err == nil && len(o.Body) == 200, "%+v: %v", o, err)
					outcomes++
				}
			})
			require.Equal(s, size, outcomes)
		}
	}
	onEachQueue(t, nil, test)
	t.Run(podenv.QueueMemory, func(t *testing.T) { test(start(t, podenv.QueueMemory, nil)) })
}

func TestManyClientsReadTheLargestOutcomes(t *testing.T) {
	for _, keys := range []int{0, 300_000} {
		t.Run(fmt.Sprint(keys, "keys"), func(t *testing.T) {
			settings := map[string]string{podenv.MaxResultBytes: "8000000", podenv.ResultRetention: "1h"}
			onEachQueue(t, settings, func(s *system) {
				const members, readers = 32, 24
				s.submitPlain(keys, func(n int) string { return fmt.Sprintf(`"runAt":"24h","uniqueKey":"reindex-%d",`, n) }, `"kind":"reindex"`)
				s.submit(1, members, 1, "Workpull-Tag", "large", result, "8000000")
				s.addWorkers(2, 8)
				s.awaitConfirmed(members)
				s.logPeak("the results")
				jobs := s.client()
				inParallel(readers, readers, func(int) {
					read := 0
					for o, err := range jobs.Outcomes(s.Context(), "large") {
						if err != nil || len(o.Body) != 8_000_000 {
							s.Errorf("an outcome has %d bytes, and the error %v", len(o.Body), err)
						}
						if read++; read == 3 { // decoding takes the clients long
							break
						}
					}
				})
			})
		})
	}
}

func TestTenThousandEntries(t *testing.T) {
	onEachQueue(t, nil, func(s *system) {
		const entries = 10_000
		jobs := s.client()
		s.timed("entries", entries, func() {
			inParallel(16, entries, func(n int) {
				if _, err := jobs.Schedule(s.Context(), fmt.Sprint("report-", n), client.Job{JSON: n}, client.Schedule{Every: 5 * time.Second}); err != nil {
					s.Error(err)
				}
			})
		})
		s.awaitCount("each entry has a waiting run", entries, waiting)
		s.restartProducer()
		s.addWorkers(1, 8)
		s.awaitCount("each entry runs three times", 3*entries, confirmed)
		succeeded := 0
		for e, err := range jobs.ListPeriodic(s.Context(), "") {
			require.True(s, err == nil && !e.LastSuccess.IsZero(), "%+v: %v", e, err)
			succeeded++
		}
		require.Equal(s, entries, succeeded)
	})
}
