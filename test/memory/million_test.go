//go:build e2e

package memory

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
)

const million = 1_000_000

// These functions return the id field of a job's line.
func generatedID(int) string { return "" }

func uuid(n int) string {
	h := sha256.Sum256([]byte(strconv.Itoa(n)))
	return fmt.Sprintf(`"id":"%x-%x-%x-%x-%x",`, h[:4], h[4:6], h[6:8], h[8:10], h[10:16])
}

func hashID(n int) string { return fmt.Sprintf(`"id":"%x",`, sha256.Sum256([]byte(strconv.Itoa(n)))) }

// submitPlain submits jobs without options, and requires that each is accepted at once.
func (s *system) submitPlain(jobs int, id func(int) string, header string) {
	const lines = 1000
	inParallel(2, jobs/lines, func(number int) {
		if s.Failed() {
			return
		}
		var batch []byte
		for n := range lines {
			batch = fmt.Appendf(batch, "{%s\"text\":\"x\",\"header\":{%s}}\n", id(number*lines+n), header)
		}
		if a, err := s.ask("POST", "/v1/batch", batch); err != nil || a.code >= http.StatusMultipleChoices {
			s.Errorf("batch %d: %d, %s, %v", number, a.code, a.body[max(0, len(a.body)-300):], err)
		}
	})
	require.False(s, s.Failed())
}

// awaitCount waits until a count of the status has reached a number. It fails only if the count stops rising.
func (s *system) awaitCount(what string, wanted int, count func(producer.Status) int) {
	for last := 0; last < wanted; {
		await.Until(s, what, func() error {
			status, err := s.status()
			if err != nil || count(status) <= last {
				return fmt.Errorf("%d of %d, error %v", last, wanted, err) //nolint:errorlint // it may be nil
			}
			last = count(status)
			return nil
		})
	}
}

func waiting(s producer.Status) int   { return s.Waiting }
func confirmed(s producer.Status) int { return int(s.Confirmed) }

func TestAMillionPlainJobs(t *testing.T) {
	for name, id := range map[string]func(int) string{"generated ids": generatedID, "SHA-256 ids": hashID} {
		t.Run(name, func(t *testing.T) {
			onEachQueue(t, map[string]string{podenv.MaxPending: strconv.Itoa(million)}, func(s *system) {
				s.submitPlain(million, id, "")
				s.awaitCount("all jobs wait", million, waiting)
				s.restartProducer()
				s.awaitCount("all jobs are loaded", million, waiting)
				s.addWorkers(1, 8)
				s.awaitCount("jobs end", 20_000, confirmed)
				s.stopWorkers()
				s.submitPlain(20_000, uuid, "")
			})
		})
	}
}

// The heavy jobs have a high priority, so they run while the backlog is there. Its own jobs take a second each.
func TestAMillionJobsBesideHeavyLoads(t *testing.T) {
	const backlog, priority, high = million - 5000, "Workpull-Priority", "high"
	settings := map[string]string{
		podenv.MaxPending: strconv.Itoa(million), podenv.MaxJobBytes: "8000000", podenv.ResultRetention: "1h", podenv.MaxResultBytes: strconv.Itoa(len(noise)),
	}
	onEachQueue(t, settings, func(s *system) {
		s.submitPlain(backlog, uuid, `"takes":"1s"`)
		s.awaitCount("all jobs wait", backlog, waiting)
		s.logPeak("the backlog")
		submitted := 0
		run := func(jobs, size int, headers ...string) {
			inParallel(jobs, jobs, func(n int) {
				s.insist("POST", fmt.Sprint("/v1/jobs?id=", submitted+n), noise[:size>>(n%4)], append([]string{priority, high}, headers...)...)
				s.awaitResult(submitted + n)
			})
			submitted += jobs
		}

		var batches sync.WaitGroup
		batches.Go(func() {
			s.submitBatches(8, 8, 3, `"base64":"`+base64.StdEncoding.EncodeToString(noise[:megabyte])+`"`)
		})
		s.submit(150, 150, megabyte)
		batches.Wait()
		s.logPeak("uploads")

		s.addRegisteredWorkers(30, 1)
		headers, runs := s.atOneMoment(len(noise), 8*time.Second)
		run(30, 8, headers...)
		require.Equal(s, 30, runs())
		s.logPeak("results at one moment")

		run(12, 8*megabyte, result, "8000000")
		s.logPeak("the largest jobs and results")

		run(2000, 50_000, result, "50000")
		s.logPeak("many clients")
		s.restartProducer()
	})
}

func TestAMillionJobsBesideHTTPSClientsWithManyHeaders(t *testing.T) {
	s := start(t, podenv.QueueEmbedded, map[string]string{podenv.MaxPending: strconv.Itoa(million), podenv.IntakeTLSDir: t.TempDir()})
	s.submitPlain(million-10_000, hashID, "")
	s.waitWithManyHeaders(16_000)
}

// A million retries do not fit. The producer takes those that do, and can still load them.
func TestAMillionJobsThatAllFail(t *testing.T) {
	onEachQueue(t, map[string]string{podenv.MaxPending: strconv.Itoa(million), podenv.Backoff: "1h", podenv.BackoffMax: "1h"}, func(s *system) {
		s.submitPlain(million, uuid, `"fails":"always"`)
		s.addWorkers(1, 8)
		failed := 0
		for overdrawn := false; !overdrawn; {
			s.awaitCount("jobs fail", failed+1, func(status producer.Status) int { failed = max(failed, status.Delayed); return failed })
			overdrawn = strings.Contains(s.newLog(), "failed jobs have used up the memory")
		}
		s.Logf("%d failed jobs", failed)
		s.restartProducer()
		s.awaitCount("all jobs are loaded", million, func(status producer.Status) int { return status.Waiting + status.InFlight + status.Delayed })
	})
}
