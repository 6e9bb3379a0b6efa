//go:build e2e

package memory

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
)

const megabyte = 1_000_000

// noise cannot be compressed. A producer has none, because it would count as its memory.
var noise = func() []byte {
	if os.Getenv(role) == "producer" {
		return nil
	}
	all := make([]byte, 8<<20)
	_, _ = rand.Read(all) // it never fails
	return all
}()

// answer is that of a request. Its body is empty unless the request was refused.
type answer struct {
	code       int
	retryAfter string
	body       string
}

// ask sends a request. The headers are names and values in turns.
func (s *system) ask(method, path string, body []byte, headers ...string) (answer, error) {
	request, err := http.NewRequestWithContext(s.Context(), method, s.url+path, bytes.NewReader(body))
	if err != nil {
		return answer{}, err
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := s.clients.Do(request)
	if err != nil {
		return answer{}, err
	}
	defer response.Body.Close()
	var text strings.Builder
	var to io.Writer = &text
	if response.StatusCode < http.StatusMultipleChoices && path != "/v1/status" {
		to = io.Discard
	}
	_, err = io.Copy(to, response.Body)
	return answer{response.StatusCode, response.Header.Get("Retry-After"), text.String()}, err
}

// insist repeats a request for as long as the producer says so, or its connection fails.
func (s *system) insist(method, path string, body []byte, headers ...string) answer {
	for began := time.Now(); ; {
		a, err := s.ask(method, path, body, headers...)
		if err == nil && a.retryAfter == "" {
			if a.code >= http.StatusMultipleChoices {
				s.Errorf("%s %s: %+v", method, path, a)
			}
			return a
		}
		if s.Failed() {
			return a
		}
		if time.Since(began) > 5*await.Patience {
			s.Errorf("%s %s is still refused: %+v, %v", method, path, a, err)
			return a
		}
		seconds, _ := strconv.Atoi(a.retryAfter) // 0 without an answer
		time.Sleep(time.Duration(max(2, seconds)) * time.Second)
	}
}

// inParallel has a number of clients call do for each number below n.
func inParallel(clients, n int, do func(number int)) {
	var next atomic.Int64
	var running sync.WaitGroup
	for range clients {
		running.Go(func() {
			for number := int(next.Add(1)) - 1; number < n; number = int(next.Add(1)) - 1 {
				do(number)
			}
		})
	}
	running.Wait()
}

// submit has a number of clients submit n jobs of a size, one in each request.
func (s *system) submit(clients, n, size int, headers ...string) {
	prefix := rand.Text()
	inParallel(clients, n, func(number int) {
		s.insist("POST", fmt.Sprintf("/v1/jobs?id=%s-%d", prefix, number), noise[number:][:size], headers...)
	})
}

// submitBatches has a number of clients submit n batches. Each line has the fields and an id, so that a refused batch can be repeated.
func (s *system) submitBatches(clients, n, lines int, fields string) {
	inParallel(clients, n, func(int) {
		var batch []byte
		for range lines {
			batch = fmt.Appendf(batch, "{\"id\":%q,%s}\n", jobid.New(time.Now()), fields)
		}
		s.insist("POST", "/v1/batch", batch)
	})
}

// fillMemory submits batches of a line until the producer says that its memory is full.
func (s *system) fillMemory(line string, lines int) {
	batch := []byte(strings.Repeat(line+"\n", lines))
	for range 2_000_000 / lines {
		a, err := s.ask("POST", "/v1/batch", batch)
		require.NoError(s, err)
		if strings.Contains(a.body, "memory limit of 512 MiB") {
			require.Contains(s, a.body, `"status":429`)
			return
		}
	}
	s.Fatal("the producer has refused no job for its memory")
}

func (s *system) status() (status producer.Status, err error) {
	a, err := s.ask("GET", "/v1/status", nil)
	if err == nil {
		err = json.Unmarshal([]byte(a.body), &status)
	}
	return status, err
}

// awaitRest waits until no job waits or runs. It fails only if they make no progress.
func (s *system) awaitRest() (last producer.Status) {
	for resting := false; !resting; {
		await.True(s, "a job ends", func() bool {
			now, err := s.status()
			progressed := now.Confirmed+now.Rejected != last.Confirmed+last.Rejected
			resting = now.Accepting == "yes" && now.Waiting+now.InFlight+now.Delayed == 0
			last = now
			return err == nil && (resting || progressed)
		})
	}
	return last
}

func (s *system) awaitConfirmed(jobs uint64) {
	s.awaitRest()
	await.True(s, "the queue has stored the last confirmations", func() bool {
		status, err := s.status()
		return err == nil && status.Confirmed == jobs
	})
}
