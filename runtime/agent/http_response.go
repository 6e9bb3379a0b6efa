package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

var errBrokeOff = errors.New("the response broke off in its body")

func succeeded(response *http.Response) bool { return response.StatusCode/100 == 2 }

// outcomeOf returns what a worker.Handler returns for the response to a job.
func (p *poster) outcomeOf(ctx context.Context, job *worker.Job, response *http.Response) error {
	if succeeded(response) {
		return p.outcomeOfSuccess(ctx, job, response)
	}
	code, refused := response.StatusCode, readRefusal(response)
	value := response.Header.Get("Retry-After")
	after, valid := retryAfter(value, time.Now())
	postpone := func(outcome func(time.Duration) error) error {
		return fmt.Errorf("%s; %w", quoteIfCut(refused.reason(""), "Retry-After", value, after), outcome(after))
	}
	switch listed := slices.Contains(p.settings.UnavailableOn, code); {
	case valid && (listed || code == http.StatusServiceUnavailable):
		return postpone(worker.Unavailable)
	case listed:
		return unavailable(errors.New(refused.reason("")))
	case valid && code == http.StatusTooManyRequests:
		return postpone(worker.Snooze)
	case value != "" && (code == http.StatusTooManyRequests || code == http.StatusServiceUnavailable):
		return fmt.Errorf("the header Retry-After is %.40q, wanted seconds or an HTTP date; %s", value, refused.reason(""))
	}
	advice := refused.adviceOnGuards(p.settings.Path, p.host())
	if advice == "" && refused.location != "" {
		return fmt.Errorf("%d: redirects are not followed; set spec.worker.handler.http.path (the handler redirected to %.200s), or exempt the route from a login", code, refused.location)
	}
	contentType := cmp.Or(http.Header(p.settings.Headers).Get("Content-Type"), job.ContentType)
	failure := errors.New(refused.reason(advice, refused.adviceOnJob(job.Body, contentType)))
	if code == http.StatusUnprocessableEntity {
		return worker.Dead(failure)
	}
	return failure
}

// outcomeOfSuccess reads the body of a 2xx, which becomes the job's result.
func (p *poster) outcomeOfSuccess(ctx context.Context, job *worker.Job, response *http.Response) error {
	body := io.Reader(response.Body)
	var end *tail
	if strings.HasPrefix(response.Header.Get("X-Powered-By"), "PHP") {
		end = new(tail)
		body = io.TeeReader(body, end)
	}
	search := p.settings.FailOn.newSearch()
	result, err := readResult(body, response.Header, worker.ResultLimit(ctx), search)
	if err != nil {
		return worker.Unanswered(fmt.Errorf("%d, but %w: %w", response.StatusCode, errBrokeOff, err))
	}
	if failure := search.failure(); failure != "" {
		return fmt.Errorf("%d, but %s", response.StatusCode, failure)
	}
	if end != nil {
		p.warnOfPHPError(job, end.String())
	}
	if response.Header.Get("Workpull-Result-Error") != "" {
		worker.SetResultError(ctx, errors.New(oneLine(response.Header.Get("Workpull-Result-Error"))))
		return nil
	}
	worker.SetResult(ctx, result.Body, result.ContentType)
	return nil
}

// warnOfPHPError logs an error that PHP has shown in a 2xx, as it does without a php.ini. The job is
// still confirmed, because a result may quote such an error.
func (p *poster) warnOfPHPError(job *worker.Job, body string) {
	if at := max(strings.LastIndex(body, "Fatal error"), strings.LastIndex(body, "Parse error")); at >= 0 {
		p.phpWarnings.Do(func() {
			p.logger.Warn("PHP answered with 2xx and an error, so the job is confirmed; run PHP with -d display_errors=0 -d log_errors=1 -d output_buffering=On",
				"id", job.ID, "error", startOf(textOfPage(body[at:]), maxReasonBytes))
		})
	}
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
