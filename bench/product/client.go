package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/client"
)

// poll is longer than the time for which the producer reuses a status.
const poll = 55 * time.Millisecond

type status struct {
	Accepting                    string
	Waiting, Confirmed, Rejected int
	Workers                      []struct{}
}

// submit returns the time of the first request, when the producer has accepted all jobs of a load.
// The callers of single jobs share one Go client, as those of the peers do.
func (s *system) submit(ctx context.Context, l load.Load, payload func() string) (time.Time, error) {
	if s.outbox != nil {
		return s.insert(ctx, l, payload)
	}
	if l.Batch > 1 {
		return s.post(ctx, "/v1/batch", l, payload)
	}
	jobs, err := client.New(s.url, s.config)
	if err != nil {
		return time.Time{}, err
	}
	return load.Submit(l, payload, s.singleJob,
		func(_ int, j client.Job) error {
			_, err := jobs.Submit(ctx, j)
			return err
		})
}

func (s *system) singleJob(payloads []string) client.Job {
	j := client.Job{Body: []byte(payloads[0])}
	if s.kinds {
		j.Options.Kind = randomKind()
	}
	return j
}

// post is like submit, but each client only writes prepared requests to its own connection.
func (s *system) post(ctx context.Context, path string, l load.Load, payload func() string) (time.Time, error) {
	connections, answers := make([]net.Conn, l.Clients), make([]*bufio.Reader, l.Clients)
	for i := range connections {
		connection, err := net.Dial("tcp", s.address)
		if err != nil {
			return time.Time{}, err
		}
		defer connection.Close()
		defer context.AfterFunc(ctx, func() { _ = connection.Close() })()
		if connections[i] = connection; s.key != "" {
			connections[i] = tls.Client(connection, anyCertificate())
		}
		answers[i] = bufio.NewReader(connections[i])
	}
	header := "Host: " + s.address
	if s.key != "" {
		header += "\r\nAuthorization: Bearer " + s.key
	}
	return load.Submit(l, payload, func(payloads []string) []byte {
		body := []byte(payloads[0])
		if l.Batch > 1 {
			body = nil
			for _, text := range payloads {
				fields := ""
				if s.ownIDs {
					fields = fmt.Sprintf(`"id":%q,`, rand.Text())
				}
				if s.kinds {
					fields += fmt.Sprintf(`"header":{"kind":%q},`, randomKind())
				}
				body = fmt.Appendf(body, "{%s\"text\":%q}\n", fields, text)
			}
		}
		return fmt.Appendf(nil, "POST %s HTTP/1.1\r\n%s\r\nContent-Length: %d\r\n\r\n%s", path, header, len(body), body)
	}, func(client int, request []byte) error {
		if _, err := connections[client].Write(request); err != nil {
			return err
		}
		response, err := http.ReadResponse(answers[client], nil)
		if err != nil {
			return err
		}
		return expect(response, http.StatusOK)
	})
}

// expect reads an answer to its end, and checks its status.
func expect(response *http.Response, want int) error {
	defer response.Body.Close()
	if response.StatusCode != want {
		answer, _ := io.ReadAll(response.Body)
		return fmt.Errorf("submit: %s: %.300s", response.Status, answer)
	}
	_, err := io.Copy(io.Discard, response.Body)
	return err
}

// await returns the first status that meets a condition. A failed attempt is an error.
func (s *system) await(ctx context.Context, what string, condition func(status) bool) (status, error) {
	for ; ctx.Err() == nil; time.Sleep(poll) {
		response, err := s.client.Get(s.url + "/v1/status")
		if err != nil {
			continue // it is starting
		}
		var now status
		switch err := errors.Join(json.NewDecoder(response.Body).Decode(&now), response.Body.Close()); {
		case err != nil:
			return now, err
		case now.Rejected > 0:
			return now, fmt.Errorf("%d attempts failed", now.Rejected)
		case condition(now):
			return now, nil
		}
	}
	return status{}, fmt.Errorf("wait until %s: %w", what, ctx.Err())
}
