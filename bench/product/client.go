package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/client"
)

// submit returns the time of the first request, when the producer has accepted all jobs of a load.
// The callers of single jobs share one Go client, as those of the peers do.
func (s *system) submit(ctx context.Context, l load.Load, payload func() string) (time.Time, error) {
	if s.outbox != nil {
		return s.insert(ctx, l, payload)
	}
	if l.Batch > 1 {
		return s.post(ctx, "/v1/batch", l, payload)
	}
	jobs, err := client.New(s.URL, s.config)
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
		connection, err := net.Dial("tcp", s.Address)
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
	header := "Host: " + s.Address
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
		for {
			response, err := http.ReadResponse(answers[client], nil)
			if err != nil {
				return err
			}
			if response.StatusCode != http.StatusProcessing { // serve sends that before a job's answer
				return expect(response, http.StatusOK)
			}
		}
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
