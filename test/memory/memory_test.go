//go:build e2e

package memory

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
)

const (
	takes  = "Workpull-Header-Takes"
	result = "Workpull-Header-Result"
)

func TestLargeJobsBesideTinyOnes(t *testing.T) {
	onEachQueue(t, nil, func(s *system) {
		s.addWorkers(1, 4)
		s.submit(8, 3000, 1)
		s.submit(500, 800, megabyte, takes, "1s")
		s.submit(8, 1000, 1, "Workpull-Group", "tiny")
		s.restartProducer()
		s.submit(8, 1000, 1, "Workpull-Priority", "high")
		s.addWorkers(2, 50)
		require.Zero(s, s.awaitRest().Dead)
	})
}

func TestAThousandSlotsRunLargeJobs(t *testing.T) {
	onEachQueue(t, nil, func(s *system) {
		s.submit(16, 2000, megabyte, takes, "5s")
		s.addWorkers(10, 100)
		s.awaitConfirmed(2000)
	})
}

func TestBatchesBesideSingleJobs(t *testing.T) {
	onEachQueue(t, nil, func(s *system) {
		var batches sync.WaitGroup
		batches.Go(func() {
			s.submitBatches(16, 16, 40, `"base64":"`+base64.StdEncoding.EncodeToString(noise[:megabyte])+`"`)
		})
		s.submit(300, 600, megabyte)
		batches.Wait()
	})
}

func TestTheLargestJobsAndResults(t *testing.T) {
	settings := map[string]string{podenv.MaxJobBytes: "8000000", podenv.ResultRetention: "1h", podenv.MaxResultBytes: "8000000"}
	onEachQueue(t, settings, func(s *system) {
		s.addWorkers(4, 8)
		inParallel(100, 100, func(n int) {
			s.insist("POST", fmt.Sprint("/v1/jobs?id=", n), noise[:8*megabyte], result, "8000000")
			s.awaitResult(n)
		})
	})
}

func (s *system) awaitResult(id int) {
	for s.insist("GET", fmt.Sprintf("/v1/jobs/%d/result?wait=5m", id), nil).code == http.StatusAccepted {
		s.Logf("job %d still waits", id)
	}
}

func TestEightThousandClientsWaitForResults(t *testing.T) {
	onEachQueue(t, map[string]string{podenv.ResultRetention: "1h"}, func(s *system) {
		s.addWorkers(10, 50)
		inParallel(8000, 8000, func(n int) {
			s.insist("POST", fmt.Sprint("/v1/jobs?id=", n), noise[:10_000], takes, "1s", result, strconv.Itoa(250_000>>(n%8)))
			s.awaitResult(n)
		})
	})
}

// The workers return 125 MB of results a second, which is more than a queue stores.
func TestResultsOfFiveHundredSlotsOverloadTheQueue(t *testing.T) {
	onEachQueue(t, map[string]string{podenv.ResultRetention: "1h"}, func(s *system) {
		const jobs = 1500
		s.addWorkers(10, 50)
		began, before := time.Now(), s.sent()
		var clients sync.WaitGroup
		defer clients.Wait()
		clients.Go(func() {
			inParallel(jobs, jobs, func(n int) {
				s.insist("POST", fmt.Sprint("/v1/jobs?id=", n), noise[:100], takes, "1s", result, "250000")
				s.awaitResult(n)
			})
		})
		s.awaitConfirmed(jobs)
		copies := float64(s.sent()-before) / (jobs * 250_000)
		s.Logf("%.0f confirmations a second; the workers sent each result %.2f times", jobs/time.Since(began).Seconds(), copies)
		require.Less(s, copies, 2.1)
	})
}

func TestManyPodsReturnResultsAtOneMoment(t *testing.T) {
	const pods, slots = 200, 8
	s := start(t, podenv.QueueEmbedded, map[string]string{podenv.ResultRetention: "1h"})
	s.addRegisteredWorkers(pods, slots)
	headers, runs := s.atOneMoment(250_000, 20*time.Second)
	s.submit(8, pods*slots, 1, headers...)
	s.awaitConfirmed(pods * slots)
	require.Equal(s, pods*slots, runs())
}

func TestTheLargestResultsArriveAtOneMoment(t *testing.T) {
	for _, pool := range []struct{ pods, slots int }{{30, 1}, {20, 8}} {
		for _, tls := range []bool{false, true} {
			t.Run(fmt.Sprintf("%dx%d/TLS=%t", pool.pods, pool.slots, tls), func(t *testing.T) {
				settings := map[string]string{podenv.ResultRetention: "1h", podenv.MaxResultBytes: strconv.Itoa(len(noise))}
				if tls {
					settings[podenv.TLSDir] = t.TempDir()
				}
				onEachQueue(t, settings, func(s *system) {
					jobs := pool.pods * pool.slots
					s.addRegisteredWorkers(pool.pods, pool.slots)
					headers, runs := s.atOneMoment(len(noise), 5*time.Second)
					s.submit(8, jobs, 1, headers...)
					s.awaitConfirmed(uint64(jobs))
					require.Equal(s, jobs, runs())
					require.Zero(s, s.awaitRest().Requeued)
				})
			})
		}
	}
}

// The jobs end while no producer runs. One runs again if its worker is slow to register, so the runs are only logged.
func TestTheLargestResultsArriveAfterARestart(t *testing.T) {
	const pods = 30
	onEachQueue(t, map[string]string{podenv.ResultRetention: "1h", podenv.MaxResultBytes: strconv.Itoa(len(noise))}, func(s *system) {
		s.addRegisteredWorkers(pods, 1)
		headers, runs := s.atOneMoment(len(noise), 4*time.Second)
		ended := time.After(4 * time.Second)
		s.submit(8, pods, 1, headers...)
		await.True(s, "all jobs have started", func() bool { return runs() >= pods })
		s.killProducer()
		<-ended
		s.startProducer(os.Args[0])
		require.Zero(s, s.awaitRest().Dead)
		s.Logf("%d jobs ran %d times", pods, runs())
	})
}

// atOneMoment returns the headers of jobs that all end after a time, with results of a size. Runs counts their starts.
func (s *system) atOneMoment(size int, after time.Duration) (headers []string, runs func() int) {
	folder := s.TempDir()
	headers = []string{"Workpull-Header-Runs", folder, "Workpull-Header-Ends", time.Now().Add(after).Format(time.RFC3339), result, strconv.Itoa(size)}
	return headers, func() int {
		files, err := os.ReadDir(folder)
		require.NoError(s, err)
		return len(files)
	}
}

func TestScheduledJobsThatAllFail(t *testing.T) {
	onEachQueue(t, map[string]string{podenv.MaxAttempts: "1"}, func(s *system) {
		s.fillMemory(`{"text":"x","runAt":"10s","header":{"fails":"always"}}`, 10_000)
		s.addWorkers(1, 8)
		await.True(s, "all jobs are due", func() bool { return s.awaitRest().Scheduled == 0 })
		dead := s.awaitRest().Dead
		s.Logf("%d dead jobs", dead)
		s.restartProducer()
		require.Equal(s, dead, s.awaitRest().Dead)
	})
}

func TestScheduledJobsBesideLargeJobsAndManyClients(t *testing.T) {
	onEachQueue(t, map[string]string{podenv.ResultRetention: "1h"}, func(s *system) {
		s.submitBatches(2, 28, 10_000, `"text":"x","runAt":"24h"`)
		s.restartProducer()
		s.addWorkers(4, 50)
		inParallel(3000, 3000, func(n int) {
			s.insist("POST", fmt.Sprint("/v1/jobs?id=", n), noise[:megabyte>>(n%4)], takes, "1s", result, "250000")
			s.awaitResult(n)
		})
		s.fillMemory(`{"text":"x","runAt":"24h"}`, 1000)
		s.Logf("%d scheduled jobs", s.awaitRest().Scheduled)
	})
}

func TestAMemoryQueueRefusesAndRecovers(t *testing.T) {
	s := start(t, podenv.QueueMemory, map[string]string{podenv.ResultRetention: "1h"})
	s.fillMemory(`{"base64":"`+base64.StdEncoding.EncodeToString(noise[:megabyte])+`"}`, 10)
	s.addWorkers(2, 8)
	s.submit(500, 1000, megabyte, takes, "100ms", result, "250000")
	s.awaitConfirmed(s.awaitRest().Accepted)
}

// The results, the finished ids and the history are all at their limits when small jobs fill the rest.
func TestAMemoryQueueHoldsSmallJobsBesideAllThatItKeeps(t *testing.T) {
	const finished = 200_000
	s := start(t, podenv.QueueMemory, map[string]string{podenv.ResultRetention: "1h"})
	s.addWorkers(1, 8)
	s.submitPlain(finished, func(int) string { return "" }, `"result":"400"`)
	s.awaitConfirmed(finished)
	s.stopWorkers()
	s.logPeak("the finished jobs")
	s.fillMemory(`{"text":"x"}`, 1000)
	status, err := s.status()
	require.NoError(s, err)
	s.Logf("%d jobs wait", status.Waiting)
}

func TestHTTPSClientsWithManyHeadersWaitBesideABacklog(t *testing.T) {
	for queue, size := range map[string]int{podenv.QueueEmbedded: 16_000, podenv.QueueMemory: 100_000} {
		t.Run(queue, func(t *testing.T) {
			s := start(t, queue, map[string]string{podenv.IntakeTLSDir: t.TempDir()})
			if queue == podenv.QueueEmbedded {
				s.submitBatches(2, 28, 10_000, `"text":"x","runAt":"24h"`)
				s.restartProducer()
			}
			s.waitWithManyHeaders(size)
			s.addWorkers(2, 8)
			s.awaitConfirmed(s.awaitRest().Accepted)
		})
	}
}

// waitWithManyHeaders has almost as many clients as the producer takes submit jobs of a size, and wait for them.
func (s *system) waitWithManyHeaders(size int) {
	var headers []string
	for n := range 60 {
		headers = append(headers, fmt.Sprint("Workpull-Header-", n), strings.Repeat("x", 240))
	}
	inParallel(3200, 3200, func(int) {
		for range 3 {
			_, _ = s.ask("POST", "/v1/jobs?wait=20s", noise[:size], headers...) // any answer will do
		}
	})
}

func TestManyListsOfDeadJobs(t *testing.T) {
	s := start(t, podenv.QueueEmbedded, withAdmin(t, map[string]string{podenv.Backoff: "1ms", podenv.BackoffMax: "1ms"}))
	s.addWorkers(1, 8)
	s.submit(8, 1000, 1, "Workpull-Header-Fails", "always")
	require.Equal(t, 1000, s.awaitRest().Dead)
	inParallel(200, 200, func(int) { s.insist("GET", "/v1/jobs?state=dead&limit=1000", nil) })
}

func TestThreeThousandClientsUploadAtOnce(t *testing.T) {
	onEachQueue(t, nil, func(s *system) { s.submit(3000, 6000, 200_000) })
}
