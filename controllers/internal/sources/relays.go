// Package sources keeps a relay for each source of a Producer, and finds the state of each source
// (docs/decisions/039-sources.md). The Producer's reconciler makes the writes.
package sources

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/apply"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/podevents"
	"github.com/workpull/operator/controllers/podstate"
)

// A relay's Deployment is deleted when its source is removed.
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=delete

// Observer reads the relays of Producers.
type Observer struct {
	// Cached reads from the manager's cache, and Live from the API server.
	Cached, Live client.Reader
	// Answers is shared with the reconciler that applies the children.
	Answers *apply.Answers
	// Image is the relay's image. Its name is "" if the operator was given none.
	Image   children.StockImage
	Reports *Reports
	// Notes has the events of the relays' pods, by the name of their Deployment.
	Notes *podevents.Notes
}

// Relays is what was observed of one Producer's relays. The zero value has none.
type Relays struct {
	// Children are the Deployments that the sources need.
	Children []apply.Observed
	// Unwanted are the Deployments of removed sources.
	Unwanted []client.Object
	// Again is when an event may tell why a pod does not start, or zero.
	Again time.Time

	all []relay
}

// relay is what is known of one source.
type relay struct {
	source     string
	name       string // of the Deployment
	lacksImage bool
	foreign    bool               // the Deployment's name is taken
	outdated   bool               // no pod has the present spec yet
	deployment *appsv1.Deployment // nil if there is none
	pod        *corev1.Pod        // the newest one; nil if there is none
	setup      string             // why the kubelet cannot set up that pod, or ""
	answer     answer
}

// Observe reads the relays of a valid Producer, and has those that run asked for their reports.
func (o *Observer) Observe(ctx context.Context, p *v1alpha1.Producer, now time.Time) (Relays, error) {
	var relays Relays
	var deployments appsv1.DeploymentList
	var pods corev1.PodList
	lists := []client.ObjectList{&deployments}
	if len(p.Spec.Sources) > 0 {
		lists = append(lists, &pods)
	}
	for _, list := range lists {
		if err := o.Cached.List(ctx, list, client.InNamespace(p.Namespace), client.MatchingLabels(children.RelaySelector(p.Name))); err != nil {
			return relays, fmt.Errorf("list the relays: %w", err)
		}
	}
	running := map[string]*corev1.Pod{}
	for i := range p.Spec.Sources {
		source := &p.Spec.Sources[i]
		r := relay{source: source.Name, name: children.RelayName(p.Name, source.Name), pod: newestPod(pods.Items, source.Name)}
		if err := o.observeDeployment(ctx, p, source, deployments.Items, &r, &relays); err != nil {
			return relays, err
		}
		o.observeSetup(ctx, p.Namespace, &r, &relays, now)
		if r.runs() {
			running[source.Name] = r.pod
		}
		relays.all = append(relays.all, r)
	}
	answers := o.Reports.follow(client.ObjectKeyFromObject(p), running)
	for i := range relays.all {
		relays.all[i].answer = answers[relays.all[i].source]
	}
	for i := range deployments.Items {
		d := &deployments.Items[i]
		if apply.Owns(p, d) && d.DeletionTimestamp == nil && !slices.ContainsFunc(relays.all, func(r relay) bool { return r.name == d.Name }) {
			relays.Unwanted = append(relays.Unwanted, d)
			o.Notes.Forget(client.ObjectKeyFromObject(d))
		}
	}
	return relays, nil
}

// observeDeployment adds the source's Deployment to the children, unless there is no image for it.
func (o *Observer) observeDeployment(
	ctx context.Context, p *v1alpha1.Producer, source *v1alpha1.Source, existing []appsv1.Deployment, r *relay, relays *Relays,
) error {
	rendered := ""
	if i := slices.IndexFunc(existing, func(d appsv1.Deployment) bool { return d.Name == r.name }); i >= 0 && !o.cannotPullImage(source, r.pod) {
		rendered = existing[i].Annotations[children.RenderedAnnotation]
	}
	if r.lacksImage = o.Image.Name == "" && !children.HasRelayImage(source); r.lacksImage {
		return nil
	}
	child, err := children.RelayDeployment(p, source, o.Image, rendered)
	if err != nil {
		return err
	}
	observed, err := o.Answers.Observe(ctx, o.Cached, o.Live, p, child)
	if err != nil {
		return err
	}
	relays.Children = append(relays.Children, observed)
	if r.foreign = observed.Foreign; !r.foreign {
		r.deployment, _ = observed.Live.(*appsv1.Deployment)
	}
	d := r.deployment
	r.outdated = d == nil || d.Status.ObservedGeneration < d.Generation || d.Status.UpdatedReplicas == 0 ||
		observed.Wanted() && p.Status.ObservedGeneration != p.Generation
	return nil
}

// cannotPullImage reports whether a pod cannot pull the image that an operator gave it. The present operator's image then
// replaces that one, so that correcting the operator's settings is enough.
func (o *Observer) cannotPullImage(source *v1alpha1.Source, pod *corev1.Pod) bool {
	if pod == nil || children.HasRelayImage(source) {
		return false
	}
	obstacle := podstate.ObstacleOf(pod, v1alpha1.RelayContainer)
	return obstacle != nil && obstacle.Container == v1alpha1.RelayContainer && obstacle.Reason == v1alpha1.ReasonImagePullFailed
}

// observeSetup reads from events why a pod does not start. Nothing else tells of a missing Secret.
func (o *Observer) observeSetup(ctx context.Context, namespace string, r *relay, relays *Relays, now time.Time) {
	var pods []*corev1.Pod
	if r.pod != nil {
		pods = append(pods, r.pod)
	}
	setup := o.Notes.About(ctx, o.Live, client.ObjectKey{Namespace: namespace, Name: r.name}, pods, now)
	r.setup = setup.Text
	if relays.Again.IsZero() || !setup.Again.IsZero() && setup.Again.Before(relays.Again) {
		relays.Again = setup.Again
	}
}

// newestPod returns the last pod of a source that is not leaving, or nil. During a rollout, it is the one with the present spec.
func newestPod(pods []corev1.Pod, source string) (newest *corev1.Pod) {
	for i := range pods {
		pod := &pods[i]
		if pod.Labels[v1alpha1.LabelSource] != source || pod.DeletionTimestamp != nil || podstate.Ended(pod) {
			continue
		}
		if newest == nil || newest.CreationTimestamp.Before(&pod.CreationTimestamp) ||
			newest.CreationTimestamp.Equal(&pod.CreationTimestamp) && newest.Name < pod.Name {
			newest = pod
		}
	}
	return newest
}

// runs reports whether the relay's program can be asked.
func (r *relay) runs() bool {
	if r.pod == nil || r.pod.Status.PodIP == "" {
		return false
	}
	c := podstate.Container(r.pod, v1alpha1.RelayContainer)
	return c != nil && c.State.Running != nil
}

// HasConflict reports whether the name of a relay's Deployment is taken.
func (r *Relays) HasConflict() bool {
	return slices.ContainsFunc(r.all, func(relay relay) bool { return relay.foreign })
}

// Relayed returns, by source, how many messages each relay has passed on since it started.
func (r *Relays) Relayed() map[string]int64 {
	counts := map[string]int64{}
	for i := range r.all {
		if report := r.all[i].answer.report; report != nil {
			counts[r.all[i].source] = report.Relayed
		}
	}
	return counts
}
