package intake

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

type uncounted struct{}

func (uncounted) Inc() {}

// fixedJobs is a controller whose jobs are all in one state. The result of each is its id.
type fixedJobs struct {
	jobs.Controller
	state job.State
}

func (c fixedJobs) Lookup(_ context.Context, id string) (job.Info, error) {
	return job.Info{ID: id, State: c.state}, nil
}

func (fixedJobs) Result(_ context.Context, id string) (job.Result, error) {
	return job.Result{Body: []byte(id)}, nil
}

// openIntake returns an intake with its server. Its service is open and stores no job.
func openIntake(memory budget.Budget, state job.State, maxJobBytes int64) (*Intake, *httpserver.Server) {
	logger := slog.New(slog.DiscardHandler)
	server := httpserver.New(memory.Connections, logger)
	service := jobs.New(server.Context(), jobs.Config{
		MaxPending: 1, Budget: memory, ResultRetention: time.Hour, Controller: fixedJobs{state: state}, Health: jobs.NewQueueHealth(uncounted{}), Logger: logger,
	})
	service.Availability.Open()
	i := New(Config{Jobs: service, Server: server, Pods: new(WorkerPods), Budget: memory, Registry: prometheus.NewRegistry(), Logger: logger})
	i.Configure(maxJobBytes, nil)
	return i, server
}

// serve serves a handler until stop is called.
func serve(server *httpserver.Server, l net.Listener, handler http.Handler) (stop func()) {
	port, limited := server.AddPort(handler, nil), server.Limit(l)
	var serving sync.WaitGroup
	serving.Go(func() { _ = port.Serve(limited) })
	return func() {
		_ = limited.Close()
		serving.Wait()
		server.Shutdown(clock.RealClock{})
	}
}

func TestEachRefusalOfTheServiceHasItsStatusCode(t *testing.T) {
	codes := map[jobs.Cause]int{
		jobs.Invalid: 400, jobs.TooLarge: 413, jobs.NotFound: 404, jobs.Conflict: 409, jobs.IDTaken: 409, jobs.Dead: 409,
		jobs.Gone: 410, jobs.Full: 429, jobs.Unavailable: 503, jobs.Undecided: 503, jobs.Skipped: 503,
	}
	for cause := jobs.Invalid; cause <= jobs.Skipped; cause++ {
		w := httptest.NewRecorder()
		jobViews{pods: new(WorkerPods)}.refusalOf(&jobs.Error{Cause: cause, Job: &job.Info{}}).write(w)
		require.Equal(t, codes[cause], w.Code, cause)
		require.Equal(t, w.Code == 429 || w.Code == 503, w.Header().Get("Retry-After") != "", cause)
	}
}

func TestTheCheapAnswerToALineIsTheUsualOne(t *testing.T) {
	counted := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "lines"}, []string{"code"})
	cheap, usual := newBatchAnswers(counted), newBatchAnswers(counted)
	for n, test := range []struct {
		id, generated string
		state         job.State
	}{{`<"ä">`, "", job.Waiting}, {"", "generated", job.Waiting}, {"later", "", job.Scheduled}} {
		line, receipt := batchLine{number: n + 1, id: test.id}, jobs.Receipt{ID: test.id + test.generated, State: test.state}
		cheap.addCreated(line, receipt)
		answered := jobViews{}.replyTo(receipt, nil)
		require.Equal(t, http.StatusAccepted, answered.code)
		usual.add(line, test.generated, answered)
		require.Equal(t, usual.text.String(), cheap.text.String())
		require.Equal(t, usual.totals, cheap.totals)
		require.Equal(t, usual.hasGeneratedID, cheap.hasGeneratedID)
	}
}

func TestTheNamesOfDepartedPodsAreBounded(t *testing.T) {
	var pods WorkerPods
	for n := range 2*departedKept + 1 {
		pods.NoteDeparture(strconv.Itoa(n), "pod", "abc")
	}
	name, _ := pods.PodOf(fmt.Sprint(departedKept-1, "/0"))
	require.Empty(t, name)
	name, revision := pods.PodOf(fmt.Sprint(departedKept, "/0"))
	require.Equal(t, []string{"pod", "abc"}, []string{name, revision})
}

func TestALongLineIsNotKept(t *testing.T) {
	lines := newLineReader(io.LimitReader(zeros{}, maxBatchBytes), -1, 100, func(int64) (reservation, error) { return reservation{}, nil })
	line, err := lines.next()
	require.NoError(t, err)
	require.Positive(t, line.limit)
	require.Less(t, cap(lines.line), 2*line.limit)
}

func TestAnOrdinaryRequestIsCheckedWithoutAllocations(t *testing.T) {
	r, err := http.NewRequest("POST", "/v1/jobs?id=mail-7", nil)
	require.NoError(t, err)
	r.Header = http.Header{IDHeader: {"mail-7"}, FieldPrefix + "Lang": {"en"}, "Content-Type": {"text/plain; charset=UTF-8"}, "Traceparent": {"00-a"}}
	require.Zero(t, testing.AllocsPerRun(100, func() {
		_, _, _ = jobID(r)
		jobInput.ignored(r)
	}))
}
