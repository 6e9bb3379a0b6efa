//go:build e2e

package memory

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/workpull"
)

func dead(s producer.Status) int { return s.Dead }

// withAdmin adds the settings with which the intake's port also has the routes that list and change jobs.
func withAdmin(t testing.TB, settings map[string]string) map[string]string {
	port := ports(t)[podenv.IntakePort]
	settings["WORKPULL_LISTEN_IP"], settings[podenv.IntakePort], settings[podenv.AdminPort] = "127.0.0.1", port, port
	return settings
}

// decode returns the answer to a request that must succeed.
func decode[T any](s *system, method, path string) (answer T) {
	request, err := http.NewRequestWithContext(s.Context(), method, s.url+path, http.NoBody)
	require.NoError(s, err)
	response, err := s.clients.Do(request)
	require.NoError(s, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(s, err)
	require.Less(s, response.StatusCode, http.StatusMultipleChoices, "%s %s: %.500s", method, path, body)
	require.NoError(s, json.Unmarshal(body, &answer))
	return answer
}

// step logs how long a part of a test takes, and the producer's peak so far.
func (s *system) step(name string, do func()) {
	began := time.Now()
	do()
	s.logPeak(fmt.Sprintf("%s, which took %.0f s", name, time.Since(began).Seconds()))
}

// changeAll repeats a change of the selected jobs for each page, and returns how many it has changed.
func (s *system) changeAll(path string) (changed int) {
	for after := ""; ; {
		page := decode[job.Changes](s, "POST", path+"&after="+after)
		if changed, after = changed+page.Changed, page.Next; after == "" {
			return changed
		}
	}
}

// backUp makes a backup of an embedded queue, and discards it.
func (s *system) backUp() {
	command := exec.CommandContext(s.Context(), os.Args[0], "backup")
	for name, value := range s.environment {
		command.Env = append(command.Env, name+"="+value)
	}
	command.Stdout, command.Stderr = io.Discard, s.Output()
	require.NoError(s, command.Run())
}

// Each job has a group, a payload of 2 kB, and five different reasons of 1 KiB.
func TestDeadJobsWithLongReasons(t *testing.T) {
	const jobs, lines = 200_000, 1000
	onEachQueue(t, withAdmin(t, map[string]string{podenv.MaxAttempts: "5", podenv.Backoff: "1ms", podenv.BackoffMax: "1ms"}), func(s *system) {
		s.addWorkers(1, 64)
		s.step("the failures", func() {
			for first := 0; first < jobs; first += lines {
				var batch []byte
				for n := first; n < first+lines; n++ {
					batch = fmt.Appendf(batch, `{%s"group":"tenant-%d","base64":%q,"header":{"fails":"always"}}`+"\n",
						uuid(n), n%5000, base64.StdEncoding.EncodeToString(noise[n*40:][:2000]))
				}
				s.awaitCount("the backlog has room", first-7*lines, dead)
				s.insist("POST", "/v1/batch", batch)
			}
			s.awaitCount("all jobs die", jobs, dead)
		})
		s.submitPlain(5000, hashID, "")
		s.awaitConfirmed(5000)
		s.step("a restart", s.restartProducer)
		s.submitPlain(5000, generatedID, "")
		require.Equal(s, jobs, s.awaitRest().Dead)
		if s.environment[podenv.Queue] == podenv.QueueEmbedded {
			s.step("a backup", s.backUp)
		}

		s.step("a list of all", func() {
			var page job.Page
			for listed := 0; listed < jobs; listed += len(page.Jobs) {
				page = decode[job.Page](s, "GET", "/v1/jobs?state=dead&limit=1000&after="+page.Next)
				for _, j := range page.Jobs {
					require.Len(s, j.Failures, 5, j.ID)
					for _, f := range j.Failures {
						require.Greater(s, len(f.Reason), 1000, j.ID)
					}
				}
				require.Equal(s, page.Jobs[0], decode[job.Info](s, "GET", "/v1/jobs/"+page.Jobs[0].ID))
			}
		})
		s.step("many searches", func() {
			inParallel(20, 20, func(int) { s.insist("GET", "/v1/reasons", nil) })
		})

		s.stopWorkers()
		dropped := 0
		s.step("a drop of a sixteenth", func() { dropped = s.changeAll("/v1/cancel?state=dead&prefix=0") })
		require.InDelta(s, jobs/16, dropped, 500)
		s.step("a redrive of the rest", func() { require.Equal(s, jobs-dropped, s.changeAll("/v1/redrive?state=dead")) })
		s.restartProducer()
		s.awaitCount("all jobs are loaded", jobs-dropped, waiting)
	})
}

// markAllDead stores each job of a stopped producer as dead, which is much faster than running it.
func (s *system) markAllDead(reasonOf func(id string) string) {
	var queue interface {
		workpull.AttemptWorkQueue
		io.Closer
	} = pebble.New(s.environment[podenv.QueueDir])
	if url := s.environment[podenv.QueueURL]; url != "" {
		queue = postgres.New(url, "default/jobs", postgres.WithLoadBudget(0))
	}
	defer queue.Close()
	state, epoch, err := queue.Load(s.Context())
	require.NoError(s, err)
	require.NotZero(s, state.Len())
	for page := range slices.Chunk(state.Messages(), workpull.MaxPage) {
		progress := make([]workpull.JobProgress, len(page))
		for i, m := range page {
			failures := []job.Failure{{Attempt: 1, Worker: "pod/0", Time: time.Now(), Reason: reasonOf(m.MessageID())}}
			progress[i], err = workpull.NewJobProgress(m.MessageID(), workpull.ProgressCounts{Attempt: 2}, failures, time.Time{}, workpull.FateDead)
			require.NoError(s, err)
		}
		require.NoError(s, queue.SaveProgress(s.Context(), epoch, progress))
	}
}

// More dead jobs fit than redriven ones, so a redrive without workers has to stop.
func TestAMillionDeadJobs(t *testing.T) {
	onEachQueue(t, withAdmin(t, map[string]string{podenv.MaxPending: strconv.Itoa(million), podenv.MaxAttempts: "1"}), func(s *system) {
		s.submitPlain(million, uuid, `"fails":"always"`)
		s.killProducer()
		s.markAllDead(func(id string) string { return strings.Repeat(id, 28) })
		s.step("a restart", func() { s.startProducer(os.Args[0]) })
		s.addWorkers(1, 64)
		s.submitPlain(5000, generatedID, "")
		s.awaitConfirmed(5000)
		s.fillMemory(`{"text":"x","header":{"fails":"always"}}`, 5000)
		all := s.awaitRest().Dead
		s.Logf("%d dead jobs have closed the intake", all)

		s.stopWorkers()
		for after := ""; ; {
			next := decode[job.Page](s, "GET", "/v1/jobs?state=dead&limit=1&after="+after).Next
			a, err := s.ask("POST", "/v1/redrive?state=dead&after="+next, nil)
			require.NoError(s, err)
			if after = next; a.code != http.StatusOK {
				require.Contains(s, a.body, "no room for more redriven jobs")
				break
			}
		}
		s.Logf("%d jobs are redriven", decode[producer.Status](s, "GET", "/v1/status").Waiting)
		s.restartProducer()
		s.awaitCount("all jobs are loaded", all, func(status producer.Status) int { return status.Waiting + status.Dead })
	})
}
