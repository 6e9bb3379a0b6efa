package workerpool

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/internal/podevents"
	"github.com/workpull/operator/controllers/internal/readiness"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/controllers/workerbudget"
)

// expectationTimeout is how long a created pod may be missing from the cache
// before the API server is asked whether it still exists.
const expectationTimeout = 5 * time.Second

// emptyGrace is the least time, in seconds, for the shutdown of a pod without a job. With the default drain.timeout, a
// container that ignores SIGTERM would otherwise hold its resources for an hour.
const emptyGrace = 35

// state is everything that the plan and the status depend on.
type state struct {
	*history
	now     time.Time
	wake    *time.Time           // when time alone changes the plan or the status; zero for never
	pool    *v1alpha1.WorkerPool // with defaults, with the template of current, and suspended during a switch of the transport
	invalid field.ErrorList
	// emptyGrace is the grace period, in seconds, of a pod that is deleted without a job. If it is nil, the pod has its own.
	emptyGrace *int64
	// autoscaling is spec.autoscaling, or nil. It leaves out the schedules that leftOut is about.
	autoscaling     *scaling.Autoscaling
	leftOut         field.ErrorList
	replicasWarning string // a warning that spec.replicas is ignored, or ""
	producer        bool   // exists and is not being deleted
	// jobsFailing and jobsStuck are the Producer's conditions of those names, or nil. If only some kinds fail, which is no
	// outage, the first is in kindFails instead.
	jobsFailing, kindFails, jobsStuck *metav1.Condition
	laneFault                         laneFault
	// producerWaits is why the producer is not available, or "".
	producerWaits string
	// producerStalled is true if the Producer has the condition Stalled.
	producerStalled bool
	producerSince   time.Time // when it became available
	producerLeft    time.Time // when it became unavailable
	yield           yielding
	transport       transport

	budgeted bool // the pool has a WorkerBudget
	budget   workerbudget.Standing

	setup   podevents.Setup
	unready readiness.Answer
	hung    readiness.Answer              // of a pod that may wait for a kill
	nodes   func(*corev1.Pod) nodes.State // nil if nodes are not watched

	// newClaim is what a pod of the current template lacks on the nodes, or nil.
	newClaim *room.Claim

	workers []worker // by slot
	report  elastic.Report
	settled bool // the cache shows every pod write of ours

	// order is which workers leave. For a pool with autoscaling it is also how many there are, if
	// decided, which is false for other pools. While something is undecided, nothing is done.
	order              elastic.Order
	decided, undecided bool
	asks               bool // the producer is asked who has a job

	stored      []*appsv1.ControllerRevision
	blueprints  map[string]blueprint // of the readable ones, by their hashes
	current     *appsv1.ControllerRevision
	newRevision bool // current is not stored yet
	// specRevision is that of spec.template. It is another one than current while the pool is paused.
	specRevision string
	specContent  blueprint
	closedPort   int32 // of that revision's HTTP handler, or 0
	// undone is the revision of the template that is really in the spec, if an undo has put an earlier one in its place.
	undone string
	// lastGood is the pool with the template to fall back on: that of status.currentRevision, or of status.lastGoodRevision
	// if jobs fail. It is nil unless that differs from spec.template.
	lastGood          *v1alpha1.WorkerPool
	lastGoodRevision  string
	lastGoodLacksRoom bool // while the pool falls back on it

	children  []apply.Observed // ServiceAccount, Role and RoleBinding of members, and PodDisruptionBudget
	leftovers []client.Object  // of these, what the pool has and does not need

	blocked  map[int]bool    // slots
	unplaced map[string]bool // revisions with an unschedulable pod
}

// observe reads the state. Reads come from the cache; the API server is asked
// only where the cache cannot know.
func (r *Reconciler) observe(ctx context.Context, pool *v1alpha1.WorkerPool, unreadable field.ErrorList, book *ledger) (state, error) {
	s := state{history: &book.history, wake: new(time.Time), now: r.Clock.Now(), pool: pool, invalid: unreadable}
	producer := untyped.Object(v1alpha1.ProducerKind)
	err := r.objects.Get(ctx, client.ObjectKey{Namespace: pool.Namespace, Name: pool.Spec.ProducerRef.Name}, producer)
	if client.IgnoreNotFound(err) != nil {
		return s, fmt.Errorf("get Producer %s: %w", pool.Spec.ProducerRef.Name, err)
	}
	if pool.Spec.Drain.Timeout == nil {
		if pool.Spec.Eviction.Safe == "" && r.Nodes.Autopilot() { // it would give each protected pod a node of its own
			pool.Spec.Eviction.Safe = v1alpha1.EvictionSafeAlways
		}
		s.emptyGrace = new(max(emptyGrace, ptr.Deref(pool.Spec.Template.Spec.TerminationGracePeriodSeconds, 0)))
		pool.SetDefaultDrainTimeout(jobTimeoutOf(producer, pool))
	}
	setDefaults(pool)
	if len(unreadable) == 0 {
		s.invalid = pool.Validate()
		s.autoscaling, s.leftOut = AutoscalingOf(pool.Spec.Autoscaling)
	}
	s.producer = err == nil && producer.GetDeletionTimestamp() == nil
	if s.producer {
		s.producerGone = time.Time{}
	} else if s.producerGone.IsZero() {
		s.producerGone = s.now
	}
	s.readAvailability(producer)
	s.readJobsFailing(producer)
	if err := r.observeLanes(ctx, &s, producer); err != nil {
		return s, err
	}
	if err != nil {
		s.producerWaits = "it does not exist yet"
	}

	if s.replicasWarning, err = r.ignoredReplicas(ctx, pool, book); err != nil {
		return s, err
	}
	pods, err := r.cachedPods(ctx, pool)
	if err != nil {
		return s, err
	}
	if err := r.observeRevisions(ctx, &s, pods); err != nil {
		return s, err
	}
	if s.transport = transportOf(producer, s.producerWaits == ""); s.transport.switching {
		pool.Spec.Suspend = true
	}
	book.adopt(pool, s.current.Labels[v1alpha1.LabelRevision])
	s.blocked = book.blockedSlots(s.now)
	if err := r.observePods(ctx, &s, book, pods); err != nil {
		return s, err
	}
	s.vacated = s.vacated.advance(&s)
	s.paused = s.paused.advance(&s)
	s.failing = s.failing.advance(&s)
	s.churn, s.starts = s.churn.advance(&s), s.starts.advance(&s)
	if len(s.invalid) == 0 {
		s.exposure = s.exposure.advance(ctx, &s, r.PortIsOpen)
		s.observeTemplate()
	}
	if err := r.observeBudget(ctx, &s); err != nil {
		return s, err
	}
	s.unplaced, s.lastGoodLacksRoom = unplacedRevisions(s.workers), s.fallsBack() && s.olderLacksRoom()
	s.replaceCanaries()
	if err := r.observeYielding(ctx, &s); err != nil {
		return s, err
	}
	r.readOrder(&s)
	s.suspects, s.template = s.suspects.advance(&s), s.noteUntried()
	return s, r.observeChildren(ctx, &s)
}

func (r *Reconciler) observePods(ctx context.Context, s *state, book *ledger, pods []*corev1.Pod) error {
	if !book.verified {
		live, err := ownPods(ctx, r.Live, s.pool)
		if err != nil {
			return err
		}
		book.compare(live, s.now)
	}
	s.settled = book.settle(pods)
	for uid, missing := range book.overdue(s.now, expectationTimeout) {
		var pod corev1.Pod
		err := r.Live.Get(ctx, client.ObjectKey{Namespace: s.pool.Namespace, Name: missing.pod}, &pod)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get pod %s: %w", missing.pod, err)
		}
		if apierrors.IsNotFound(err) || pod.UID != uid {
			delete(book.created, uid) // gone before the cache saw it
			delete(book.deleted, uid)
			s.settled = book.settle(pods)
		}
	}
	if r.NodeStates != nil {
		s.nodes = r.NodeStates.StateOf
	}
	if r.Producers != nil {
		s.report = r.Producers.Report(s.producerKey(), s.pool.Name)
	}
	s.setup = r.notes.About(ctx, r.Live, client.ObjectKeyFromObject(s.pool), pods, s.now)
	s.workers = workersOf(s, pods)
	r.observeWaiting(ctx, s)
	if s.producerWaits != "" {
		pods = nil // no worker can be ready, and the Producer has the cause
	}
	s.unready = r.unready.Why(client.ObjectKeyFromObject(s.pool), pods, s.producerSince, s.now)
	s.hung = r.hung.Why(client.ObjectKeyFromObject(s.pool), s.mayBeHung(), s.producerSince, s.now)
	for _, again := range []time.Time{s.setup.Again, s.unready.Again, s.hung.Again} {
		s.before(again)
	}
	return nil
}

// readAvailability notes why a Producer is not available, or since when it is.
func (s *state) readAvailability(producer *unstructured.Unstructured) {
	s.producerWaits, s.producerStalled = "it is starting", isStalled(producer)
	conditions, _, _ := unstructured.NestedSlice(producer.Object, "status", "conditions")
	for _, item := range conditions {
		c, ok := item.(map[string]any)
		if !ok || c["type"] != v1alpha1.ConditionAvailable {
			continue
		}
		text, _ := c["lastTransitionTime"].(string)
		since, _ := time.Parse(time.RFC3339, text)
		if c["status"] != string(metav1.ConditionTrue) {
			message, _ := c["message"].(string)
			s.producerWaits, s.producerLeft = cmp.Or(message, "it is not ready"), since
			return
		}
		s.producerWaits, s.producerSince = "", since
	}
}

// workersOf classifies the pods and orders them by slot.
func workersOf(s *state, pods []*corev1.Pod) []worker {
	deadline := time.Duration(*s.pool.Spec.StartupDeadlineSeconds) * time.Second
	revision := s.current.Labels[v1alpha1.LabelRevision]
	workers := make([]worker, 0, len(pods))
	for _, pod := range pods {
		w := worker{
			pod: pod, slot: slotOf(s.pool.Name, pod.Name),
			outdated: pod.Labels[v1alpha1.LabelRevision] != revision,
			foreign:  children.MadeForAnother(s.pool, pod),
			node:     s.nodeOf(pod),
			obstacle: obstacleOf(pod),
			lack:     s.lackOf(pod),
		}
		if s.producerWaits == "" { // else nobody could be ready
			w.due = startBegan(pod, s.producerSince).Add(deadline)
		}
		w.class = s.classify(&w)
		w.blocked = w.class == starting && (w.obstacle != nil && w.obstacle.Blocks || s.setupFails(pod))
		workers = append(workers, w)
	}
	slices.SortFunc(workers, func(a, b worker) int { return a.slot - b.slot })
	return workers
}

// setupFails reports whether the kubelet cannot set up a pod. Events are read for one pod, which stands for all that wait on
// its node. A volume that another pod holds is a lack of room.
func (s *state) setupFails(pod *corev1.Pod) bool {
	_, waits := podstate.SetupSince(pod)
	return waits && s.setup.Text != "" && s.setup.Pod.Spec.NodeName == pod.Spec.NodeName && !s.awaitsVolume()
}

func (r *Reconciler) observeRevisions(ctx context.Context, s *state, pods []*corev1.Pod) error {
	var err error
	if s.stored, err = r.revisionsOf(ctx, s.pool); err != nil {
		return err
	}
	s.blueprints = blueprintsOf(s.pool, s.stored)
	s.undo()
	if s.current, s.newRevision, err = currentRevision(s.pool, s.stored, s.blueprints); err != nil {
		return err
	}
	s.specContent = blueprintOf(s.pool)
	s.specRevision, s.closedPort = s.current.Labels[v1alpha1.LabelRevision], children.ClosedHandlerPort(s.pool)
	s.chooseLastGood(s.pool.Status.CurrentRevision)
	if s.pool.Spec.Paused && s.lastGood != nil {
		s.pool.Spec = s.lastGood.Spec
		s.current, s.newRevision, err = currentRevision(s.pool, s.stored, s.blueprints)
	}
	return err
}

func (r *Reconciler) observeChildren(ctx context.Context, s *state) error {
	wanted := map[string]bool{}
	for _, child := range slices.Concat(children.WorkerAccount(s.pool), children.WorkerBudget(s.pool)) {
		o, err := r.answers.Observe(ctx, r.Client, r.Live, s.pool, child)
		if err != nil {
			return err
		}
		s.children = append(s.children, o)
		wanted[child.Kind] = true
	}
	key := client.ObjectKey{Namespace: s.pool.Namespace, Name: children.WorkerAccountName(s.pool.Name)}
	for kind, object := range map[string]client.Object{
		"RoleBinding": &rbacv1.RoleBinding{}, "Role": &rbacv1.Role{}, "ServiceAccount": &corev1.ServiceAccount{},
		"PodDisruptionBudget": &policyv1.PodDisruptionBudget{},
	} {
		if wanted[kind] {
			continue
		}
		err := r.Client.Get(ctx, key, object)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get %s %s: %w", kind, key.Name, err)
		}
		if err == nil && apply.Owns(s.pool, object) && object.GetDeletionTimestamp() == nil {
			s.leftovers = append(s.leftovers, object)
		}
	}
	return nil
}
