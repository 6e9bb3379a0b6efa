//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/workpull/operator/runtime/producer"
)

// intake speaks HTTP with a Producer through the API server's proxy of its
// Service, as a client inside the cluster would with the Service itself.
type intake struct {
	*world
	name string
}

func (w *world) intake(producer string) intake { return intake{w, producer} }

// reply is an HTTP answer.
type reply struct {
	code   int
	header http.Header
	body   string
}

func (i intake) url() string {
	return fmt.Sprintf("%s/api/v1/namespaces/%s/services/http:%s:80/proxy", env.config.Host, i.ns, i.name)
}

func (i intake) do(ctx context.Context, method, path string, body []byte, header ...string) (reply, error) {
	request, err := http.NewRequestWithContext(ctx, method, i.url()+path, bytes.NewReader(body))
	if err != nil {
		return reply{}, err
	}
	for n := 0; n+1 < len(header); n += 2 {
		request.Header.Set(header[n], header[n+1])
	}
	return send(request)
}

// send returns an answer of the producer. One of the API server, which could not
// reach the producer, is an error.
func send(request *http.Request) (reply, error) {
	answer, err := env.http.Do(request)
	if err != nil {
		return reply{}, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return reply{}, err
	}
	body := strings.TrimSpace(string(text))
	first, _, _ := strings.Cut(body, "\n") // the answer to a batch has several lines
	if !json.Valid([]byte(first)) || strings.Contains(body, `"kind":"Status"`) {
		return reply{}, fmt.Errorf("the API server answers: %d %s", answer.StatusCode, body)
	}
	return reply{answer.StatusCode, answer.Header, body}, nil
}

// call sends a request until the producer answers, and returns its answer.
func (i intake) call(method, path string, body []byte, header ...string) reply {
	i.Helper()
	var answer reply
	i.eventually("an answer to "+method+" "+path, func() (err error) {
		answer, err = i.do(i.ctx, method, path, body, header...)
		return err
	})
	return answer
}

// work is the body of a job for the suite's worker (worker/main.go).
type work struct {
	Sleep string `json:"sleep,omitempty"` // how long it takes
	Hold  string `json:"hold,omitempty"`  // it lasts until release(Hold)
	Fail  int    `json:"fail,omitempty"`  // attempts that are rejected
	MiB   int    `json:"mib,omitempty"`   // memory that it fills
	Actor string `json:"actor,omitempty"` // it asks this actor for its pod, and starts it if need be
	Pad   string `json:"pad,omitempty"`   // only makes the job larger
}

// text is the body of a job that is sent as it is. Other bodies are sent as JSON.
type text string

// post sends one job and returns the answer, whatever it is. header holds pairs of a name and a value.
func (i intake) post(id string, body any, header ...string) reply {
	i.Helper()
	data, err := json.Marshal(body)
	i.must(err, "encode a job")
	contentType := "application/json"
	if plain, ok := body.(text); ok {
		data, contentType = []byte(plain), "text/plain"
	}
	return i.call(http.MethodPost, "/v1/jobs?id="+url.QueryEscape(id), data, append([]string{"Content-Type", contentType}, header...)...)
}

// submit sends one job that has to be accepted. As a client should, it sends the
// job again after a 503. When the producer had taken it the first time, the
// answer may be that it is done: 200.
func (i intake) submit(id string, body any, header ...string) {
	i.Helper()
	i.succeed("submit job "+id, func() reply { return i.post(id, body, header...) })
}

// succeed repeats a request while it gets 503. The last answer has to be 200 or 202.
func (i intake) succeed(what string, request func() reply) {
	i.Helper()
	var answer reply
	i.eventually("an answer other than 503 to: "+what, func() error {
		if answer = request(); answer.code == http.StatusServiceUnavailable {
			return errors.New(answer.body)
		}
		return nil
	})
	if answer.code != http.StatusAccepted && answer.code != http.StatusOK {
		i.Fatalf("%s: want 200 or 202, got %d %s", what, answer.code, answer.body)
	}
}

// submitMany sends n jobs and returns their ids.
func (i intake) submitMany(prefix string, n int, body any) []string {
	i.Helper()
	ids := make([]string, n)
	for k := range ids {
		ids[k] = fmt.Sprintf("%s-%d", prefix, k)
		i.submit(ids[k], body)
	}
	return ids
}

// ask reads a JSON answer that has to be 200.
func (i intake) ask(path string, into any) error {
	answer, err := i.do(i.ctx, http.MethodGet, path, nil)
	if err != nil {
		return err
	}
	if answer.code != http.StatusOK {
		return fmt.Errorf("GET %s: %d %s", path, answer.code, answer.body)
	}
	return json.Unmarshal([]byte(answer.body), into)
}

func (i intake) job(id string) (job producer.JobStatus, err error) {
	return job, i.ask("/v1/jobs/"+url.PathEscape(id), &job)
}

func (i intake) status() (status producer.Status, err error) {
	return status, i.ask("/v1/status", &status)
}

// now waits for the producer to tell its status.
func (i intake) now() producer.Status {
	i.Helper()
	var status producer.Status
	i.eventually("the status of Producer "+i.name, func() (err error) {
		status, err = i.status()
		return err
	})
	return status
}

// awaitWaiting waits until n jobs wait. A status can be a moment older than the last submission.
func (i intake) awaitWaiting(n int) producer.Status {
	i.Helper()
	var status producer.Status
	i.eventually(fmt.Sprintf("%d waiting jobs", n), func() (err error) {
		if status, err = i.status(); err == nil && status.Waiting != n {
			err = fmt.Errorf("the status is %+v", status)
		}
		return err
	})
	return status
}

// awaitDone waits until every job is confirmed.
func (i intake) awaitDone(ids ...string) {
	i.Helper()
	left := ids // in order: those before were seen to be done
	i.eventually(fmt.Sprintf("all of %d jobs confirmed", len(ids)), func() error {
		for len(left) > 0 {
			job, err := i.job(left[0])
			if err != nil {
				return err
			}
			if job.State != producer.Done {
				return fmt.Errorf("job %s is %s (attempt %d at %s), %d more to look at", job.ID, job.State, job.Attempt, job.Pod, len(left)-1)
			}
			left = left[1:]
		}
		return nil
	})
}

// awaitWorkers waits until n worker endpoints are bound to the producer.
func (i intake) awaitWorkers(n int) producer.Status {
	i.Helper()
	var status producer.Status
	i.eventually(fmt.Sprintf("%d workers registered", n), func() (err error) {
		if status, err = i.status(); err != nil {
			return err
		}
		if len(status.Workers) != n {
			return fmt.Errorf("there are %d: %+v", len(status.Workers), status.Workers)
		}
		return nil
	})
	return status
}
