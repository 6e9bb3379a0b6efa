package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/workpull/operator/bench/internal/servers"
)

// bare stands in for the producer and the agent, and does only what a row cannot do without. It syncs each request,
// keeps the jobs in memory, and calls the handler. It syncs a job's end only if a client waits for the result.
type bare struct {
	*httptest.Server
	log     *os.File
	jobs    chan bareJob
	results chan []byte // nil unless the client waits for each job
	slots   sync.WaitGroup
}

// bareJob is the body and header of a single submission, or a line of a batch without a header.
type bareJob struct {
	header http.Header
	body   []byte
}

func newBare(dir string, w workload) (*bare, error) {
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		return nil, err
	}
	b := &bare{log: log, jobs: make(chan bareJob, 2_000_000)}
	if w.call == result {
		b.results = make(chan []byte, 1)
	}
	routes := http.NewServeMux()
	routes.HandleFunc("POST /v1/jobs", b.storing(b.single))
	routes.HandleFunc("POST /v1/batch", b.storing(b.batch))
	routes.HandleFunc("GET /v1/jobs/{id}/result", func(w http.ResponseWriter, r *http.Request) {
		select {
		case body := <-b.results:
			_, _ = w.Write(body) // the driver compares it
		case <-r.Context().Done():
		}
	})
	// Celery's transport makes these requests too.
	routes.HandleFunc("POST /v1/jobs/{id}/start", b.storing(func(w http.ResponseWriter, _ *http.Request, _ []byte) { fmt.Fprint(w, `{"start":"first"}`) }))
	for _, path := range []string{"/v1/periodic", "/v1/periodic/{name}"} {
		routes.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"name":"","entries":[]}`) })
	}
	b.Server = httptest.NewServer(routes)
	return b, nil
}

func (b *bare) storing(answer func(http.ResponseWriter, *http.Request, []byte)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body := make([]byte, r.ContentLength, r.ContentLength+1)
		_, err := io.ReadFull(r.Body, body)
		if err := errors.Join(err, b.sync(append(body, '\n'))); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest) // which no client repeats
			return
		}
		w.Header().Set("Workpull-Combine", "true")
		answer(w, r, body)
	}
}

func (b *bare) sync(record []byte) error {
	_, err := b.log.Write(record)
	return errors.Join(err, syscall.Fdatasync(int(b.log.Fd())))
}

func (b *bare) single(w http.ResponseWriter, r *http.Request, body []byte) {
	b.jobs <- bareJob{r.Header, body}
	fmt.Fprintf(w, `{"id":%q,"state":"waiting"}`, r.URL.Query().Get("id"))
}

func (b *bare) batch(w http.ResponseWriter, _ *http.Request, body []byte) {
	w.Header().Set("Content-Type", "application/x-ndjson")
	number := 0
	for line := range bytes.Lines(body) {
		number++
		_, rest, _ := bytes.Cut(line, []byte(`"id":"`))
		id, _, _ := bytes.Cut(rest, []byte(`"`))
		b.jobs <- bareJob{body: line}
		fmt.Fprintf(w, `{"line":%d,"status":202,"id":"%s","state":"waiting"}`+"\n", number, id)
	}
	fmt.Fprintf(w, `{"accepted":%d}`+"\n", number)
}

// unpack turns the lines of batches into jobs, so that the slots need not.
func (b *bare) unpack() error {
	for range len(b.jobs) {
		job := <-b.jobs
		if job.header == nil {
			var line struct{ JSON json.RawMessage }
			if err := json.Unmarshal(job.body, &line); err != nil {
				return err
			}
			job.body = line.JSON
		}
		b.jobs <- job
	}
	return nil
}

// addSlot runs one job after the other until close. It drops the rest after an error, and the run then times out.
func (b *bare) addSlot(run func(bareJob) ([]byte, error)) {
	b.slots.Go(func() {
		for job := range b.jobs {
			body, err := run(job)
			if err == nil && b.results != nil {
				err = b.sync(body)
				b.results <- body
			}
			if err != nil {
				fmt.Fprintln(os.Stderr, "a job of the bare queue has failed:", err)
				return
			}
		}
	})
}

// close returns when the slots have ended.
func (b *bare) close() error {
	b.Close()
	close(b.jobs)
	b.slots.Wait()
	return b.log.Close()
}

// startBareWorker starts the handler, and gives the bare queue its slots.
func (s *stage) startBareWorker(ctx context.Context, slots int) error {
	if err := s.bare.unpack(); err != nil {
		return err
	}
	if s.load.handler == command {
		for range slots {
			s.bare.addSlot(func(job bareJob) ([]byte, error) {
				c := exec.CommandContext(ctx, "sh", "-c", script)
				c.Env, c.Stdin = s.env, bytes.NewReader(job.body)
				return nil, c.Run()
			})
		}
		return nil
	}
	port, err := servers.FreePort()
	if err != nil {
		return err
	}
	address := "127.0.0.1:" + port
	if err := s.start(s.driver(ctx, "work", "PORT="+port, fmt.Sprint("WORKPULL_CONCURRENCY=", slots))); err != nil {
		return err
	}
	if err := servers.Await(ctx, address); err != nil {
		return err
	}
	for range slots {
		connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		s.cleanups = append(s.cleanups, connection.Close)
		answers := bufio.NewReader(connection)
		s.bare.addSlot(func(job bareJob) ([]byte, error) { return post(connection, answers, job) })
	}
	return nil
}

// post runs a job on a kept connection, and returns its result.
func post(to net.Conn, answers *bufio.Reader, job bareJob) ([]byte, error) {
	head := fmt.Appendf(nil, "POST / HTTP/1.1\r\nWorkpull-Id: %s\r\nWorkpull-Header-Kind: %s\r\nContent-Length: %d\r\n\r\n",
		to.LocalAddr(), job.header.Get("Workpull-Header-Kind"), len(job.body))
	if _, err := (&net.Buffers{head, job.body}).WriteTo(to); err != nil {
		return nil, err
	}
	for {
		answer, err := http.ReadResponse(answers, nil)
		if err != nil {
			return nil, err
		}
		body, err := io.ReadAll(answer.Body)
		switch err := errors.Join(err, answer.Body.Close()); {
		case err != nil, answer.StatusCode == http.StatusOK:
			return body, err
		case answer.StatusCode != http.StatusProcessing:
			return nil, fmt.Errorf("%s: %s", answer.Status, body)
		}
	}
}
