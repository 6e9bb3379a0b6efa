//go:build e2e

package restart

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/smalldisk"
	"github.com/workpull/operator/job"
)

// The disk is full before the first job runs, and a restart of the producer loses what it has not stored.
func TestNoJobRunsTwiceOnAFullDatabase(t *testing.T) {
	for _, resultBytes := range []int{0, 200_000} {
		t.Run(fmt.Sprint(resultBytes, "-byte results"), func(t *testing.T) {
			t.Parallel()
			folder, grow := smalldisk.Mount(t, "16m")
			s := newIdle(t, podenv.QueuePostgres, resultBytes)
			s.database = pgtest.New(t)
			s.producerEnv[podenv.QueueURL] = s.database.Database(t)
			s.moveDatabase(folder)
			s.startProducer("")
			jobs := s.submitUntilFull(2_000)
			fill(t, folder)

			s.startWorker()
			await.True(t, "the status counts unstored outcomes", func() bool { return s.status().Unstored > 0 })
			t.Logf("%d of %d jobs ran, and %d outcomes are unstored", len(s.count(s.runs)), jobs, s.status().Unstored)
			require.Less(t, len(s.count(s.runs)), jobs)
			end(s.producer, syscall.SIGKILL)
			grow()
			s.startProducer("")
			s.checkEachRunsOnce(jobs)
		})
	}
}

func TestAnotherFileFillsTheVolume(t *testing.T) {
	folder, _ := smalldisk.Mount(t, "32m")
	s := newIdle(t, podenv.QueueEmbedded, 0)
	s.producerEnv[podenv.QueueDir] = filepath.Join(folder, "queue")
	s.startProducer("")
	jobs := s.submitUntilFull(2_000)
	other := fill(t, folder)
	s.startWorker()
	await.True(t, "a job runs", func() bool { return len(s.count(s.runs)) > 0 })
	end(s.producer, syscall.SIGKILL)
	s.producer = s.run(s.producerEnv, "", "producer")
	s.awaitFullVolume(folder)
	require.NoError(t, os.Remove(other))
	s.checkEachRunsOnce(jobs)
}

// newIdle returns a system without processes. Its worker has one slot, and finishes each job at once.
func newIdle(t *testing.T, queue string, resultBytes int) *system {
	s := &system{T: t, producerEnv: ports(t), workerEnv: ports(t), runs: map[string]int{}}
	handler := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.add(s.runs, r.Header.Get("Workpull-Id"))
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = io.CopyN(w, rand.Reader, int64(resultBytes))
	}))
	t.Cleanup(handler.Close)
	maps.Copy(s.producerEnv, map[string]string{role: "stock", podenv.Queue: queue})
	maps.Copy(s.workerEnv, map[string]string{
		role: "stock", podenv.Concurrency: "1", podenv.HandlerPort: strconv.Itoa(handler.Listener.Addr().(*net.TCPAddr).Port),
		podenv.ProducerHost: "127.0.0.1", podenv.LinkPort: s.producerEnv[podenv.LinkPort], "WORKPULL_PRODUCER_PORT": s.producerEnv[podenv.RemotingPort],
	})
	return s
}

// moveDatabase has the queue's tables created in a folder. The server's log stays where it is.
func (s *system) moveDatabase(folder string) {
	address, err := url.Parse(s.producerEnv[podenv.QueueURL])
	require.NoError(s, err)
	name, space := strings.TrimPrefix(address.Path, "/"), filepath.Join(folder, "space")
	require.NoError(s, os.Mkdir(space, 0o700))
	require.NoError(s, s.database.Own(space))
	s.database.Exec(s.T, name, "CREATE TABLESPACE small LOCATION '"+space+"'")
	s.database.Exec(s.T, name, "GRANT CREATE ON TABLESPACE small TO PUBLIC")
	s.database.Exec(s.T, name, "ALTER DATABASE "+name+" SET default_tablespace = small")
}

// submitUntilFull submits jobs of 4 kB until one is refused, and returns how many were accepted.
func (s *system) submitUntilFull(most int) (jobs int) {
	body := make([]byte, 4_000)
	for ; jobs < most; jobs++ {
		_, _ = rand.Read(body)
		response, err := http.Post(fmt.Sprint("http://127.0.0.1:", s.producerEnv[podenv.IntakePort], "/v1/jobs?id=", jobs), "", bytes.NewReader(body))
		require.NoError(s, err)
		_, _ = io.Copy(io.Discard, response.Body)
		require.NoError(s, response.Body.Close())
		if response.StatusCode != http.StatusAccepted {
			break
		}
	}
	require.Greater(s, jobs, 1_000)
	return jobs
}

// fill makes a file grow until it has all free room, and returns its path.
func fill(t *testing.T, folder string) string {
	file, err := os.OpenFile(filepath.Join(folder, "other"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	require.NoError(t, err)
	_, err = io.Copy(file, rand.Reader)
	require.ErrorIs(t, err, syscall.ENOSPC)
	require.NoError(t, file.Close())
	return file.Name()
}

// status is zero while the producer does not answer.
func (s *system) status() (status job.Status) {
	_ = s.get("/v1/status", &status)
	return status
}

func (s *system) awaitFullVolume(folder string) {
	s.awaitFullVolumeAt(folder, s.producerEnv[podenv.HealthPort]+"/readyz")
	s.awaitFullVolumeAt(folder, s.producerEnv[podenv.IntakePort]+"/v1/status")
}

func (s *system) awaitFullVolumeAt(folder, portAndPath string) {
	await.Until(s, portAndPath+" names the full volume", func() error {
		fill(s.T, folder) // the queue frees a little when it is opened again
		response, err := http.Get("http://127.0.0.1:" + portAndPath)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		if err == nil && !bytes.Contains(text, []byte("is full: enlarge it")) {
			err = fmt.Errorf("it says: %s", text)
		}
		return err
	})
}

func (s *system) checkEachRunsOnce(jobs int) {
	await.True(s, "all jobs are finished", func() bool {
		status := s.status()
		return len(s.count(s.runs)) >= jobs && status.Accepting == "yes" && status.Waiting+status.InFlight+status.Unstored == 0
	})
	repeated := s.count(s.runs)
	maps.DeleteFunc(repeated, func(_ string, runs int) bool { return runs == 1 })
	require.Empty(s, repeated)
}
