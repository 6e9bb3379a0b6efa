package stock

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

const (
	startingUID = "0b7d1a52-5f0e-4c59-9a37-6f0f7d3f1c11"
	startingPod = "0B7D1A52-5F0E-4C59-9A37-6F0F7D3F1C11"
)

// serve serves a producer and returns what runs a command against it.
func serve(t *testing.T, p control.Source) (command func(out io.Writer, arguments ...string) (code int, message string)) {
	t.Helper()
	port, _ := controltest.Serve(t, p)
	return func(out io.Writer, arguments ...string) (int, string) {
		var message bytes.Buffer
		arguments = append(arguments, "--address", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		code := run(t.Context(), arguments, nil, out, &message)
		return code, message.String()
	}
}

func TestRetireNamesPodsAsTheirUserDoes(t *testing.T) {
	p := controltest.New()
	p.Hold("mailers-0", 0)
	p.Hold("mailers-1", 2)
	command := serve(t, p)

	var out bytes.Buffer
	code, message := command(&out, "retire", "pod/mailers-0", "mailers-1", "mailers-0", startingPod)
	require.Zero(t, code, message)
	require.Equal(t, "mailers-0 is retired and holds no job\n"+
		"mailers-1 is retired and holds 2 jobs\n"+
		startingPod+" is retired, and none of its workers is registered\n", out.String())
	require.Equal(t, []string{startingUID, "mailers-0", "mailers-1"}, p.Retired())

	out.Reset()
	code, message = command(&out, "release", "mailers-1", startingPod)
	require.Zero(t, code, message)
	require.Equal(t, "mailers-1 receives jobs again\n"+startingPod+" receives jobs again\n", out.String())
	require.Equal(t, []string{"mailers-0"}, p.Retired())

	code, message = command(io.Discard, "retire", "mailers-0", "mailer-1")
	require.Equal(t, 1, code)
	require.Equal(t, "workpull: no worker of pod \"mailer-1\" is registered with this producer: want mailers-0 or mailers-1, or the UID of a pod that is starting\n", message)
	require.Equal(t, []string{"mailers-0"}, p.Retired())

	code, message = command(io.Discard, "retire")
	require.NotZero(t, code)
	require.Contains(t, message, "requires at least 1 arg")
}

// waiting runs retire --wait for a pod. Next returns the next line that it prints, "" after the last.
func waiting(t *testing.T, p control.Source, pod string) (next func() string, code <-chan int) {
	t.Helper()
	port, _ := controltest.Serve(t, p)
	lines, out := io.Pipe()
	ended := make(chan int, 1)
	go func() {
		ended <- run(t.Context(), []string{"retire", "--wait", pod, "--address", net.JoinHostPort("127.0.0.1", strconv.Itoa(port))}, nil, out, out)
		_ = out.Close()
	}()
	read := bufio.NewScanner(lines)
	return func() string { read.Scan(); return read.Text() }, ended
}

func TestRetireWaitsUntilAPodHoldsNoJob(t *testing.T) {
	t.Parallel() // it waits for some seconds
	p := controltest.New()
	p.Hold("mailers-0", 1)
	next, code := waiting(t, p, "mailers-0")
	require.Equal(t, "mailers-0 is retired and holds 1 job", next())
	p.Fail(errors.New("the queue is opened again"))
	require.Regexp(t, "^the producer does not answer; retrying: .*the queue is opened again$", next())
	p.Hold("mailers-0", 0)
	p.Fail(nil)
	require.Equal(t, "mailers-0 is retired and holds no job", next())
	p.Hold("mailers-0", 1) // its other worker has registered with the new controller
	require.Equal(t, "mailers-0 is retired and holds 1 job", next())
	p.Hold("mailers-0", 0)
	require.Equal(t, "mailers-0 is retired and holds no job", next())
	require.Empty(t, next())
	require.Zero(t, await.Value(t, "the command ends", code))
}

func TestAReleaseEndsTheWait(t *testing.T) {
	t.Parallel() // it may wait for some seconds
	p := controltest.New()
	p.Hold("mailers-0", 1)
	next, code := waiting(t, p, "mailers-0")
	require.Equal(t, "mailers-0 is retired and holds 1 job", next())
	require.NoError(t, p.ReleasePods(t.Context(), []string{"mailers-0"}))
	require.Contains(t, next(), "mailers-0 receives jobs again: it was released")
	require.Equal(t, 1, await.Value(t, "the command ends", code))
	require.Empty(t, p.Retired())
}

func TestWhenAPodIsEmpty(t *testing.T) {
	type step struct {
		after         time.Duration
		workers, held int
		empty         bool
	}
	for name, steps := range map[string][]step{
		"its workers hold no job for a while": {{0, 2, 0, false}, {registration - 1, 2, 0, false}, {registration, 2, 0, true}},
		"a worker registers late, with a job": {{0, 1, 0, false}, {registration - 1, 2, 1, false}, {registration, 2, 0, false}, {2 * registration, 2, 0, true}},
		"it is gone":                          {{0, 1, 1, false}, {registration, 0, 0, false}, {registration + absence - 1, 0, 0, false}, {registration + absence, 0, 0, true}},
		"it is gone, and held no job": {{0, 1, 1, false}, {time.Second, 1, 0, false}, {2 * time.Second, 0, 0, false},
			{2*time.Second + registration, 0, 0, true}},
	} {
		p, start := pod{seen: true}, time.Now()
		for i, s := range steps {
			require.Equal(t, s.empty, p.empty(start.Add(s.after), s.workers, s.held), "%s: step %d", name, i)
		}
	}
	starting, start := pod{}, time.Now()
	require.False(t, starting.empty(start, 0, 0))
	require.False(t, starting.empty(start.Add(time.Hour), 0, 0), "it may be another producer's")
}

// The operator may delete an idle pod before the producer is asked a second time.
func TestPodThatGoesAtOnceIsEmpty(t *testing.T) {
	pods, err := findIn(&control.Snapshot{Producer: report.Producer{Workers: []control.Worker{{Identity: "uid/boot/0", Pod: "mailers-0"}}}}, []string{"mailers-0"})
	require.NoError(t, err)
	start := time.Now()
	require.False(t, pods[0].empty(start, 0, 0))
	require.True(t, pods[0].empty(start.Add(absence), 0, 0))
}

func TestANewControllerMayNotKnowAllPods(t *testing.T) {
	now := time.Now()
	bound := func(ago time.Duration) control.Worker {
		return control.Worker{Since: now.Add(-ago)}
	}
	require.True(t, isNew(&control.Snapshot{Producer: report.Producer{At: now, Workers: []control.Worker{bound(0), bound(registration - 1)}}}))
	require.False(t, isNew(&control.Snapshot{Producer: report.Producer{At: now, Workers: []control.Worker{bound(0), bound(registration)}}}))
	require.False(t, isNew(&control.Snapshot{}))
}
