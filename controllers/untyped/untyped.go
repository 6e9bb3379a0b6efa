// Package untyped reads the objects of this API one by one. A typed cache decodes a
// list as a whole: one object with a value that Go cannot read would keep the operator
// from all others. So the cache holds these kinds without a type, and each object is
// decoded by itself.
//
// This package is the operator's own, and is not meant for other programs.
package untyped

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// Object returns an empty object of a kind of this API, as the cache holds it.
func Object(kind string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	return object
}

// List returns an empty list of a kind of this API, as the cache holds it.
func List(kind string) *unstructured.UnstructuredList {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
	return list
}

// Get reads an object of a kind into its type. Fields that cannot be read are absent
// there, and returned with what they have to be.
func Get(ctx context.Context, from client.Reader, key client.ObjectKey, kind string, into client.Object) (unreadable field.ErrorList, err error) {
	object := Object(kind)
	if err := from.Get(ctx, key, object); err != nil {
		return nil, fmt.Errorf("get %s: %w", kind, err)
	}
	return Decode(object.Object, into)
}

// Decode reads an object into its type. It removes the fields that cannot be read from the object, and returns them.
func Decode(object map[string]any, into client.Object) (field.ErrorList, error) {
	unreadable := clean(object, into)
	data, err := json.Marshal(object)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", into.GetName(), err)
	}
	if err := utiljson.Unmarshal(data, into); err != nil {
		return nil, fmt.Errorf("decode %T: %w", into, err)
	}
	return unreadable, nil
}
