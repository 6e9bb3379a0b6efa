package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

const sendTimeout = 5 * time.Second

// sink is a server that stores thumbnails, for a Producer that keeps no results.
type sink struct {
	url *url.URL
	pod string
}

// put stores a job's thumbnail. If the job runs again, the new thumbnail replaces the old one.
func (s *sink) put(ctx context.Context, job *worker.Job, thumbnail []byte, contentType string) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	to := s.url.JoinPath("results", url.PathEscape(job.ID))
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, to.String(), bytes.NewReader(thumbnail))
	if err != nil {
		return fmt.Errorf("send the thumbnail: %w", err)
	}
	request.Header.Set("Content-Type", contentType)
	request.Header.Set("Worker", s.pod)
	request.Header.Set("Attempt", strconv.Itoa(job.Attempt))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("send the thumbnail: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("send the thumbnail: the sink returned %s", response.Status)
	}
	return nil
}
