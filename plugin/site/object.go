package site

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/untyped"
)

// ErrNoCluster is the error of a command that needs pods, for another site.
var ErrNoCluster = errors.New("this command needs a cluster, so it works neither with --url nor in local mode, whose terminal shows the workers and their logs")

// Object is a Producer or a WorkerPool in a cluster, as it was read last. One of the two is nil.
type Object struct {
	Name     string
	Producer *v1alpha1.Producer
	Pool     *v1alpha1.WorkerPool

	cluster *cluster
}

// OpenObject reads a WorkerPool, or else a Producer.
func OpenObject(ctx context.Context, s Site, name string, pool bool) (*Object, error) {
	c, ok := s.(*cluster)
	if !ok {
		return nil, ErrNoCluster
	}
	o, missing := &Object{Name: name, cluster: c}, &NotFoundError{Site: c, Kind: v1alpha1.ProducerKind, Name: name}
	if pool {
		o.Pool, missing.Kind = new(v1alpha1.WorkerPool), v1alpha1.WorkerPoolKind
	}
	if name != "" && len(rest.IsValidPathSegmentName(name)) == 0 {
		if err := o.read(ctx); !apierrors.IsNotFound(err) {
			return o, err
		}
	}
	list, err := o.resource().List(ctx, metav1.ListOptions{})
	if apierrors.IsNotFound(err) {
		return nil, c.listFailed(err)
	}
	for i := 0; err == nil && i < len(list.Items); i++ {
		missing.Known = append(missing.Known, list.Items[i].GetName())
	}
	return nil, missing
}

// String returns the object as an argument of the plug-in.
func (o *Object) String() string {
	if o.Pool != nil {
		return "pool/" + o.Name
	}
	return "producer/" + o.Name
}

func (o *Object) resource() dynamic.ResourceInterface {
	if o.Pool != nil {
		return o.cluster.pools
	}
	return o.cluster.producers
}

func (o *Object) read(ctx context.Context) error {
	object, err := o.resource().Get(ctx, o.Name, metav1.GetOptions{})
	if err != nil {
		return o.cluster.failed(err)
	}
	if o.cluster.listed.Store(true); o.Pool != nil {
		o.Pool = new(v1alpha1.WorkerPool)
		_, err = untyped.Decode(object.Object, o.Pool)
	} else {
		o.Producer = new(v1alpha1.Producer)
		_, err = untyped.Decode(object.Object, o.Producer)
	}
	return err
}

// selector selects the workers of a pool, or a Producer's own pods and its relays.
func (o *Object) selector() string {
	if o.Pool != nil {
		return labels.Set{v1alpha1.LabelComponent: v1alpha1.ComponentWorker, v1alpha1.LabelPool: o.Name}.String()
	}
	return fmt.Sprintf("%s in (%s,%s),%s=%s", v1alpha1.LabelComponent, v1alpha1.ComponentProducer, v1alpha1.ComponentRelay, v1alpha1.LabelProducer, o.Name)
}

func (o *Object) pods(ctx context.Context, selector string) ([]corev1.Pod, error) {
	list, err := o.cluster.core.Pods(o.cluster.namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		return nil, o.cluster.failed(err)
	}
	return list.Items, nil
}

// Restart changes an annotation of the template, so that the operator replaces the pods.
func (o *Object) Restart(ctx context.Context, now time.Time) error {
	patch := fmt.Appendf(nil, `{"spec":{"template":{"metadata":{"annotations":{%q:%q}}}}}`, v1alpha1.AnnotationRestartedAt, now.UTC().Format(time.RFC3339Nano))
	if err := patchUnowned(ctx, o.resource(), o.Name, patch); err != nil {
		return o.cluster.failed(err)
	}
	return nil
}

// Seen reads the object again, and reports whether the operator has seen its spec.
func (o *Object) Seen(ctx context.Context) bool {
	switch {
	case o.read(ctx) != nil:
		return false
	case o.Pool != nil:
		return o.Pool.Status.ObservedGeneration >= o.Pool.Generation
	}
	return o.Producer.Status.ObservedGeneration >= o.Producer.Generation
}
