package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

// outcomeOf returns what a worker.Handler returns for the response. The body of a 2xx becomes the job's result.
func outcomeOf(ctx context.Context, response *http.Response) error {
	code := response.StatusCode
	switch code / 100 {
	case 2:
		result, err := readResult(response.Body, response.Header, worker.ResultLimit(ctx))
		if err != nil {
			return worker.Unanswered(fmt.Errorf("%d, but the response broke off in its body: %w", code, err))
		}
		worker.SetResult(ctx, result.Body, result.ContentType)
		return nil
	case 3:
		if location := response.Header.Get("Location"); location != "" {
			return fmt.Errorf("%d: redirects are not followed; set spec.worker.handler.http.path (the handler redirected to %.200s)", code, oneLine(location))
		}
	}
	reason := reasonOf(response)
	switch code {
	case http.StatusUnprocessableEntity:
		return worker.Dead(errors.New(reason))
	case http.StatusTooManyRequests:
		return postpone(response, reason, worker.Snooze)
	case http.StatusServiceUnavailable:
		return postpone(response, reason, worker.Unavailable)
	}
	return errors.New(reason)
}

// postpone calls outcome with the response's Retry-After. Without a valid one, the attempt has failed.
func postpone(response *http.Response, reason string, outcome func(time.Duration) error) error {
	value := response.Header.Get("Retry-After")
	if value == "" {
		return errors.New(reason)
	}
	after, ok := retryAfter(value, time.Now())
	if !ok {
		return fmt.Errorf("the header Retry-After is %.40q, wanted seconds or an HTTP date; %s", value, reason)
	}
	return fmt.Errorf("%s; %w", quoteIfCut(reason, "Retry-After", value, after), outcome(after))
}

func retryAfter(value string, now time.Time) (time.Duration, bool) {
	if after, ok := parseSeconds(value); ok {
		return after, true
	}
	date, err := http.ParseTime(value)
	if err != nil { // Python's email.utils writes -0000 for GMT
		date, err = time.Parse(time.RFC1123Z, value)
	}
	return date.Sub(now), err == nil
}

// reasonOf returns the status code and the start of the body.
func reasonOf(response *http.Response) string {
	body, _ := io.ReadAll(io.LimitReader(response.Body, maxReasonBytes)) // the status decides, even if the body breaks off
	text := oneLine(string(body))
	if text == "" {
		text = http.StatusText(response.StatusCode)
	}
	return strings.TrimSuffix(fmt.Sprintf("%d: %s", response.StatusCode, text), ": ")
}
