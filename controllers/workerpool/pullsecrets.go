package workerpool

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// onlyItsSecrets is an annotation of a ServiceAccount. With the value true, the API
// server refuses pods that name a Secret which the account does not.
const onlyItsSecrets = "kubernetes.io/enforce-mountable-secrets"

// pullSecrets returns the pull secrets of a new pod. A pod keeps those of its template, and gets
// the operator's too if it has a handler. A pod that names none gets its ServiceAccount's and the
// operator's. The API server adds the account's only to an empty list, so ours has to contain them.
func (r *Reconciler) pullSecrets(ctx context.Context, pod *corev1.Pod) ([]corev1.LocalObjectReference, error) {
	if len(r.ImagePullSecrets) == 0 || len(pod.Spec.ImagePullSecrets) > 0 && !hasInstaller(pod) {
		return pod.Spec.ImagePullSecrets, nil
	}
	var account corev1.ServiceAccount
	key := client.ObjectKey{
		Namespace: pod.Namespace,
		Name:      cmp.Or(pod.Spec.ServiceAccountName, pod.Spec.DeprecatedServiceAccount, "default"),
	}
	// The cache has only accounts that the operator made. Without an account, the API
	// server refuses the pod and says why.
	if err := r.Live.Get(ctx, key, &account); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get ServiceAccount %s: %w", key.Name, err)
	}
	if own := pod.Spec.ImagePullSecrets; len(own) > 0 {
		account.ImagePullSecrets = own // they take the place of the account's
	}
	if all := withAccount(&account, r.ImagePullSecrets); all != nil {
		return all, nil
	}
	return pod.Spec.ImagePullSecrets, nil
}

// withAccount returns the pull secrets of an account and those of the names that it may
// have besides. It is nil when the account has all.
func withAccount(account *corev1.ServiceAccount, names []string) []corev1.LocalObjectReference {
	if only, err := strconv.ParseBool(account.Annotations[onlyItsSecrets]); err == nil && only {
		return nil
	}
	all := slices.Clone(account.ImagePullSecrets)
	for _, name := range names {
		if secret := (corev1.LocalObjectReference{Name: name}); !slices.Contains(all, secret) {
			all = append(all, secret)
		}
	}
	if len(all) == len(account.ImagePullSecrets) {
		return nil
	}
	return all
}
