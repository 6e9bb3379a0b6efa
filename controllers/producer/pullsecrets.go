package producer

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/children"
)

// pullSecrets returns the pull secrets for a ServiceAccount of a Producer. There are
// none where somebody else has written the account's list. A list has one owner: ours
// would take a user's Secrets away, and OpenShift, which adds one to every account,
// would write it again without end.
func (r *Reconciler) pullSecrets(ctx context.Context, namespace, account string) ([]string, error) {
	if len(r.ImagePullSecrets) == 0 {
		return nil, nil
	}
	var live corev1.ServiceAccount
	key := client.ObjectKey{Namespace: namespace, Name: account}
	if err := r.Client.Get(ctx, key, &live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get ServiceAccount %s: %w", key.Name, err)
	}
	ours, err := corev1ac.ExtractServiceAccount(&live, children.FieldOwner)
	if err != nil {
		return nil, fmt.Errorf("extract the managed fields of ServiceAccount %s: %w", key.Name, err)
	}
	if len(live.ImagePullSecrets) > 0 && len(ours.ImagePullSecrets) == 0 {
		return nil, nil
	}
	return r.ImagePullSecrets, nil
}
