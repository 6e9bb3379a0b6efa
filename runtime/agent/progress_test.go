package agent

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func TestAReportIsAFractionAndAText(t *testing.T) {
	for report, want := range map[string]job.Progress{
		"0": {}, "1\r\n": {Fraction: 1}, " 1e-1\ta  b ": {Fraction: 0.1, Text: "a  b"},
		"2/5 of a/b": {Fraction: 0.4, Text: "of a/b"}, "12.5% 7%": {Fraction: 0.125, Text: "7%"},
	} {
		got, err := parseProgress(report)
		require.NoError(t, err, report)
		require.Equal(t, want, got, report)
	}
	for _, report := range []string{"", "copying", "50 files", "NaN", "-0.1", "101%", "0/0", "1/0", "6/5", "1/2%", "0,5", "1e400", "/", `{"fraction": 1}`} {
		_, err := parseProgress(report)
		require.ErrorContains(t, err, "the report begins with", report)
	}
}

// FuzzStderrWithProgress checks that the filter removes exactly the lines that are reports, and that a parsed report is valid.
func FuzzStderrWithProgress(f *testing.F) {
	long := strings.Repeat("x", 2*maxReportBytes)
	f.Add("a\nWorkpull-Progress: 1/2 b\nworkpull-progress:1\nWorkpull\n\nsaid Workpull-Progress: 1\nWorkpull-Progress:")
	f.Add("Workpull-Progress: 0 " + long + "\n" + long + "Workpull-Progress: 1\nWork")
	f.Add("\r10%\rWorkpull-Progress: 1/5\rWorkpull-Progress: 2/5\r\nWorkpull-Progress: 3/5\rdisk full\r\nWorkpull-Progress: 0 " + long + "\r\n\n")
	lines := regexp.MustCompile(`[^\r\n]*(\r\n|\r|\n|$)`)
	f.Fuzz(func(t *testing.T, stderr string) {
		var wantLog string
		var wantReports, reports []string
		for _, line := range lines.FindAllString(stderr, -1) {
			if n := len(reportPrefix); len(line) >= n && strings.EqualFold(line[:n], reportPrefix) {
				line = strings.Replace(line, "\r\n", "\r", 1)
				wantReports = append(wantReports, line[n:min(len(line), maxReportBytes)])
			} else {
				wantLog += line
			}
		}
		log, err := io.ReadAll(filterProgress(io.NopCloser(iotest.HalfReader(strings.NewReader(stderr))), func(report string) {
			reports = append(reports, report)
			p, _ := parseProgress(report)
			require.NoError(t, p.Validate())
		}, nil))
		require.NoError(t, err)
		require.Equal(t, wantLog, string(log))
		require.Equal(t, wantReports, reports)
	})
}

func TestAReportThatEndsWithACarriageReturnDoesNotWaitForMore(t *testing.T) {
	stderr, command := io.Pipe()
	defer command.Close()
	reports := make(chan string, 1)
	copyStderr(io.Discard, filterProgress(stderr, func(report string) { reports <- report }, nil))
	_, err := io.WriteString(command, "Workpull-Progress: 1/5\r")
	require.NoError(t, err)
	require.Equal(t, " 1/5\r", await.Value(t, "the report", reports))
}

// postForReport posts a job, and returns the channel of its report.
func (k *keeper) postForReport() <-chan workertest.Report {
	ended := make(chan workertest.Report, 1)
	go func() { ended <- workertest.Run(k.t.Context(), k.post, worker.Job{ID: "a"}) }()
	return ended
}

func TestAServerReportsInAnyNumberOfInformationalResponses(t *testing.T) {
	k := newKeeper(t)
	var log bytes.Buffer
	k.reports = newOneWayReports(slog.New(slog.NewTextHandler(&log, nil)))
	report := func(value string) string {
		return "HTTP/1.1 102 Processing\r\nWorkpull-Progress: " + value + "\r\n\r\n"
	}
	ended := k.postForReport()
	k.accept().gets("a", "").says(strings.Repeat(report("0.1 "+strings.Repeat("x", maxHeaderBytes/4)), 5) + report("1/2 Zoë") + report("50") + report("NaN") + answerOK)
	got := await.Value(t, "the job ends", ended)
	require.Equal(t, workertest.Confirmed, got.Outcome)
	require.Equal(t, job.Progress{Fraction: 0.5, Text: "Zoë"}, got.Progress)
	require.Regexp(t, `^[^\n]*id=a .*begins with \\"50\\"; wanted a fraction[^\n]*\n$`, log.String())
}

func TestAProgressURLWorksOnlyUntilItsRequestIsAnswered(t *testing.T) {
	k := newKeeper(t)
	k.progress = newProgressServer(k.logger)
	defer k.progress.close()
	post := func(url, body string) int {
		response, err := http.Post(url, "", strings.NewReader(body))
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode
	}
	nextURL := func(p *peer) string {
		request, err := http.ReadRequest(p.reader)
		require.NoError(t, err)
		return request.Header.Get(progressURLHeader)
	}
	ended := k.postForReport()
	p := k.accept()
	first := nextURL(p)
	require.Equal(t, http.StatusNoContent, post(first, "40% copying"))
	require.Equal(t, http.StatusBadRequest, post(first, "40"))
	require.Equal(t, http.StatusNotFound, post(first+"x", "1"))
	p.says(answerOK)
	require.Equal(t, job.Progress{Fraction: 0.4, Text: "copying"}, await.Value(t, "the job ends", ended).Progress)

	ended = k.postForReport() // with the same id and token, on the same connection
	require.NotEqual(t, first, nextURL(p))
	require.Equal(t, http.StatusGone, post(first, "1"))
	p.says(answerOK)
	require.Zero(t, await.Value(t, "the job ends", ended).Progress)
	require.Empty(t, k.progress.jobs)
}

func TestAPullLoopReportsWithoutChangingItsTimeLimit(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		var token string
		report := func(body string) int {
			return l.call(http.MethodPost, "/v1/attempts/"+token+"/progress", strings.NewReader(body)).Code
		}
		got := workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
			var outcome <-chan error
			token, outcome = l.take(ctx)
			require.Equal(t, http.StatusNoContent, l.post(token, "heartbeat?extend=1h"))
			require.Equal(t, http.StatusNoContent, report("1/4 a\nb"))
			require.Equal(t, http.StatusBadRequest, report("copying"))
			pass(30 * time.Minute)
			require.Equal(t, http.StatusNoContent, l.post(token, "confirm"))
			synctest.Wait()
			require.Equal(t, http.StatusGone, report("1"))
			return <-outcome
		}, worker.Job{})
		require.NoError(t, got.Err)
		require.Equal(t, job.Progress{Fraction: 0.25, Text: "a b"}, got.Progress)
	})
}
