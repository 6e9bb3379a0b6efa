// Package sources keeps a relay for each source of a Producer, and finds the state of each source
// (docs/decisions/039-sources.md). The Producer's reconciler makes the writes.
package sources

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/relaystatus"
)

// A relay's Deployment is deleted when its source is removed.
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=delete

// Observer reads the relays of a Producer.
type Observer struct {
	// Cached reads from the manager's cache, and Live from the API server.
	Cached, Live client.Reader
	// Answers is shared with the reconciler that applies the children.
	Answers *apply.Answers
	// Image is the relay's image. Its name is "" if the operator was given none.
	Image children.StockImage
	// PullSecrets are those of the relays' ServiceAccount.
	PullSecrets []string
	Memory      *Memory
}

// Relays is what was observed of one Producer's relays. The zero value has none.
type Relays struct {
	// Children are the ServiceAccount and the Deployments that the sources need, in the order in which they are applied.
	Children []apply.Observed
	// Unwanted are the Deployments of removed sources.
	Unwanted []client.Object

	all []relay
}

// relay is what is known of one source.
type relay struct {
	source     string
	name       string             // of the Deployment
	account    string             // the operator's ServiceAccount, or "" if the template names one
	withheld   string             // why the Deployment is not applied, or ""
	deployment *appsv1.Deployment // nil if there is none
	pod        *corev1.Pod        // the newest one with the present spec; nil if there is none
	setup      string             // why the kubelet cannot set up that pod, or ""
	again      time.Time          // when to read the pod's Events again for such a cause, or zero
	answer     answer
}

// Observe reads the relays of a valid Producer, and starts polling those that run.
func (o *Observer) Observe(ctx context.Context, p *v1alpha1.Producer, now time.Time) (Relays, error) {
	var deployments appsv1.DeploymentList
	if err := o.list(ctx, p, &deployments); err != nil {
		return Relays{}, err
	}
	relays := Relays{Unwanted: unwanted(p, deployments.Items)}
	if len(p.Spec.SourceList()) == 0 {
		o.Memory.Forget(client.ObjectKeyFromObject(p))
		return relays, nil
	}
	var pods corev1.PodList
	if err := o.list(ctx, p, &pods); err != nil {
		return relays, err
	}
	for i := range p.Spec.SourceList() {
		if err := o.observeSource(ctx, p, &p.Spec.SourceList()[i], deployments.Items, pods.Items, &relays); err != nil {
			return relays, err
		}
	}
	o.Memory.recall(ctx, o.Live, client.ObjectKeyFromObject(p), relays.all, now)
	return relays, nil
}

func (o *Observer) list(ctx context.Context, p *v1alpha1.Producer, into client.ObjectList) error {
	if err := o.Cached.List(ctx, into, client.InNamespace(p.Namespace), client.MatchingLabels(children.RelaySelector(p.Name))); err != nil {
		return fmt.Errorf("list the relays: %w", err)
	}
	return nil
}

// unwanted returns the Deployments of removed sources. It goes by name and owner too, because users may run a relay of their
// own with the same labels.
func unwanted(p *v1alpha1.Producer, deployments []appsv1.Deployment) (all []client.Object) {
	for i := range deployments {
		d := &deployments[i]
		source := d.Labels[v1alpha1.LabelSource]
		wanted := slices.ContainsFunc(p.Spec.SourceList(), func(s v1alpha1.Source) bool { return s.Name == source })
		if !wanted && d.Name == children.RelayName(p.Name, source) && apply.Owns(p, d) && d.DeletionTimestamp == nil {
			all = append(all, d)
		}
	}
	return all
}

// observeSource adds a source and its children to the relays.
func (o *Observer) observeSource(
	ctx context.Context, p *v1alpha1.Producer, source *v1alpha1.Source, deployments []appsv1.Deployment, pods []corev1.Pod, relays *Relays,
) error {
	relays.all = append(relays.all, relay{source: source.Name, name: children.RelayName(p.Name, source.Name)})
	r := &relays.all[len(relays.all)-1]
	if source.Template == nil || source.Template.Spec.ServiceAccountName == "" {
		account, err := o.observeChild(ctx, p, children.RelayAccount(p, o.PullSecrets...), relays)
		if r.account = account.Name; account.Foreign {
			r.withheld = fmt.Sprintf("ServiceAccount %s exists and is not owned by this Producer: "+
				"to use it, set template.spec.serviceAccountName: %[1]s in the source; otherwise delete it", account.Name)
		}
		if err != nil || account.Foreign {
			return err
		}
	}
	own := podsOf(pods, source.Name)
	rendered := ""
	// A relay that cannot start is rendered again, so that it is enough to correct the operator's settings.
	if i := slices.IndexFunc(deployments, func(d appsv1.Deployment) bool { return d.Name == r.name }); i >= 0 && !slices.ContainsFunc(own, cannotStart) {
		rendered = deployments[i].Annotations[children.RenderedAnnotation]
	}
	child, revision, err := children.RelayDeployment(p, source, o.Image, rendered)
	if errors.Is(err, children.ErrNoRelayImage) {
		r.withheld = err.Error()
		return nil
	}
	if err != nil {
		return err
	}
	observed, err := o.observeChild(ctx, p, child, relays)
	if observed.Foreign {
		r.withheld = fmt.Sprintf("Deployment %s exists and is not owned by this Producer: delete it, or rename the source", r.name)
		return nil
	}
	r.deployment, _ = observed.Live.(*appsv1.Deployment)
	r.pod = newest(own, revision)
	return err
}

// observeChild adds a child to the relays, unless they have it already.
func (o *Observer) observeChild(ctx context.Context, p *v1alpha1.Producer, child children.Child, relays *Relays) (apply.Observed, error) {
	if i := slices.IndexFunc(relays.Children, func(known apply.Observed) bool { return known.Name == child.Name }); i >= 0 {
		return relays.Children[i], nil
	}
	observed, err := o.Answers.Observe(ctx, o.Cached, o.Live, p, child)
	relays.Children = append(relays.Children, observed)
	return observed, err
}

// podsOf returns the pods of a source that are not leaving.
func podsOf(pods []corev1.Pod, source string) (own []*corev1.Pod) {
	for i := range pods {
		if pod := &pods[i]; pod.Labels[v1alpha1.LabelSource] == source && pod.DeletionTimestamp == nil && !podstate.Ended(pod) {
			own = append(own, pod)
		}
	}
	return own
}

func cannotStart(pod *corev1.Pod) bool {
	obstacle := podstate.ObstacleOf(pod, v1alpha1.RelayContainer)
	return obstacle != nil && obstacle.Blocks
}

// newest returns the youngest pod of a revision, or nil. During kubectl rollout restart, two pods have the same revision.
func newest(pods []*corev1.Pod, revision string) (last *corev1.Pod) {
	for _, pod := range pods {
		if pod.Labels[v1alpha1.LabelRevision] != revision {
			continue
		}
		if last == nil || last.CreationTimestamp.Before(&pod.CreationTimestamp) ||
			last.CreationTimestamp.Equal(&pod.CreationTimestamp) && last.Name < pod.Name {
			last = pod
		}
	}
	return last
}

// runs reports whether the relay's container is running and has an address to poll.
func (r *relay) runs() bool {
	if r.pod == nil || r.pod.Status.PodIP == "" {
		return false
	}
	c := podstate.Container(r.pod, v1alpha1.RelayContainer)
	return c != nil && c.State.Running != nil
}

// HasConflict reports whether an object that the Producer does not own has the name of one of the children.
func (r *Relays) HasConflict() bool {
	return slices.ContainsFunc(r.Children, func(o apply.Observed) bool { return o.Foreign })
}

// Again returns the times at which a state may change although no object does. Some may be zero or past.
func (r *Relays) Again() (times []time.Time) {
	for i := range r.all {
		times = append(times, r.all[i].again, steadyAt(r.all[i].pod))
	}
	return times
}

// Reports returns the latest report of each relay by its source, or nil for a relay without one.
func (r *Relays) Reports() map[string]*relaystatus.Report {
	reports := map[string]*relaystatus.Report{}
	for i := range r.all {
		reports[r.all[i].source] = r.all[i].answer.report
	}
	return reports
}
