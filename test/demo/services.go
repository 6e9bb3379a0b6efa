package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strconv"
	"time"

	"github.com/workpull/operator/runtime/producer"
)

const (
	callTimeout = 15 * time.Second
	postTries   = 30
	readTries   = 5
	retryPause  = time.Second
)

// services calls the producer.
type services struct {
	client   *http.Client
	producer string // its URL
}

// errRefused marks an answer that a repeated request would get too.
var errRefused = errors.New("refused")

// post submits a job. A repeated request is harmless, because it has the job's ID.
func (s services) post(ctx context.Context, j *job) error {
	header := http.Header{}
	header.Set(producer.IDHeader, j.id)
	header.Set(producer.FieldPrefix+"Width", strconv.Itoa(j.width))
	header.Set(producer.FieldPrefix+"Min-Duration", j.minDuration.String())
	header.Set("Content-Type", "image/"+j.of.format)
	err := retry(ctx, postTries, func() error {
		_, err := s.call(ctx, http.MethodPost, s.producer+"/v1/jobs", header, j.of.file)
		return err
	})
	if err != nil {
		return fmt.Errorf("submit job %s: %w", j.id, err)
	}
	return nil
}

// retry repeats a request that may have failed on its way through the API server.
func retry(ctx context.Context, tries int, request func() error) error {
	for try := 1; ; try++ {
		err := request()
		if err == nil || try == tries || errors.Is(err, errRefused) {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(context.Cause(ctx), err)
		case <-time.After(retryPause):
		}
	}
}

func (s services) status(ctx context.Context) (status producer.Status, err error) {
	err = s.read(ctx, s.producer+"/v1/status", &status)
	return status, err
}

func (s services) state(ctx context.Context, id string) (status producer.JobStatus, err error) {
	err = s.read(ctx, s.producer+"/v1/jobs/"+id, &status)
	return status, err
}

func (s services) result(ctx context.Context, id string) ([]byte, error) {
	return s.call(ctx, http.MethodGet, s.producer+"/v1/jobs/"+id+"/result", nil, nil)
}

func (s services) read(ctx context.Context, url string, into any) error {
	body, err := s.call(ctx, http.MethodGet, url, nil, nil)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("read the answer of %s: %w", url, err)
	}
	return nil
}

// call returns the body of a successful answer.
func (s services) call(ctx context.Context, method, url string, header http.Header, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	maps.Copy(request.Header, header)
	response, err := s.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	switch code := response.StatusCode; {
	case err != nil:
		return nil, fmt.Errorf("read the answer of %s: %w", url, err)
	case code/100 == 2:
		return answer, nil
	case code == http.StatusBadRequest, code == http.StatusGone, code == http.StatusRequestEntityTooLarge:
		return nil, fmt.Errorf("%s %s: %w: %s", method, url, errRefused, bytes.TrimSpace(answer))
	}
	return nil, fmt.Errorf("%s %s: %s: %s", method, url, response.Status, bytes.TrimSpace(answer))
}
