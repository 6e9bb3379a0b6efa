package site

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/util/retry"
)

// patchUnowned sends a merge patch, and then gives up the plug-in's ownership of fields. A server-side apply with another
// value, such as a Helm 4 upgrade, would otherwise fail with a conflict. An apply that lacks the field keeps it.
func patchUnowned(ctx context.Context, resource dynamic.ResourceInterface, name string, patch []byte) error {
	// Without the strict check, an earlier CRD would drop the field and report success.
	options := metav1.PatchOptions{FieldManager: fieldManager, FieldValidation: metav1.FieldValidationStrict}
	object, err := resource.Patch(ctx, name, types.MergePatchType, patch, options)
	if err != nil {
		return err
	}
	// The test fails as invalid if another write has moved the entry.
	err = retry.OnError(retry.DefaultRetry, apierrors.IsInvalid, func() (err error) {
		if object == nil { // an empty patch reads the object without the permission to get it
			if object, err = resource.Patch(ctx, name, types.MergePatchType, []byte("{}"), options); err != nil {
				return err
			}
		}
		i := slices.IndexFunc(object.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return e.Manager == fieldManager })
		if object = nil; i < 0 {
			return nil
		}
		const remove = `[{"op":"test","path":"/metadata/managedFields/%[1]d/manager","value":%[2]q},{"op":"remove","path":"/metadata/managedFields/%[1]d"}]`
		_, err = resource.Patch(ctx, name, types.JSONPatchType, fmt.Appendf(nil, remove, i, fieldManager), options)
		return err
	})
	if err != nil {
		return fmt.Errorf("the change is stored, but a server-side apply may conflict with it until you repeat the command: %w", err)
	}
	return nil
}

// suspendApplier returns the tool that has applied the present value of spec.suspend from a manifest, or "".
func suspendApplier(pool *unstructured.Unstructured) string {
	for _, e := range pool.GetManagedFields() {
		if e.Operation == metav1.ManagedFieldsOperationApply && e.FieldsV1 != nil && fieldOf(e.FieldsV1.GetRawBytes(), "f:spec", "f:suspend") != nil {
			return e.Manager
		}
	}
	suspended, _, _ := unstructured.NestedBool(pool.Object, "spec", "suspend")
	if fieldOf([]byte(pool.GetAnnotations()[corev1.LastAppliedConfigAnnotation]), "spec", "suspend") == suspended {
		return "kubectl"
	}
	return ""
}

// laneApplier returns the tool whose manifest would undo the pause or the resumption of a lane, or "". A server-side
// apply restores only the names that it has, and a client-side apply restores its whole list.
func laneApplier(producer *unstructured.Unstructured, lane string, pause bool) string {
	for _, e := range producer.GetManagedFields() {
		if e.Operation == metav1.ManagedFieldsOperationApply && e.FieldsV1 != nil && fieldOf(e.FieldsV1.GetRawBytes(), "f:spec", "f:pausedLanes", fmt.Sprintf("v:%q", lane)) != nil {
			return e.Manager
		}
	}
	applied, stated := fieldOf([]byte(producer.GetAnnotations()[corev1.LastAppliedConfigAnnotation]), "spec", "pausedLanes").([]any)
	if stated && slices.Contains(applied, any(lane)) != pause {
		return "kubectl"
	}
	return ""
}

// fieldOf returns a field of a JSON object, or nil.
func fieldOf(data []byte, path ...string) any {
	var object map[string]any
	_ = json.Unmarshal(data, &object) // other data has no fields
	value, _, _ := unstructured.NestedFieldNoCopy(object, path...)
	return value
}
