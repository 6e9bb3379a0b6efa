package elastic

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

// deciding is a scaler with a producer. Its only pool has ready workers.
type deciding struct {
	*scaler
	producer *controltest.Producer
	client   *control.Client
	pool     Pool
	now      time.Time
}

func newDeciding(t *testing.T, workers ...string) *deciding {
	t.Helper()
	producer := controltest.New()
	d := &deciding{scaler: newScaler(clock.RealClock{}), producer: producer, client: dial(t, producer)}
	d.pool.Pool = scaling.Pool{Name: "pool", Slots: 1, Autoscaling: &scaling.Autoscaling{MaxReplicas: 9, TargetDrain: time.Minute}}
	for _, name := range workers {
		d.pool.Workers = append(d.pool.Workers, scaling.Worker{Name: name, Phase: scaling.Ready, Since: time.Now().Add(-time.Hour), Slots: 1})
		producer.Hold(name, 0)
	}
	d.timeout, d.now = await.Patience, time.Now()
	return d
}

// dial serves a source and connects to it.
func dial(t *testing.T, source control.Source) *control.Client {
	t.Helper()
	port, _ := controltest.Serve(t, source)
	client, err := control.Dial("passthrough:///127.0.0.1:"+strconv.Itoa(port), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// decide decides by what the producer says now. It returns the pods to delete.
func (d *deciding) decide(t *testing.T) []types.UID {
	t.Helper()
	return d.decideBy(t, d.snapshot(t))
}

func (d *deciding) snapshot(t *testing.T) *control.Snapshot {
	t.Helper()
	s, err := d.producer.Inspect(t.Context())
	require.NoError(t, err)
	return s
}

// decideBy decides by what the producer said before.
func (d *deciding) decideBy(t *testing.T, s *control.Snapshot) []types.UID {
	t.Helper()
	orders := d.scaler.decide(t.Context(), map[string]seen{"pool": {Pool: d.pool, changes: 1}}, false, knowledge{client: d.client, snapshot: s, demands: demands{{snapshot: s}}, pods: holdings(s, d.now), heard: d.now}, d.now)
	return slices.Sorted(maps.Keys(orders["pool"].Delete))
}

func TestPodToDeleteStaysRetired(t *testing.T) {
	d := newDeciding(t, "a")
	require.Equal(t, []types.UID{"a"}, d.decide(t))
	d.producer.Wait(1)
	require.Equal(t, []types.UID{"a"}, d.decide(t), "its pool may be about to delete it")
	require.Equal(t, []string{"a"}, d.producer.Retired())

	// Its container and the producer start again before the pod is deleted. Neither knows of the
	// retirement.
	require.NoError(t, d.producer.ReleasePods(t.Context(), []string{"a"}))
	require.Equal(t, []types.UID{"a"}, d.decide(t))
	require.Equal(t, []string{"a"}, d.producer.Retired())
	require.NoError(t, d.producer.ReleasePods(t.Context(), []string{"a"}))
	d.producer.Take("a")
	require.Empty(t, d.decide(t), "it has a job by now")
	require.Empty(t, d.producer.Retired())
}

func TestPoolWithoutAutoscalingGetsItsBusyPodsBack(t *testing.T) {
	d := newDeciding(t, "a", "b")
	d.producer.Hold("a", 1)
	d.producer.Hold("b", 1)
	d.pool.Autoscaling.MaxReplicas = 0
	require.Empty(t, d.decide(t))
	require.Equal(t, []string{"a", "b"}, d.producer.Retired())
	d.producer.Hold("a", 0)
	require.Equal(t, []types.UID{"a"}, d.decide(t))
	d.pool.Autoscaling = nil
	require.Equal(t, []types.UID{"a"}, d.decide(t), "its pool may be about to delete it")
	require.Equal(t, []string{"a"}, d.producer.Retired())
}

// A producer that has just started has yet to hear from the workers, and does not know their jobs.
func TestWorkerUnknownToTheNextProducerStays(t *testing.T) {
	d := newDeciding(t, "a", "b")
	before := d.snapshot(t)
	d.producer.Leave("a")
	require.Equal(t, []types.UID{"b"}, d.decideBy(t, before))
	require.Equal(t, []string{"b"}, d.producer.Retired())

	d = newDeciding(t, "a")
	before = d.snapshot(t)
	d.producer.Restart()
	require.Empty(t, d.decideBy(t, before), "another controller answers")
	require.Equal(t, []types.UID{"a"}, d.decide(t))
}

// What the producer said last may be older than the release of a pod.
func TestReleasedPodIsNotTakenForOneThatAPersonRetired(t *testing.T) {
	d := newDeciding(t, "a")
	d.producer.Hold("a", 1)
	d.pool.Autoscaling.MaxReplicas = 0
	d.decide(t)
	old := d.snapshot(t)
	d.pool.Autoscaling.MaxReplicas = 1
	d.decide(t)
	require.Empty(t, d.producer.Retired())
	d.decideBy(t, old)
	require.Zero(t, d.standing["a"])
}

// The producer says after a release that the pod is retired. Either the worker told that to a controller that
// has just started, or a person has retired the pod since.
func TestPodIsReleasedAgainAfterARestartOfTheProducer(t *testing.T) {
	for _, restarted := range []bool{true, false} {
		d := newDeciding(t, "a")
		d.producer.Hold("a", 1)
		d.pool.Autoscaling.MaxReplicas = 0
		d.decide(t)
		d.pool.Autoscaling.MaxReplicas = 1
		d.decide(t)
		require.Empty(t, d.producer.Retired())
		_, err := d.producer.RetirePods(t.Context(), []string{"a"})
		require.NoError(t, err)
		said := d.snapshot(t)
		d.now = d.now.Add(control.StaleAfter)
		said.Workers[0].Since = said.At
		if !restarted {
			said.Workers[0].Since = time.Now().Add(-time.Hour)
		}
		d.decideBy(t, said)
		require.Equal(t, restarted, len(d.producer.Retired()) == 0)
		if !restarted { // the producer starts again later
			said.Workers[0].Since = said.At
			d.decideBy(t, said)
			require.NotEmpty(t, d.producer.Retired())
		}
	}
}

// A pool may be observed before the controller of producers has started. Its Producer may have no pod
// that would bring a decision.
func TestPoolIsDecidedHoweverEarlyItIsObserved(t *testing.T) {
	w := newWorld(t, t.Context())
	started := w.producers
	w.producers = newFeed()
	pool := Pool{UID: "1", Producer: jobs.Name, ProducerGone: true, Pool: scaling.Pool{Name: "pool", Slots: 1, Autoscaling: &scaling.Autoscaling{MaxReplicas: 1}}}
	key := types.NamespacedName{Namespace: jobs.Namespace, Name: "pool"}
	_, decided := w.Observe(key, pool)
	require.False(t, decided)
	w.producers = started
	_, decided = w.Observe(key, pool)
	require.False(t, decided)
	require.Equal(t, jobs, await.Value(t, "a request", w.queues[w.producers]))
	w.reconcile(t)
	require.Equal(t, key, await.Value(t, "a decision", w.queues[w.pools]))
	order, decided := w.Observe(key, pool)
	require.True(t, decided)
	require.Equal(t, "ProducerNotFound", order.Decision.LimitedBy)
}

// Pods that are being created count until the pool is observed again, with or without them.
func TestPodsThatAreBeingCreated(t *testing.T) {
	w := newWorld(t, t.Context())
	pool := Pool{UID: "1", Producer: jobs.Name, Pool: scaling.Pool{Name: "pool", Slots: 1, Autoscaling: &scaling.Autoscaling{MaxReplicas: 3}}}
	key := types.NamespacedName{Namespace: jobs.Namespace, Name: "pool"}
	w.Creating(key, 2) // nobody has observed it yet
	w.Observe(key, pool)
	require.Zero(t, w.scalers[jobs].pools["pool"].creating)
	w.Creating(key, 2)
	require.Equal(t, 2, w.scalers[jobs].pools["pool"].creating)
	w.Observe(key, pool)
	require.Zero(t, w.scalers[jobs].pools["pool"].creating)
}

func TestWhatIsKnownOfAWorker(t *testing.T) {
	heard := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	theirs := heard.Add(-time.Hour) // the producer's clock is late
	worker := func(identity string, held int) control.Worker {
		w := control.Worker{Identity: identity, InFlight: held}
		if held == 0 {
			w.IdleSince = theirs.Add(-time.Minute)
		}
		return w
	}
	doubtful := worker("doubtful/boot/0", 0)
	doubtful.Uncertain = true
	snapshot := &control.Snapshot{
		Producer: report.Producer{At: theirs, Workers: []control.Worker{
			worker("idle/boot/0", 0), worker("idle/boot/1", 0), worker("busy/boot/0", 0), worker("busy/boot/1", 2),
			worker("half/boot/0", 0), doubtful, worker("doubtful/boot/1", 0),
		}},
	}
	l := survey{scaler: newScaler(clock.RealClock{}), holdings: holdings(snapshot, heard), complete: heard.Add(-time.Hour), now: heard,
		leaves: map[types.UID]intent{}, workers: map[types.UID]int{}}
	pool := scaling.Pool{Autoscaling: &scaling.Autoscaling{}}
	for _, name := range []string{"idle", "busy", "half", "doubtful", "unheard"} {
		pool.Workers = append(pool.Workers, scaling.Worker{Name: name, Phase: scaling.Ready, Slots: 2, Since: heard.Add(-time.Second)})
	}
	pool.Workers = append(pool.Workers,
		scaling.Worker{Name: "cut off", Phase: scaling.NotReady, Slots: 2, Since: heard.Add(-time.Second)},
		scaling.Worker{Name: "never heard", Phase: scaling.Ready, Slots: 2, Since: heard.Add(-time.Minute)})
	known := map[string][2]any{}
	for _, w := range l.pool(&seen{Pool: Pool{Pool: pool}}, map[types.UID]bool{}).Workers {
		var held, idle any
		if w.Held != nil {
			held = *w.Held
		}
		if w.IdleSince != nil {
			idle = heard.Sub(*w.IdleSince)
		}
		known[w.Name] = [2]any{held, idle}
	}
	require.Equal(t, map[string][2]any{
		"idle": {0, time.Minute}, "busy": {2, nil},
		"half": {nil, nil}, "doubtful": {nil, nil}, "unheard": {nil, nil}, // they may have jobs
		"cut off": {0, time.Second}, "never heard": {0, time.Minute}, // their jobs went to others
	}, known)
}

// A producer may answer and take no order. Its pools are told since when.
func TestOrdersSaySinceWhenTheProducerRefuses(t *testing.T) {
	d := newDeciding(t, "a")
	answer := d.snapshot(t)
	began := d.now
	d.clock = clocktesting.NewFakePassiveClock(began)
	refused := func(after time.Duration) time.Time {
		d.now = began.Add(after)
		orders := d.scaler.decide(t.Context(), map[string]seen{"pool": {Pool: d.pool, changes: 1}}, false,
			knowledge{client: d.client, snapshot: answer, demands: demands{{snapshot: answer}}, pods: holdings(answer, d.now), heard: d.now}, d.now)
		return orders["pool"].Refused
	}
	d.producer.Fail(errors.New("the queue is loading"))
	require.Equal(t, began, refused(0))
	require.Equal(t, began, refused(time.Second), "it is not called again yet")
	require.Equal(t, began, refused(callPause))
	d.producer.Fail(nil)
	require.Zero(t, refused(2*callPause))
}

// A pool is made smaller, and larger again while its producer has no active pod.
func TestSurplusEndsWhenTheNumberRises(t *testing.T) {
	d := newDeciding(t, "a", "b")
	d.producer.Hold("a", 1)
	d.producer.Hold("b", 1)
	answer := d.snapshot(t)
	r := &Reconciler{Clock: clock.RealClock{}, producers: newFeed(), pools: newFeed(), statuses: newFeed()}
	pool := types.NamespacedName{Namespace: jobs.Namespace, Name: "pool"}
	surplus := func(replicas int32, producer Control) int {
		d.pool.Autoscaling, d.pool.Replicas, d.pool.Producer = nil, &replicas, jobs.Name
		r.Observe(pool, d.pool)
		r.scalers[jobs].timeout = await.Patience
		require.True(t, r.scales(jobs))
		r.scale(t.Context(), jobs, knowledge{client: producer, snapshot: answer, demands: demands{{snapshot: answer}}, pods: holdings(answer, time.Now()), heard: time.Now()})
		order, decided := r.Order(pool, d.pool.UID)
		require.True(t, decided)
		return len(order.Surplus)
	}
	require.Zero(t, surplus(1, nil), "nobody was told")
	require.Equal(t, 1, surplus(1, d.client))
	require.Equal(t, 1, surplus(2, nil), "it still gets no jobs")
	require.Zero(t, surplus(2, d.client))
}
