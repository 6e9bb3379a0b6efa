package site

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/sleep"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
)

// PodState is what a site knows of a worker without its producer.
type PodState string

// The states of a pod.
const (
	PodStarting PodState = "starting"
	PodReady    PodState = "ready"
	PodNotReady PodState = "not ready"
	PodFailing  PodState = "failing"
	PodStopping PodState = "stopping"
)

// Pod is the pod of a worker, or its process in local mode.
type Pod struct {
	Name, UID, Producer string
	State               PodState
	// Since is when it entered its state, as far as the pod shows that.
	Since time.Time
	// Cause says why it does not work, if that is known.
	Cause string
	// Place is its node or its process.
	Place    string
	Restarts int
}

// WatchPods keeps a watch open, because a list of a thousand pods has many megabytes.
func (c *cluster) WatchPods(ctx context.Context) func(context.Context) ([]Pod, error) {
	var failure atomic.Pointer[error] // of the last request
	failure.Store(new(error))
	informer := cache.NewSharedInformer(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			options.LabelSelector = v1alpha1.LabelPool
			list, err := c.core.Pods(c.namespace).List(ctx, options)
			if err != nil { // only a watch shows that all is well
				failure.Store(&err)
			}
			return list, err
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			options.LabelSelector = v1alpha1.LabelPool
			events, err := c.streams.Pods(c.namespace).Watch(ctx, options)
			failure.Store(&err)
			return events, err
		},
	}, &corev1.Pod{}, 0)
	go informer.RunWithContext(ctx)

	return func(ctx context.Context) ([]Pod, error) {
		for {
			if err := *failure.Load(); err != nil {
				return nil, err
			}
			if informer.HasSynced() {
				break
			}
			if err := sleep.For(ctx, 50*time.Millisecond); err != nil {
				return nil, err
			}
		}
		var all []Pod
		for _, object := range informer.GetStore().List() {
			all = append(all, podOf(object.(*corev1.Pod)))
		}
		return all, nil
	}
}

func podOf(pod *corev1.Pod) Pod {
	p := Pod{Name: pod.Name, UID: string(pod.UID), Producer: pod.Labels[v1alpha1.LabelProducer], Since: pod.CreationTimestamp.Time, Place: pod.Spec.NodeName}
	started := p.Since
	if ready := podstate.Condition(pod, corev1.PodReady); ready != nil {
		p.Since = ready.LastTransitionTime.Time
	}
	if main := podstate.Container(pod, v1alpha1.WorkerContainer); main != nil {
		if p.Restarts = int(main.RestartCount); main.State.Running != nil {
			started = main.State.Running.StartedAt.Time
		}
	}
	switch obstacle := podstate.ObstacleOf(pod, v1alpha1.WorkerContainer); {
	case podstate.NodeLost(pod):
		p.State, p.Cause = PodFailing, fmt.Sprintf("node %s does not report", p.Place)
	case pod.DeletionTimestamp != nil:
		p.State, p.Since = PodStopping, pod.DeletionTimestamp.Time
		if grace := pod.DeletionGracePeriodSeconds; grace != nil {
			p.Since = p.Since.Add(-time.Duration(*grace) * time.Second)
		}
	case podstate.Ended(pod):
		p.State, p.Cause = PodFailing, pod.Status.Message
	case obstacle != nil:
		p.State, p.Cause = PodFailing, strings.ReplaceAll(obstacle.Message, " POD", " "+pod.Name)
	case podstate.Ready(pod):
		p.State = PodReady
	case podstate.Unschedulable(pod):
		p.State, p.Cause = PodStarting, podstate.Condition(pod, corev1.PodScheduled).Message
	case p.Since.Sub(started) > time.Second && pod.Status.Phase == corev1.PodRunning: // Ready has changed since the start
		p.State = PodNotReady
	default:
		p.State = PodStarting
	}
	return p
}
