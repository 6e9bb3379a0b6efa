package producer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/podevents"
	"github.com/workpull/operator/controllers/internal/readiness"
	"github.com/workpull/operator/controllers/internal/sources"
	"github.com/workpull/operator/controllers/podstate"
)

// state is everything that the plan and the status depend on.
type state struct {
	now      time.Time
	producer *v1alpha1.Producer // with defaults, and with the transport that is rendered
	invalid  field.ErrorList
	children []apply.Observed    // in the order in which they are applied
	rival    string              // kind and name of an orphaned workload that cannot be adopted, or ""
	workload *workload           // nil when there is none
	pods     []corev1.Pod        // of the producer, by name
	holder   string              // identity of the pod that has the Lease, or ""
	rendered *children.Rendering // what the pods were made from, where that is known
	changes  []string            // fields whose change replaces the pods
	untuned  []tuning
	setup    podevents.Setup               // of a pod that the kubelet cannot set up
	claim    *corev1.PersistentVolumeClaim // of the queue; nil when there is none
	again    time.Time                     // when events may tell of a refused pod; zero for never
	unready  readiness.Answer
	jobs     elastic.Jobs

	transport transport
	relays    sources.Relays
	lanes     laneState
	mesh      mesh

	unwanted  []client.Object // NetworkPolicies that the spec no longer asks for
	forbidden error           // why the wanted NetworkPolicies cannot be read, or nil
}

// observe reads the state. Its only writes are those of the keys.
func (r *Reconciler) observe(ctx context.Context, producer *v1alpha1.Producer, unreadable field.ErrorList) (state, error) {
	producer.SetDefaults()
	s := state{now: r.Clock.Now(), producer: producer, invalid: unreadable}
	if len(unreadable) == 0 {
		s.invalid = producer.Validate()
	}
	s.transport.asked = cmp.Or(producer.Spec.Security.Transport, v1alpha1.TransportMutualTLS)
	if len(s.invalid) == 0 {
		if err := r.observeLanes(ctx, &s); err != nil {
			return s, err
		}
		if err := r.prepareTransport(ctx, &s); err != nil {
			return s, err
		}
		if err := r.observeChildren(ctx, &s); err != nil {
			return s, err
		}
	}
	var pods corev1.PodList
	err := r.Client.List(ctx, &pods, client.InNamespace(producer.Namespace), client.MatchingLabels(children.ProducerSelector(producer.Name)))
	if err != nil {
		return s, fmt.Errorf("list producer pods: %w", err)
	}
	s.pods = pods.Items
	slices.SortFunc(s.pods, func(a, b corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	if len(s.invalid) == 0 {
		if err := r.observePolicies(ctx, &s); err != nil {
			return s, err
		}
	}
	if err := r.observeRelays(ctx, &s); err != nil {
		return s, err
	}
	pointers := make([]*corev1.Pod, len(s.pods))
	for i := range s.pods {
		pointers[i] = &s.pods[i]
	}
	s.setup = r.notes.About(ctx, r.Live, client.ObjectKeyFromObject(producer), pointers, s.now)
	s.unready = r.unready.Why(client.ObjectKeyFromObject(producer), pointers, time.Time{}, s.now)
	if r.Producers != nil {
		s.jobs = r.Producers.Jobs(client.ObjectKeyFromObject(producer))
	}
	r.observeRefusal(ctx, &s)
	if err := r.observeClaim(ctx, &s); err != nil {
		return s, err
	}
	return s, r.observeWorkload(&s)
}

// observeClaim reads the claim of the queue. The operator may not watch claims, so they are not in its cache.
func (r *Reconciler) observeClaim(ctx context.Context, s *state) error {
	if children.Claim(s.producer) == nil || len(s.pods) == 0 {
		return nil
	}
	claim, name := &corev1.PersistentVolumeClaim{}, children.ClaimName(s.producer.Name)
	switch err := r.Live.Get(ctx, client.ObjectKey{Namespace: s.producer.Namespace, Name: name}, claim); {
	case err == nil:
		s.claim = claim
	case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err):
		return fmt.Errorf("get PersistentVolumeClaim %s: %w", name, err)
	}
	return nil
}

// observeRefusal finds out why a StatefulSet has no pod, or keeps an outdated one. Its status does not say it.
func (r *Reconciler) observeRefusal(ctx context.Context, s *state) {
	key := client.ObjectKeyFromObject(s.producer)
	if s.workload == nil || s.workload.events == nil || len(s.pods) > 0 && !slices.ContainsFunc(s.pods, s.workload.keeps) {
		r.refusals.Forget(key)
		return
	}
	since := s.workload.events.GetCreationTimestamp().Time
	began := v1alpha1.ConditionAvailable // it had a pod before
	if len(s.pods) > 0 {
		began = v1alpha1.ConditionProgressing
	}
	if c := meta.FindStatusCondition(s.producer.Status.Conditions, began); c != nil && c.LastTransitionTime.After(since) {
		since = c.LastTransitionTime.Time
	}
	text, again := r.refusals.Of(ctx, r.Live, key, s.workload.events, since, s.now)
	if _, cause, found := strings.Cut(text, " failed error: "); found {
		text = cause
	}
	s.workload.refused, s.workload.refusedSince, s.again = text, since, again
}

func (r *Reconciler) observeChildren(ctx context.Context, s *state) error {
	workload, err := children.WorkloadWithGroup(s.producer, r.Image, r.FSGroup)
	if err != nil {
		return err
	}
	pullSecrets, err := r.pullSecrets(ctx, s.producer.Namespace, children.ProducerName(s.producer.Name))
	if err != nil {
		return err
	}
	wanted := children.ProducerAccount(s.producer, pullSecrets...)
	wanted = append(wanted, children.ClusterService(s.producer), children.IntakeService(s.producer))
	wanted = append(wanted, children.StandbyObjects(s.producer)...)
	wanted = append(wanted, workload)
	for _, child := range wanted {
		o, err := r.answers.Observe(ctx, r.Client, r.Live, s.producer, child)
		if err != nil {
			return err
		}
		s.children = append(s.children, o)
		if o.Live == nil || o.Foreign {
			continue
		}
		if lease, ok := o.Live.(*coordinationv1.Lease); ok {
			s.holder = ptr.Deref(lease.Spec.HolderIdentity, "")
		}
		if w, ok := workloadOf(o.Live); ok {
			s.workload = &w
		}
	}
	return r.observeRival(ctx, s, workload)
}

// observeRival looks for the workload of an earlier Producer of this name whose queue needs the other kind of workload. The
// Services would send jobs to the pods of both.
func (r *Reconciler) observeRival(ctx context.Context, s *state, workload children.Child) error {
	kind, other := "StatefulSet", client.Object(&appsv1.StatefulSet{})
	if workload.Kind == kind {
		kind, other = "Deployment", &appsv1.Deployment{}
	}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: s.producer.Namespace, Name: workload.Name}, other)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get %s %s: %w", kind, workload.Name, err)
	}
	if err == nil && apply.Orphan(s.producer, other) {
		s.rival = kind + " " + workload.Name
	}
	return nil
}

// hasOrphans reports whether a child has no owner. Applying it adopts it.
func (s *state) hasOrphans() bool {
	return slices.ContainsFunc(slices.Concat(s.children, s.relays.Children), func(o apply.Observed) bool {
		return o.Live != nil && apply.Orphan(s.producer, o.Live)
	})
}

// activePod is the ready pod that the intake Service selects, or "".
func (s *state) activePod() string {
	for i := range s.pods {
		pod := &s.pods[i]
		if pod.Labels[v1alpha1.LabelRole] == v1alpha1.RoleActive && pod.DeletionTimestamp == nil && podstate.Ready(pod) {
			return pod.Name
		}
	}
	return ""
}
