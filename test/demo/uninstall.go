package main

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// uninstall removes what deploy made. The namespaces go first, and take their objects along.
func (m *machine) uninstall(ctx context.Context) error {
	c, err := m.connect(ctx)
	if err != nil {
		return err
	}
	objects, err := m.manifests()
	if err != nil {
		return err
	}
	for _, o := range objects {
		if o.GetNamespace() == "" {
			if err := c.remove(ctx, o); err != nil {
				return fmt.Errorf("remove %s %s: %w", o.GetKind(), o.GetName(), err)
			}
		}
	}
	return nil
}

// remove deletes an object that the demo made, and waits until it is gone.
func (c *cluster) remove(ctx context.Context, o object) error {
	exists, ours, err := c.lookUp(ctx, o)
	if err != nil || !exists {
		return err
	}
	if !ours {
		c.out.say("%s %s stays: it is not the demo's", o.GetKind(), o.GetName())
		return nil
	}
	if o.GetKind() == crdKind {
		if used, err := c.inUse(ctx, o); err != nil || used {
			return err
		}
	}
	c.out.say("remove %s %s", o.GetKind(), o.GetName())
	if err := c.objects.Delete(ctx, o); client.IgnoreNotFound(err) != nil {
		return err
	}
	return poll(ctx, "its end", func(ctx context.Context) (string, error) {
		exists, _, err := c.lookUp(ctx, o)
		if exists {
			return "it still exists", nil
		}
		return "", err
	})
}

// inUse reports whether a CRD has objects. Deleting it would delete them.
func (c *cluster) inUse(ctx context.Context, crd object) (bool, error) {
	kind, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
	list := new(unstructured.UnstructuredList)
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	if err := c.objects.List(ctx, list, client.Limit(1)); err != nil || len(list.Items) == 0 {
		return false, err
	}
	c.out.say("%s %s stays: namespace %s has a %s", crdKind, crd.GetName(), list.Items[0].GetNamespace(), kind)
	return true, nil
}
