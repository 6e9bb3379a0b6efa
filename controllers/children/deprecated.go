package children

import (
	"maps"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// UpToDate reports whether the operator owns exactly the wanted fields of the live object, with the wanted values.
//
// Deprecated: Use [Child.Fields]. An object that an admission policy changes is never up to date.
func (c Child) UpToDate(live client.Object) (bool, error) {
	want, got, err := c.Fields(live)
	return err == nil && reflect.DeepEqual(want, got), err
}

// ClaimIsOf reports whether the claim template of a live StatefulSet has the size, labels and annotations that the
// Producer asks for.
//
// Deprecated: Use [Outgrown], which accepts what an admission policy has changed.
func ClaimIsOf(live *appsv1.StatefulSet, p *v1alpha1.Producer) bool {
	claim := Claim(p)
	if claim == nil || len(live.Spec.VolumeClaimTemplates) != 1 {
		return false
	}
	has := live.Spec.VolumeClaimTemplates[0]
	return has.Spec.Resources.Requests.Storage().Cmp(claim.Spec.Resources.Requests.Storage) == 0 &&
		maps.Equal(has.Labels, overlay(claim.Metadata.Labels, ProducerLabels(p.Name))) &&
		maps.Equal(has.Annotations, claim.Metadata.Annotations)
}
