package main

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// uninstall removes what deploy made. Namespaces take their objects along.
func (m *machine) uninstall(ctx context.Context) error {
	c, err := m.connect(ctx)
	if err != nil {
		return err
	}
	objects, err := m.manifests()
	if err != nil {
		return err
	}
	if err := c.remove(ctx, objects[0]); err != nil { // the example's namespace
		return err
	}
	if err := c.checkUnused(ctx); err != nil {
		return err
	}
	for _, o := range objects[1:] {
		if o.GetNamespace() == "" {
			if err := c.remove(ctx, o); err != nil {
				return err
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
		c.out.say("%s stays: it is not the demo's", title(o))
		return nil
	}
	c.out.say("remove %s", title(o))
	if err := c.objects.Delete(ctx, o); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("remove %s: %w", title(o), err)
	}
	return poll(ctx, "the removal of "+title(o), func(ctx context.Context) (string, error) {
		exists, _, err := c.lookUp(ctx, o)
		if exists {
			return "it still exists", nil
		}
		return "", err
	})
}

// checkUnused refuses a cluster that has Producers, WorkerPools or WorkerBudgets. They need the operator, and would be
// deleted with their CRDs.
func (c *cluster) checkUnused(ctx context.Context) error {
	for _, kind := range []string{v1alpha1.ProducerKind, v1alpha1.WorkerPoolKind, v1alpha1.WorkerBudgetKind} {
		list := new(unstructured.UnstructuredList)
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
		if err := c.objects.List(ctx, list, client.Limit(1)); err != nil && !unknownKind(err) {
			return fmt.Errorf("look for a %s: %w", kind, err)
		}
		if len(list.Items) > 0 {
			used := &list.Items[0]
			return fmt.Errorf("the operator and the CRDs stay, because namespace %s has %s: delete it and try again", used.GetNamespace(), title(used))
		}
	}
	return nil
}
