package sim

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// objects are those of one namespace, by kind and name. They are replaced, and never changed.
type objects map[string]map[string]client.Object

func kindOf(o runtime.Object) string {
	switch o.(type) {
	case *unstructured.Unstructured, *metav1.PartialObjectMetadata:
		return o.GetObjectKind().GroupVersionKind().Kind
	}
	return reflect.TypeOf(o).Elem().Name()
}

func (all objects) set(o client.Object, exists bool) {
	kind := kindOf(o)
	if all[kind] == nil {
		all[kind] = map[string]client.Object{}
	}
	if all[kind][o.GetName()] = o; !exists {
		delete(all[kind], o.GetName())
	}
}

func (all objects) sorted(kind string) (out []client.Object) {
	for _, name := range slices.Sorted(maps.Keys(all[kind])) {
		out = append(out, all[kind][name])
	}
	return out
}

// store is the API server's storage and the operator's cache.
type store struct {
	live, cached objects
	version      int
	lag          time.Duration // of the cache
	shown        time.Time     // when the cache shows the last write
}

// stamp is the time as the API server stores it.
func stamp() metav1.Time { return metav1.NewTime(time.Now().Truncate(time.Second)) }

// write stores or removes an object. The cache shows writes in their order.
func (w *world) write(o client.Object, exists bool) {
	w.version++
	o.SetResourceVersion(strconv.Itoa(w.version))
	if o.GetUID() == "" {
		o.SetUID(types.UID(fmt.Sprintf("uid-%06d", w.version)))
		o.SetCreationTimestamp(stamp())
	}
	w.live.set(o, exists)
	if kind := kindOf(o); kind == v1alpha1.WorkerPoolKind || kind == v1alpha1.ProducerKind || kind == v1alpha1.WorkerBudgetKind {
		o = w.untyped(o)
	}
	wait := max(w.lag, time.Until(w.shown))
	w.shown = time.Now().Add(wait)
	w.after(wait, func() {
		w.cached.set(o, exists)
		w.operator.notice(o, exists)
	})
}

func (w *world) untyped(o client.Object) *unstructured.Unstructured {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	w.must(err)
	out := &unstructured.Unstructured{Object: fields}
	out.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kindOf(o)))
	return out
}

// api is the operator's client. A call that the model lacks panics.
type api struct {
	client.Client
	w     *world
	reads objects
}

func notFound(o client.Object) error {
	return apierrors.NewNotFound(schema.GroupResource{Resource: kindOf(o)}, o.GetName())
}

func conflict(o client.Object) error {
	return apierrors.NewConflict(schema.GroupResource{Resource: kindOf(o)}, o.GetName(), errors.New("the object has been modified"))
}

func (a api) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	o := a.reads[kindOf(into)][key.Name]
	if o == nil {
		return notFound(into)
	}
	if partial, ok := into.(*metav1.PartialObjectMetadata); ok {
		partial.UID, partial.Generation = o.GetUID(), o.GetGeneration()
		return nil
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(o.DeepCopyObject()).Elem())
	return nil
}

func (a api) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	selected := (&client.ListOptions{}).ApplyOptions(options)
	matches := func(o client.Object) bool {
		if selected.FieldSelector != nil { // the only index is that of pods by Producer
			key, _ := selected.FieldSelector.RequiresExactMatch("producer")
			return o.GetLabels()[v1alpha1.LabelProducer] == strings.TrimSuffix(key, "/own")
		}
		return selected.LabelSelector == nil || selected.LabelSelector.Matches(labels.Set(o.GetLabels()))
	}
	switch list := into.(type) {
	case *corev1.PodList:
		for _, o := range a.reads.sorted("Pod") {
			if matches(o) {
				list.Items = append(list.Items, *o.(*corev1.Pod))
			}
		}
	case *appsv1.ControllerRevisionList:
		for _, o := range a.reads.sorted("ControllerRevision") {
			if matches(o) {
				list.Items = append(list.Items, *o.(*appsv1.ControllerRevision))
			}
		}
	case *unstructured.UnstructuredList:
		for _, o := range a.reads.sorted(strings.TrimSuffix(list.GetKind(), "List")) {
			list.Items = append(list.Items, *a.w.untyped(o))
		}
	case *eventsv1.EventList:
		uid, _ := selected.FieldSelector.RequiresExactMatch("regarding.uid")
		if p := a.w.pod(types.UID(uid)); p != nil && p.complaint != "" {
			list.Items = []eventsv1.Event{{Type: corev1.EventTypeWarning, Note: p.complaint, EventTime: metav1.NowMicro()}}
		}
	default:
		panic(fmt.Sprintf("the model has no %T", into))
	}
	return nil
}

func (a api) Create(_ context.Context, o client.Object, _ ...client.CreateOption) error {
	if a.w.live[kindOf(o)][o.GetName()] != nil {
		return apierrors.NewAlreadyExists(schema.GroupResource{Resource: kindOf(o)}, o.GetName())
	}
	if pod, ok := o.(*corev1.Pod); ok {
		return a.w.createPod(pod)
	}
	a.w.write(o, true)
	return nil
}

func (a api) Delete(_ context.Context, o client.Object, options ...client.DeleteOption) error {
	live := a.w.live[kindOf(o)][o.GetName()]
	if live == nil {
		return notFound(o)
	}
	asked := (&client.DeleteOptions{}).ApplyOptions(options)
	required := asked.Preconditions
	if *required.UID != live.GetUID() || required.ResourceVersion != nil && *required.ResourceVersion != live.GetResourceVersion() {
		return conflict(o)
	}
	if p := a.w.pod(o.GetUID()); p != nil {
		p.grace = time.Duration(*cmp.Or(asked.GracePeriodSeconds, p.Spec.TerminationGracePeriodSeconds)) * time.Second
		a.w.checkDelete(p)
		a.w.deletePod(p)
	} else {
		a.w.write(live.DeepCopyObject().(client.Object), false)
	}
	return nil
}

// Patch renumbers a revision, or annotates a worker or the producer's workload.
func (a api) Patch(_ context.Context, o client.Object, _ client.Patch, _ ...client.PatchOption) error {
	switch patched := o.(type) {
	case *appsv1.ControllerRevision:
		a.w.write(patched, true)
	case *corev1.Pod:
		a.w.marks++
		p := a.w.pod(o.GetUID())
		if p == nil || p.ResourceVersion != o.GetResourceVersion() {
			return conflict(o)
		}
		a.w.update(p, func(stored *corev1.Pod) { stored.Annotations = patched.Annotations })
	default:
		owns := func(pr *producer) bool { return children.ProducerName(pr.name) == o.GetName() }
		a.w.after(50*time.Millisecond, a.w.producerWith(owns).syncWorkload)
	}
	return nil
}

func (a api) Status() client.SubResourceWriter            { return subresource{w: a.w} }
func (a api) SubResource(string) client.SubResourceClient { return subresource{w: a.w} }

type subresource struct {
	client.SubResourceClient
	w *world
}

// Apply writes the status of a pool or of a budget.
func (s subresource) Apply(_ context.Context, configuration runtime.ApplyConfiguration, _ ...client.SubResourceApplyOption) error {
	applied := &unstructured.Unstructured{Object: configuration.(runtime.Unstructured).UnstructuredContent()}
	before := s.w.live[applied.GetKind()][applied.GetName()]
	if before == nil || before.GetUID() != applied.GetUID() {
		return notFound(applied)
	}
	after := before.DeepCopyObject().(client.Object)
	status := reflect.ValueOf(after).Elem().FieldByName("Status").Addr().Interface()
	s.w.must(runtime.DefaultUnstructuredConverter.FromUnstructured(applied.Object["status"].(map[string]any), status))
	s.w.write(after, true)
	applied.SetResourceVersion(after.GetResourceVersion())
	if pool, ok := after.(*v1alpha1.WorkerPool); ok {
		s.w.checkStatus(before.(*v1alpha1.WorkerPool), pool)
	}
	return nil
}

// Patch writes the scale of a pool.
func (s subresource) Patch(_ context.Context, o client.Object, patch client.Patch, _ ...client.SubResourcePatchOption) error {
	data, err := patch.Data(o)
	s.w.must(err)
	var scale v1alpha1.WorkerPool
	s.w.must(json.Unmarshal(data, &scale))
	if pool := s.w.pool(o.GetName()); pool == nil || scale.ResourceVersion != pool.ResourceVersion {
		return conflict(o)
	}
	s.w.change(o.GetName(), func(spec *v1alpha1.WorkerPoolSpec) { spec.Replicas = scale.Spec.Replicas })
	return nil
}
