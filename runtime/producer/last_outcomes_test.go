package producer

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// slowHandler confirms its job when finish is closed.
type slowHandler struct {
	handler
	finish chan struct{}
}

func (h *slowHandler) Receive(ctx *actor.ReceiveContext) {
	if _, ok := ctx.Message().(*workpull.Delivery); ok {
		<-h.finish
	}
	h.handler.Receive(ctx)
}

// wakeful is a clock that reports the first sleep.
type wakeful struct {
	noFarewell
	slept chan struct{}
}

func (c wakeful) Sleep(time.Duration) {
	select {
	case c.slept <- struct{}{}:
	default:
	}
}

func TestTheLastPodStoresTheOutcomesOfDrainingWorkers(t *testing.T) {
	t.Parallel()
	config := *sharedAPIServer(t)
	config.QPS = -1
	client, err := kubernetes.NewForConfig(&config)
	require.NoError(t, err)
	set := map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: pgtest.Shared(t).Database(t)}
	p, r := inProcess(t, settings(t, set))
	clock := wakeful{slept: make(chan struct{}, 1)}
	p.pods, p.clock, p.searchTime = node.NewPods(client.CoreV1(), "default", p.logger), clock, 0
	pods := client.CoreV1().Pods("default")
	own, err := labels.ConvertSelectorToLabelsMap(podenv.ProducerSelector(p.settings.Producer))
	require.NoError(t, err)
	standby, err := pods.Create(t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "standby-", Labels: own},
		Spec:       corev1.PodSpec{NodeName: "node1", Containers: []corev1.Container{{Name: "main", Image: "none"}}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	r.runs(t, p)
	r.becomesReady(t, "the producer is ready")
	h := &slowHandler{finish: make(chan struct{})}
	worker, err := workpull.Spawn(t.Context(), p.node.System, "handler", h, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
	r.until(t, "the job runs", func(s Status) bool { return s.Running == 1 })

	hasLastJobs := func(early bool) bool {
		last, err := p.hasLastJobs(t.Context(), early)
		require.NoError(t, err)
		return last
	}
	require.False(t, hasLastJobs(true), "another pod can take over")
	require.NoError(t, pods.Delete(t.Context(), standby.Name, metav1.DeleteOptions{}))
	require.False(t, hasLastJobs(false), "the worker stays, and reports to the next producer")
	go func() { _ = workpull.Drain(t.Context(), worker) }()
	await.True(t, "the worker drains", func() bool { return hasLastJobs(false) })

	go func() { _ = r.stop() }()
	await.Value(t, "the producer waits", clock.slept)
	close(h.finish)
	require.NoError(t, r.stop())
	require.Equal(t, Done, start(t, set).job(t, "a").State)
}

const lastJobTime = 10 * time.Second

// shutdownScene is a cluster with one worker, whose job ends after lastJobTime. Its times count from the producer's SIGTERM.
type shutdownScene struct {
	begun                   time.Time
	hasStandby, workerStays bool
	drainsAfter             time.Duration
	dispatcherStallsFor     time.Duration
	apiTakes, apiFailsAfter time.Duration // the latter is 0 for never
}

// takes waits for a time, or until ctx ends.
func takes(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}

type sceneDispatcher struct {
	jobs.Controller
	shutdownScene
}

func (d sceneDispatcher) Inspect(ctx context.Context) (s workpull.Snapshot, _ error) {
	ctx, cancel := context.WithTimeout(ctx, jobs.QueryTimeout)
	defer cancel()
	if err := takes(ctx, d.dispatcherStallsFor-time.Since(d.begun)); err != nil {
		return s, err
	}
	if time.Since(d.begun) < lastJobTime {
		s.InFlight = 1
	}
	s.Workers = []workpull.WorkerSnapshot{{Identity: "uid/process/0", Draining: !d.workerStays && time.Since(d.begun) >= d.drainsAfter}}
	return s, nil
}

type sceneLinks struct{ intake.Links }

func (sceneLinks) PodOf(string) (pod, revision string) { return "worker-0", "" }

type sceneAPI struct {
	corev1client.PodInterface
	shutdownScene
}

func (a sceneAPI) Pods(string) corev1client.PodInterface { return a }

func (a sceneAPI) pod(ctx context.Context, stays bool) (*corev1.Pod, error) {
	if time.Since(a.begun) >= cmp.Or(a.apiFailsAfter, time.Hour) {
		return &corev1.Pod{}, errors.New("too many requests")
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "uid"}}
	if !stays {
		pod.DeletionTimestamp = new(metav1.Now())
	}
	return pod, takes(ctx, a.apiTakes)
}

func (a sceneAPI) Get(ctx context.Context, name string, _ metav1.GetOptions) (*corev1.Pod, error) {
	return a.pod(ctx, a.workerStays || name != "worker-0")
}

func (a sceneAPI) List(ctx context.Context, _ metav1.ListOptions) (*corev1.PodList, error) {
	pod, err := a.pod(ctx, a.hasStandby)
	return &corev1.PodList{Items: []corev1.Pod{*pod}}, err
}

func TestTheLastPodOutlastsItsJobsOnAStarvedMachine(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		shutdownScene
		leavesAfter time.Duration
	}{
		"nothing is slow":                     {shutdownScene{}, lastJobTime},
		"the dispatcher stalls":               {shutdownScene{dispatcherStallsFor: 4 * time.Second}, lastJobTime},
		"the API server is slow":              {shutdownScene{apiTakes: 2 * time.Second}, lastJobTime},
		"the API server fails later":          {shutdownScene{apiFailsAfter: 2 * time.Second}, lastJobTime},
		"the worker gets its SIGTERM late":    {shutdownScene{drainsAfter: 4 * time.Second}, lastJobTime},
		"the dispatcher never answers":        {shutdownScene{dispatcherStallsFor: time.Hour}, lastOutcomesTime},
		"the API server never answers":        {shutdownScene{apiTakes: time.Hour}, 5 * time.Second},
		"the worker stays":                    {shutdownScene{workerStays: true}, shutdownDelay},
		"a standby takes over":                {shutdownScene{hasStandby: true}, 0},
		"a standby takes over during a stall": {shutdownScene{hasStandby: true, dispatcherStallsFor: time.Hour}, jobs.QueryTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c.begun = time.Now()
				logger := slog.New(slog.DiscardHandler)
				p := &process{
					settings: &Settings{Queue: podenv.QueuePostgres}, logger: logger, clock: clock.RealClock{}, workerPods: new(intake.WorkerPods),
					controller: sceneDispatcher{shutdownScene: c.shutdownScene}, pods: node.NewPods(sceneAPI{shutdownScene: c.shutdownScene}, "shop", logger),
				}
				p.workerPods.SetLinks(sceneLinks{})
				p.awaitLastOutcomes()
				require.Equal(t, c.leavesAfter, time.Since(c.begun))
			})
		})
	}
}
