// Package producer reconciles a Producer into its workload: ServiceAccount,
// Role, RoleBinding, Services, NetworkPolicies, Deployment or StatefulSet, what standbys need, and the relays of its sources.
//
// This package is the operator's own, and is not meant for other programs.
package producer

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/keys"
	"github.com/workpull/operator/controllers/internal/metrics"
	"github.com/workpull/operator/controllers/internal/optional"
	"github.com/workpull/operator/controllers/internal/podevents"
	"github.com/workpull/operator/controllers/internal/readiness"
	"github.com/workpull/operator/controllers/internal/sources"
	"github.com/workpull/operator/controllers/stalled"
	"github.com/workpull/operator/controllers/untyped"
)

// conflictInterval is how often a name that somebody else has is looked at.
const conflictInterval = 30 * time.Second

// Reconciler keeps the children of Producers as they should be.
type Reconciler struct {
	// Client reads from the cache and writes.
	Client client.Client
	// Live reads from the API server.
	Live client.Reader
	// Recorder takes events.
	Recorder events.EventRecorder
	// Clock tells the time.
	Clock clock.PassiveClock
	// Image is the stock intake image.
	Image children.StockImage
	// RelayImage is the image of relays. Its name may be empty.
	RelayImage children.StockImage
	// ImagePullSecrets are names of Secrets that producers pull their images with.
	ImagePullSecrets []string
	// FSGroup is the group of pods with an embedded queue whose template names none.
	FSGroup children.FSGroup
	// Producers says how many jobs each Producer has. Without it, the status has no counts.
	Producers *elastic.Reconciler
	// Metrics exports the conditions of the Producers. It may be nil.
	Metrics *metrics.Collector
	// OperatorNamespace is the namespace of the operator's pods, which NetworkPolicies admit. It is "" outside a cluster.
	OperatorNamespace string
	// WatchNamespaces are the namespaces of the manager's cache. None means all.
	WatchNamespaces []string
	// Keys has the keys for mutual TLS.
	Keys *keys.Store

	notes        podevents.Notes // about pods
	refusals     podevents.Notes // about StatefulSets
	unready      readiness.Asker
	answers      apply.Answers
	objects      client.Reader   // reads Producers without a type; nil without a manager
	policies     *optional.Watch // of NetworkPolicies; nil without a manager
	relays       sources.Memory
	laneWarnings sync.Map // by Producer: the last fault of its lanes that an Event has named

	mu        sync.Mutex
	found     map[client.ObjectKey]found // by Producer
	queuePods map[client.ObjectKey]queuePod
}

// Reconcile observes, plans, executes and writes one status.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	from := r.objects
	if from == nil {
		from = r.Client // there is no manager
	}
	var producer v1alpha1.Producer
	unreadable, err := untyped.Get(ctx, from, req.NamespacedName, v1alpha1.ProducerKind, &producer)
	if apierrors.IsNotFound(err) {
		r.forget(req.NamespacedName)
		r.Metrics.ForgetProducer(req.NamespacedName)
		return ctrl.Result{}, r.removeKeysOfDeleted(ctx, req.NamespacedName)
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	if producer.DeletionTimestamp != nil {
		r.relays.Forget(req.NamespacedName)
		r.Metrics.ForgetProducer(req.NamespacedName)
		return ctrl.Result{}, nil // the garbage collector deletes the children
	}
	if wait := r.answers.Behind(&producer, r.Clock.Now()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	s, err := r.observe(ctx, &producer, unreadable)
	if err != nil {
		return ctrl.Result{}, err
	}
	if s.hasOrphans() {
		if exists, err := apply.StillExists(ctx, r.Live, &producer, v1alpha1.ProducerKind); !exists {
			return ctrl.Result{}, err
		}
	}
	r.warnOfLostJobs(&s)
	if err := r.warnOfReplacement(ctx, s); err != nil {
		return ctrl.Result{}, err
	}
	out, executeErr := r.execute(ctx, s.producer, makePlan(s))
	status := makeStatus(s, out)
	r.Metrics.RecordProducer(req.NamespacedName, status.Conditions)
	r.Metrics.RecordRelays(req.NamespacedName, status.Sources, s.relays.Reports())
	if executeErr != nil { // the present spec is not carried out yet
		status.ObservedGeneration = s.producer.Status.ObservedGeneration
	}
	wait, err := r.writeStatus(ctx, s, out, status)
	if err == nil {
		apply.Warn(r.Recorder, s.producer, s.producer.Status.Conditions, status.Conditions,
			v1alpha1.ConditionDegraded, v1alpha1.ConditionJobsFailing, v1alpha1.ConditionJobsStuck, v1alpha1.ConditionClientsRefused)
		r.warnOfNoNode(s.producer, status)
		r.warnOfClaim(&s, status)
		if status.ObservedGeneration != s.producer.Status.ObservedGeneration {
			apply.WarnOfValues(r.Recorder, s.producer, slices.Concat(s.producer.Warnings(), children.LaneWarnings(s.producer), children.PeriodicWarnings(s.producer)))
		}
	}
	r.announceWrites(s.producer, out)
	if err := errors.Join(executeErr, apply.WarnOfRefusal(r.Recorder, s.producer, err)); err != nil {
		return ctrl.Result{}, err
	}
	times := append(sourceGraceEnds(&s, status.Sources), stalled.Object{}.Due(status.Conditions), r.remindOfFiles(ctx, &s), r.warnOfLanes(&s, status))
	return ctrl.Result{RequeueAfter: next(s, out, wait, times...)}, nil
}

// next is when to reconcile again without an event; 0 for never.
func next(s state, out outcome, wait time.Duration, times ...time.Time) time.Duration {
	var after time.Duration
	relaysHeld := len(out.refusedRelays) > 0 || s.relays.HasConflict()
	if len(out.conflicts) > 0 || len(out.refused) > 0 || relaysHeld || out.unprotected != nil || out.keysRefused || claimRemark(&s) != "" || s.mesh.bypassed { // none of these is watched
		after = conflictInterval
	}
	_, graceEnd := dueTrouble(s)
	times = append(times, s.setup.Again, s.again, s.unready.Again, graceEnd, s.transport.deadline, s.transport.rotation.NextStep(), s.now.Add(wait))
	for _, again := range append(times, s.relays.Again()...) {
		if d := again.Sub(s.now); d > 0 && (after == 0 || d < after) {
			after = d
		}
	}
	return after
}

// warnOfNoNode records an event when the producer waits for a node, after any grace. The wait is no
// degradation, since the cluster may add a node by itself.
func (r *Reconciler) warnOfNoNode(producer *v1alpha1.Producer, after v1alpha1.ProducerStatus) {
	const reason = v1alpha1.ReasonUnschedulable
	told := reported(producer.Status.Conditions, reason) || meta.IsStatusConditionTrue(after.Conditions, v1alpha1.ConditionDegraded)
	if reported(after.Conditions, reason) && !told {
		message := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionAvailable).Message
		r.Recorder.Eventf(producer, nil, corev1.EventTypeWarning, reason, "Reconcile", "%s", message)
	}
}

// writeStatus writes the status when it changed, at most once. Details alone wait a little; it returns for how long.
func (r *Reconciler) writeStatus(ctx context.Context, s state, out outcome, status v1alpha1.ProducerStatus) (time.Duration, error) {
	if apiequality.Semantic.DeepEqual(s.producer.Status, status) {
		return 0, nil
	}
	if wait := r.answers.DetailsDue(s.producer, s.now); wait > 0 && mayWait(s.producer.Status, status, out) {
		return wait, nil
	}
	return 0, r.answers.Status(ctx, r.Client, s.producer, v1alpha1.ProducerKind, &s.producer.Status, &status, s.now)
}
