package stock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
)

func TestTopAsksTheProducerOfItsPod(t *testing.T) {
	environment := map[string]string{podenv.Producer: "jobs", podenv.PodIP: "127.0.0.1", podenv.AdminPort: "0"}
	names := []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort, podenv.ControlPort}
	for i, port := range testport.Free(t, len(names)) {
		environment[names[i]] = strconv.Itoa(port)
	}
	top := func(ctx context.Context, arguments ...string) (code int, out, errors string) {
		var o, e bytes.Buffer
		code = run(ctx, append([]string{"top"}, arguments...), environment, &o, &e)
		return code, o.String(), e.String()
	}

	code, out, message := top(t.Context())
	require.Equal(t, 1, code)
	require.Empty(t, out)
	require.Contains(t, message, "workpull: no producer answers at 127.0.0.1:"+environment[podenv.ControlPort]+": run this in a producer's pod")
	require.Contains(t, message, "connection refused")

	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan int, 1)
	var logs bytes.Buffer
	go func() { ended <- run(ctx, []string{"producer"}, maps.Clone(environment), &bytes.Buffer{}, &logs) }()
	defer func() {
		cancel()
		require.Zero(t, await.Value(t, "the producer ends", ended), logs.String())
	}()
	await.Until(t, "the job is accepted", func() error {
		answer, err := http.Post("http://127.0.0.1:"+environment[podenv.IntakePort]+"/v1/jobs?id=a", "", strings.NewReader("x"))
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		if answer.StatusCode != http.StatusAccepted {
			return fmt.Errorf("%d", answer.StatusCode)
		}
		return nil
	})
	code, out, message = top(t.Context())
	require.Zero(t, code, message)
	require.Regexp(t, `^WAITING  BUFFERED  RUNNING .*\n1        0         0 .*\n\nNo worker is registered.\n$`, out)

	code, _, message = top(t.Context(), "--address", "jobs")
	require.Equal(t, 1, code)
	require.Equal(t, "workpull: flag --address is \"jobs\": want host:port\n", message)
}

func TestOnlyAProducerThatDoesNotAnswerIsTakenForNone(t *testing.T) {
	for _, err := range []error{
		fmt.Errorf("watch: %w", status.Error(codes.ResourceExhausted, "there are 16 watchers already")),
		errors.New("this producer is not dispatching jobs: the queue is unavailable"),
	} {
		require.Equal(t, err, explained(err, "127.0.0.1:9004"))
	}
}

func TestStateInWords(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	ago := func(d time.Duration) time.Time { return now.Add(-d) }
	busy := func(pod, job string) control.Worker {
		return control.Worker{Identity: pod + "/n/0", Pod: pod, InFlight: 1, Running: true, RunningID: job, RunningAttempt: 2, RunningSince: ago(90 * time.Second)}
	}
	idle := func(pod string) control.Worker {
		return control.Worker{Identity: pod + "/n/0", Pod: pod, InFlight: 0, IdleSince: ago(5 * time.Minute)}
	}
	retired, leaving, silent := idle("mailers-3"), busy("mailers-4", "e"), busy("mailers-5", "f")
	retired.Retired, leaving.Draining, silent.Uncertain = true, true, true
	paused := idle("mailers-6")
	paused.Paused, paused.Failed = true, 17
	view := control.View{Heard: now, Snapshot: &control.Snapshot{
		Producer: report.Producer{
			At: now, Waiting: 12, Buffered: 3, Running: 4, Delayed: 0, Scheduled: 7,
			UnstartedAge: 75 * time.Second,
			Workers: []control.Worker{
				busy("mailers-10", "mail\x1b[2J"), busy("mailers-9", strings.Repeat("long", 20)), retired, leaving, silent, paused, idle("exports-11"),
				{Identity: "uid/n/0"},
			}},
		Rates: control.Rates{ArrivalRate: new(1234.5), ServiceRate: new(0.25), JobTime: new(1234567 * time.Microsecond)},
	}}
	require.Equal(t, `WAITING  BUFFERED  RUNNING  DELAYED  DEAD  OLDEST  IN/S  OUT/S  JOB TIME  SCHEDULED
12       3         4        0        0     75s     1234  0.25   1.23s     7

WORKER      STATE          JOBS  FAILED  ATTEMPT  FOR  RUNS
uid/n/0     idle           0     0       -        -    -
exports-11  idle           0     0       -        5m   -
mailers-3   retired        0     0       -        5m   -
mailers-4   draining       1     0       2        90s  e
mailers-5   not answering  1     0       2        90s  f
mailers-6   paused         0     17      -        5m   -
mailers-9   busy           1     0       2        90s  longlonglonglonglonglonglonglonglonglong…
mailers-10  busy           1     0       2        90s  mail`+"\uFFFD"+`[2J
`, text(view, now))

	view.Err = fmt.Errorf("connection refused")
	require.True(t, strings.HasPrefix(text(view, now.Add(7*time.Second)), "The producer last answered 7s ago: connection refused\n\nWAITING"))
}

func TestProgressIsTheLastColumn(t *testing.T) {
	workers := []control.Worker{{Pod: "a", InFlight: 1, Running: true, RunningID: "x", RunningAttempt: 1, Progress: &job.Progress{Fraction: 0.4, Text: "copying\x1b\u202e"}}, {Pod: "b"}}
	require.Contains(t, text(control.View{Snapshot: &control.Snapshot{Producer: report.Producer{Workers: workers}}}, time.Time{}), `FOR  RUNS  PROGRESS
a       busy   1     0       1        -    x     40% copying`+"\uFFFD\uFFFD"+`
b       idle   0     0       -        -    -     -
`)
}

func TestOldestIncludesBufferedJobs(t *testing.T) {
	for want, s := range map[string]report.Producer{
		"-":  {},
		"5m": {Buffered: 1, UnstartedAge: 5 * time.Minute},
		"7m": {Waiting: 1, UnstartedAge: 7 * time.Minute, OldestAge: time.Second},
	} {
		rows := strings.Split(text(control.View{Snapshot: &control.Snapshot{Producer: s}}, time.Time{}), "\n")
		require.Equal(t, want, strings.Fields(rows[1][strings.Index(rows[0], "OLDEST"):])[0])
	}
}

func TestTopSaysWhyJobsFail(t *testing.T) {
	s := report.Producer{
		FailingJobs: 12, FailingFor: 45 * time.Second, FailingReason: "no\nroute\x1b[2J",
		BreakerOpen: true, Overdrawn: true,
	}
	require.Contains(t, text(control.View{Snapshot: &control.Snapshot{Producer: s}}, time.Time{}), `
12 jobs failed in the last 45s, and none succeeded.
The circuit breaker is open: jobs that keep failing wait longer.
Failed jobs have used up the producer's memory, so few new jobs start.
The commonest reason is: no route�[2J
`)
}

func TestJobTimesAreReadable(t *testing.T) {
	for d, want := range map[time.Duration]string{
		12 * time.Microsecond: "12µs", 1234 * time.Microsecond: "1.23ms", 98765 * time.Microsecond: "98.8ms",
		59*time.Second + 960*time.Millisecond: "1m0s", 90 * time.Minute: "1h30m0s",
	} {
		require.Equal(t, want, jobTime(&d))
	}
	require.Equal(t, unknown, jobTime(nil))
}

func TestAFrameFitsItsScreen(t *testing.T) {
	rows := strings.Split(frame("one\ntwo, which is long\nthree\nfour\n", 3, 5), "\r\n")
	require.Len(t, rows, 3)
	require.Equal(t, "\x1b[Ktwo, ", rows[1])
	require.Contains(t, rows[2], "\x1b[K… mor\x1b[J")
}

// A process that is killed restores nothing, so each frame does.
func TestAFrameLeavesTheTerminalAsItWas(t *testing.T) {
	modes := map[string]string{}
	for _, m := range regexp.MustCompile(`\x1b\[\?(\d+)([hl])`).FindAllStringSubmatch(frame("图片处理\n", 3, 5), -1) {
		modes[m[1]] = m[2]
	}
	require.Equal(t, map[string]string{"7": "h", "25": "h"}, modes, "long rows break again, the cursor is seen")
}

func TestTopEndsWithItsUser(t *testing.T) {
	tests := map[string]struct {
		typed []string // one every ten seconds
		ends  time.Duration
	}{
		"q":                              {typed: []string{statusReport, "x\r", statusReport + "q"}, ends: 20 * time.Second},
		"Ctrl-C":                         {typed: []string{"\x03"}},
		"a terminal that is gone":        {typed: []string{statusReport, statusReport, statusReport}, ends: 20*time.Second + statusTimeout},
		"a terminal that never answered": {typed: []string{"x"}, ends: time.Hour},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				keys, keyboard := io.Pipe()
				var typing sync.WaitGroup
				defer typing.Wait()
				defer keyboard.Close()
				began := time.Now()
				outer, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				ctx, stop := readKeys(outer, keys)
				defer stop()
				typing.Go(func() {
					for _, s := range tt.typed {
						_, _ = io.WriteString(keyboard, s)
						time.Sleep(statusInterval)
					}
				})
				<-ctx.Done()
				require.Equal(t, tt.ends, time.Since(began))
			})
		})
	}
}

func TestTopSaysThatTheControlServiceIsOff(t *testing.T) {
	var out, errors bytes.Buffer
	require.Equal(t, 1, run(t.Context(), []string{"top"}, map[string]string{podenv.ControlPort: "0"}, &out, &errors))
	require.Equal(t, "workpull: setting WORKPULL_CONTROL_PORT is 0, so this producer's control service is off: want another port\n", errors.String())
}

func TestAVisitorLeavesNoReasonForTheContainersEnd(t *testing.T) {
	require.True(t, endsContainer("producer", 7))
	require.True(t, endsContainer("workpull", 1), "a misspelt command in the template")
	require.False(t, endsContainer("workpull", 7), "a misspelt command of kubectl exec")
	require.False(t, endsContainer("top", 7))
}
