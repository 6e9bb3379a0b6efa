// Package children renders the objects that the operator makes, one builder
// for each. Objects that the operator keeps as they should be are apply
// configurations; worker pods, which it only creates and deletes, are plain
// pods.
//
// This package is the operator's own, and is not meant for other programs.
package children

import (
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// FieldOwner is the name under which the operator owns fields.
const FieldOwner = "workpull-operator"

// Child is one object that the operator keeps as it should be.
type Child struct {
	// Kind and Name identify the object within its owner's namespace.
	Kind, Name string
	// Config is the object as it should be: the fields that the operator owns.
	Config runtime.ApplyConfiguration

	namespace string
	empty     func() client.Object
	extract   func(live client.Object) (any, error)
}

// Empty returns an object of the child's type to read it into.
func (c Child) Empty() client.Object { return c.empty() }

// Patch returns the server-side apply of the child, and the object to patch, which takes
// up the answer.
func (c Child) Patch() (client.Object, client.Patch, error) {
	return c.PatchIf(metav1.Preconditions{})
}

// PatchIf is Patch with a UID or a resource version in the metadata. The API server refuses the patch for an
// existing object that has another one.
func (c Child) PatchIf(required metav1.Preconditions) (client.Object, client.Patch, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(c.Config)
	if err != nil {
		return nil, nil, fmt.Errorf("convert %s %s: %w", c.Kind, c.Name, err)
	}
	config := unstructured.Unstructured{Object: fields}
	config.SetUID(ptr.Deref(required.UID, ""))
	config.SetResourceVersion(ptr.Deref(required.ResourceVersion, ""))
	data, err := json.Marshal(config.Object)
	if err != nil {
		return nil, nil, fmt.Errorf("marshal %s %s: %w", c.Kind, c.Name, err)
	}
	object := c.empty()
	object.SetNamespace(c.namespace)
	object.SetName(c.Name)
	return object, client.RawPatch(types.ApplyPatchType, data), nil
}

// Fields returns what the operator wants of the object, and the fields that it owns in
// the live one, as JSON values. When they are equal there is nothing to apply. Fields of
// other owners do not count.
func (c Child) Fields(live client.Object) (want, got map[string]any, err error) {
	owned, err := c.extract(live)
	if err != nil {
		return nil, nil, fmt.Errorf("extract the managed fields of %s %s: %w", c.Kind, c.Name, err)
	}
	if got, err = asValue(owned); err != nil {
		return nil, nil, err
	}
	want, err = asValue(c.Config)
	return want, got, err
}

// configuration is the apply configuration of an object in a namespace.
type configuration interface {
	runtime.ApplyConfiguration
	GetNamespace() *string
}

func newChild[T client.Object, C configuration](
	kind, name string, config C, empty func() T, extract func(T, string) (C, error),
) Child {
	return Child{
		Kind: kind, Name: name, Config: config, namespace: *config.GetNamespace(),
		empty: func() client.Object { return empty() },
		extract: func(live client.Object) (any, error) {
			typed, ok := live.(T)
			if !ok {
				return nil, fmt.Errorf("live object has unexpected type %T", live)
			}
			return extract(typed, FieldOwner)
		},
	}
}

// asValue gives an apply configuration as plain JSON values.
func asValue(config any) (map[string]any, error) {
	data, err := json.Marshal(config)
	if err != nil {
		return nil, fmt.Errorf("marshal apply configuration: %w", err)
	}
	var value map[string]any
	if err := json.Unmarshal(data, &value); err != nil {
		return nil, fmt.Errorf("unmarshal apply configuration: %w", err)
	}
	return value, nil
}

// ownerReference makes owner the controller of a child. Deletion of the owner
// in the foreground waits for the child.
func ownerReference(owner metav1.Object, kind string) *metav1ac.OwnerReferenceApplyConfiguration {
	return metav1ac.OwnerReference().
		WithAPIVersion(v1alpha1.GroupVersion.String()).
		WithKind(kind).
		WithName(owner.GetName()).
		WithUID(owner.GetUID()).
		WithController(true).
		WithBlockOwnerDeletion(true)
}
