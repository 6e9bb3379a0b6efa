package producer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/optional"
)

// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete

// watchPolicies returns the source that has a Producer reconciled when one of its NetworkPolicies changes.
func (r *Reconciler) watchPolicies(mgr ctrl.Manager) (source.Source, error) {
	ours, err := labels.Parse(v1alpha1.LabelProducer)
	if err != nil {
		return nil, fmt.Errorf("select the operator's NetworkPolicies: %w", err)
	}
	options := cache.Options{DefaultLabelSelector: ours}
	if r.policies, err = optional.NewWatch(context.Background(), mgr, &networkingv1.NetworkPolicy{}, r.WatchNamespaces, options); err != nil {
		return nil, err
	}
	owner := handler.EnqueueRequestForOwner(mgr.GetScheme(), mgr.GetRESTMapper(), &v1alpha1.Producer{}, handler.OnlyControllerOwner())
	return r.policies.Source(owner), nil
}

// observePolicies reads the Producer's NetworkPolicies.
func (r *Reconciler) observePolicies(ctx context.Context, s *state) error {
	from := r.Live
	if r.policies != nil {
		from = cmp.Or(r.policies.Cache(), r.Live)
	}
	producers, workers := children.NetworkPolicyNames(s.producer.Name)
	unwanted := []string{producers, workers, children.RelayAccountName(s.producer.Name), children.HandlersPolicyName(s.producer.Name)}
	network, err := r.podNetwork(ctx, s)
	if err != nil {
		return err
	}
	for i, child := range children.NetworkPoliciesOn(network, s.producer, s.pods, r.OperatorNamespace) {
		o, err := r.answers.Observe(ctx, from, r.Live, s.producer, child)
		if apierrors.IsForbidden(err) {
			s.forbidden = fmt.Errorf("the NetworkPolicies are not applied; "+
				"let the operator get, list, watch, create, patch and delete networkpolicies: %w", err)
			return nil
		}
		if err != nil {
			return err
		}
		s.children = slices.Insert(s.children, i, o) // applied before the workload
		unwanted = slices.DeleteFunc(unwanted, func(name string) bool { return name == child.Name })
	}
	return observeUnwantedPolicies(ctx, from, s, unwanted...)
}

// podNetwork returns the network of the producer's pods. While they are being replaced, it returns that of the workers
// and relays, whose probes must still be admitted.
func (r *Reconciler) podNetwork(ctx context.Context, s *state) (children.PodNetwork, error) {
	if network := children.NetworkOf(s.pods); network != children.UnknownNetwork {
		return network, nil
	}
	var pods corev1.PodList
	ours := client.MatchingLabels{v1alpha1.LabelProducer: s.producer.Name}
	if err := r.Client.List(ctx, &pods, client.InNamespace(s.producer.Namespace), ours, client.UnsafeDisableDeepCopy); err != nil {
		return children.UnknownNetwork, fmt.Errorf("list the Producer's workers and relays: %w", err)
	}
	return children.NetworkOf(pods.Items), nil
}

// observeUnwantedPolicies finds the policies that the Producer once asked for. A policy without an owner stays: users
// may have written it, with the same name and labels.
func observeUnwantedPolicies(ctx context.Context, from client.Reader, s *state, names ...string) error {
	for _, name := range names {
		policy := &networkingv1.NetworkPolicy{}
		switch err := from.Get(ctx, client.ObjectKey{Namespace: s.producer.Namespace, Name: name}, policy); {
		case apierrors.IsForbidden(err):
			return nil
		case apierrors.IsNotFound(err):
		case err != nil:
			return fmt.Errorf("get NetworkPolicy %s: %w", name, err)
		case metav1.IsControlledBy(policy, s.producer) && policy.DeletionTimestamp == nil:
			s.unwanted = append(s.unwanted, policy)
		}
	}
	return nil
}
