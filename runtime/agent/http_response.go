package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/workpull/operator/job"
	outcomes "github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/runtime/worker"
)

func succeeded(response *http.Response) bool { return response.StatusCode/100 == 2 }

// dropDetails are the values of the header Workpull-Drop.
var dropDetails = []job.Detail{job.Failed, job.Canceled}

// outcomeOf returns what a worker.Handler returns for the response to a job.
func (p *poster) outcomeOf(ctx context.Context, j *worker.Job, response *http.Response) error {
	if succeeded(response) {
		return p.outcomeOfSuccess(ctx, response)
	}
	code, refused := response.StatusCode, readRefusal(response)
	value := response.Header.Get("Retry-After")
	after, valid := retryAfter(value, time.Now())
	postpone := func(outcome func(time.Duration) error) error {
		return fmt.Errorf("%s; %w", quoteIfCut(refused.reason(""), "Retry-After", value, after), outcome(after))
	}
	drop := job.Detail(response.Header.Get("Workpull-Drop"))
	switch listed := slices.Contains(p.settings.UnavailableOn, code); {
	case strings.EqualFold(response.Header.Get("Workpull-Broken"), "true"):
		return worker.Broken(errors.New(refused.reason("")))
	case slices.Contains(dropDetails, drop):
		_, reason, _ := strings.Cut(refused.reason(""), ": ") // the status means nothing here
		return &outcomes.Drop{Reason: errors.New(reason), Detail: drop}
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
	contentType := cmp.Or(http.Header(p.settings.Headers).Get("Content-Type"), j.ContentType)
	failure := errors.New(refused.reason(advice, refused.adviceOnJob(j.Body, contentType)))
	if code == http.StatusUnprocessableEntity {
		return worker.Dead(failure)
	}
	return failure
}

// outcomeOfSuccess reads the body of a 2xx, which becomes the job's result.
func (p *poster) outcomeOfSuccess(ctx context.Context, response *http.Response) error {
	body := io.Reader(response.Body)
	var end *tail
	if strings.HasPrefix(response.Header.Get("X-Powered-By"), "PHP") {
		end = new(tail)
		body = io.TeeReader(body, end)
	}
	search := p.settings.FailOn.newSearch()
	result, err := readResult(body, response.Header, worker.ResultLimit(ctx), search)
	if errors.Is(err, syscall.ECONNRESET) {
		err = fmt.Errorf("%w; that happens if the handler crashes, or does not read the whole request", err)
	}
	if err != nil {
		return worker.Unanswered(fmt.Errorf("%d, but the response broke off in its body: %w", response.StatusCode, err))
	}
	if failure := search.failure(); failure != "" {
		return fmt.Errorf("%d, but %s", response.StatusCode, failure)
	}
	if end != nil {
		if shown := phpError.FindString(end.String()); shown != "" {
			return fmt.Errorf("%d, but PHP reports: %s", response.StatusCode, startOf(textOfPage(shown), maxReasonBytes))
		}
	}
	if response.Header.Get("Workpull-Result-Error") != "" {
		worker.SetResultError(ctx, errors.New(oneLine(response.Header.Get("Workpull-Result-Error"))))
		return nil
	}
	worker.SetResult(ctx, result.Body, result.ContentType)
	return nil
}

// phpError matches an error that has ended a script, as PHP shows it without a php.ini: as HTML, as text, or with Xdebug.
// It begins a line, so that a result in JSON can quote one. The start of a long error may be missing.
var phpError = regexp.MustCompile(`(?s)(?:(?:^|\n|</span> )(?:PHP |<b>)?(?:Fatal|Parse) error(?:</b>)?: |\n  thrown in ).* on line (?:<[bi]>)?\d+`)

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
