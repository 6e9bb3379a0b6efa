package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"
)

// poll is longer than the time for which the producer reuses a status.
const poll = 110 * time.Millisecond

type status struct {
	Accepting           string
	Confirmed, Rejected int
	Workers             []struct{}
}

// submit returns when the producer has accepted all jobs of a load.
func (s *system) submit(ctx context.Context, l load, body func() string) error {
	var group sync.WaitGroup
	errs := make([]error, l.clients)
	for i := range l.clients {
		group.Go(func() {
			for sent := 0; sent < l.jobs/l.clients && errs[i] == nil; sent += l.batch {
				if l.batch == 1 {
					errs[i] = s.post(ctx, "/v1/jobs", []byte(body()), http.StatusAccepted)
					continue
				}
				var lines []byte
				for range l.batch {
					lines = fmt.Appendf(lines, "{\"text\":%q}\n", body())
				}
				errs[i] = s.post(ctx, "/v1/batch", lines, http.StatusOK)
			}
		})
	}
	group.Wait()
	return errors.Join(errs...)
}

func (s *system) post(ctx context.Context, path string, body []byte, want int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := s.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if response.StatusCode != want {
		return fmt.Errorf("POST %s: %s: %.300s", path, response.Status, answer)
	}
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
