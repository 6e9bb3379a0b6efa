package node

import (
	"context"
	"maps"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/node"
)

// podPage bounds the pods in one answer of the API server.
const podPage = 500

// watchTime is when the API server is asked to end a watch. A server that does not is taken to be out of reach.
const watchTime = 45 * time.Second

// podWatcher gets all selected pods, and then their changes. That repeats after a watch has failed.
type podWatcher struct {
	begin, listed func() // before and after all pods
	see           func(pod *corev1.Pod, gone bool)
	lost          func() // after a failure; may be nil
}

// Annotations tells the annotations of a pod, at first and after each change of the
// pod, until ctx ends.
func (p *Pods) Annotations(ctx context.Context, name string, tell func(map[string]string)) {
	selector := metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", name).String()}
	p.follow(ctx, name, selector, podWatcher{
		begin: func() {}, listed: func() {},
		see: func(pod *corev1.Pod, _ bool) { tell(pod.Annotations) },
	})
}

// AddressBook gets the addresses of pods.
type AddressBook interface {
	// Begin and Listed are called before and after a list of all pods, and Lost when their watch has failed.
	Begin()
	Listed()
	Lost()
	// See gets the addresses of a live pod, which has none until its kubelet reports them. A proxy is a pod that passes
	// on the connections of others.
	See(uid string, addresses []netip.Addr, proxy bool)
	// Forget is called for a pod that is not live.
	Forget(uid string)
}

// Addresses follows the addresses of all pods of the namespace for a Producer, until ctx ends. A pod is live while it has a
// node and has not finished. One with hostNetwork never is, because it shares its address with its node.
func (p *Pods) Addresses(ctx context.Context, producer string, book AddressBook) {
	set, _ := labels.ConvertSelectorToLabelsMap(podenv.ProducerSelector(producer)) // a Producer's name is a valid value
	own := set.AsSelector()
	p.follow(ctx, "all of the namespace", metav1.ListOptions{FieldSelector: "status.phase!=Failed,status.phase!=Succeeded"}, podWatcher{
		begin: book.Begin, listed: book.Listed, lost: book.Lost,
		see: func(pod *corev1.Pod, gone bool) {
			if gone || pod.Spec.NodeName == "" || pod.Spec.HostNetwork {
				book.Forget(string(pod.UID))
				return
			}
			var addresses []netip.Addr
			for _, ip := range pod.Status.PodIPs {
				if address, err := netip.ParseAddr(ip.IP); err == nil {
					addresses = append(addresses, address)
				}
			}
			book.See(string(pod.UID), addresses, isProxy(pod, own))
		},
	})
}

// WorkerPod is a running pod of a pool.
type WorkerPod struct {
	Name, Host string
	// Started reports whether its worker runs and has passed its startup probe.
	Started bool
	// Slots is how many of its slots should register. It is 0 if that is unknown.
	Slots int
}

// slotsOf returns WorkerPod.Slots. The idle slots of a pod that is being deleted may have stopped.
func slotsOf(pod *corev1.Pod) (slots int) {
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		for _, e := range c.Env {
			if c.Name == podenv.WorkerContainer && e.Name == podenv.Concurrency && pod.DeletionTimestamp == nil {
				slots, _ = strconv.Atoi(e.Value)
			}
		}
	}
	return slots
}

// Workers follows the running pods of a producer's pools until ctx ends. It returns when the API
// server has listed them, or with the error of ctx. The function returns the pods by their UIDs.
func (p *Pods) Workers(ctx context.Context, producer string) (func() map[string]WorkerPod, error) {
	var (
		mu            sync.Mutex
		current, next map[string]WorkerPod // the same map, except during a list
		known         = make(chan struct{})
	)
	selector := metav1.ListOptions{LabelSelector: podenv.WorkerSelector(producer), FieldSelector: "status.phase=Running"}
	go p.follow(ctx, "the workers", selector, podWatcher{
		begin: func() { next = map[string]WorkerPod{} },
		see: func(pod *corev1.Pod, gone bool) {
			status := narrow[node.PodStatus](&pod.Status)
			mu.Lock()
			defer mu.Unlock()
			delete(next, string(pod.UID))
			if host := status.Address(); host != "" && !gone {
				next[string(pod.UID)] = WorkerPod{Name: pod.Name, Host: host, Started: status.WorkerStarted(), Slots: slotsOf(pod)}
			}
		},
		listed: func() {
			mu.Lock()
			defer mu.Unlock()
			if current == nil {
				close(known)
			}
			current = next
		},
	})
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-known:
	}
	return func() map[string]WorkerPod {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(current)
	}, nil
}

// follow lists and watches pods until ctx ends. The pause grows until a watch has lasted.
//
// It does not use client-go's reflector. That retries a refused connection without reporting it, and waits for a silent
// server without a time limit. It also holds all pods of a list in memory, where this holds one page.
func (p *Pods) follow(ctx context.Context, what string, selector metav1.ListOptions, w podWatcher) {
	for pause := podPause; ; pause = min(2*pause, podPauseMax) {
		begun := time.Now()
		err := p.listAndWatch(ctx, selector, w)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			if p.failed(what, err); w.lost != nil {
				w.lost()
			}
		} else if time.Since(begun) > podPauseMax {
			pause = podPause
		}
		if sleep.For(ctx, pause) != nil {
			return
		}
	}
}

// listAndWatch returns when a watch fails or ends early, as client-go's does without an error when it cannot connect. One
// that the API server ends on time is resumed, because a list of a large namespace is costly. The watch
// begins at the version of the list. That of a pod is its last change, which the server soon refuses as too old.
func (p *Pods) listAndWatch(ctx context.Context, selector metav1.ListOptions, w podWatcher) error {
	w.begin()
	for page := selector; ; {
		page.Limit = podPage
		asking, cancel := context.WithTimeout(ctx, podTimeout)
		list, err := p.pods.List(asking, page)
		cancel()
		if err != nil {
			return err
		}
		for i := range list.Items {
			w.see(&list.Items[i], false)
		}
		if page.Continue = list.Continue; page.Continue == "" {
			selector.ResourceVersion = list.ResourceVersion
			break
		}
	}
	w.listed()
	selector.AllowWatchBookmarks, selector.TimeoutSeconds = true, new(int64(watchTime/time.Second))
	for {
		begun := time.Now()
		if err := p.watch(ctx, &selector, w); err != nil || ctx.Err() != nil || time.Since(begun) < watchTime {
			return err
		}
	}
}

// watch passes on the changes after the selector's version, which it advances.
func (p *Pods) watch(ctx context.Context, selector *metav1.ListOptions, w podWatcher) error {
	ctx, cancel := context.WithTimeout(ctx, watchTime+podTimeout)
	defer cancel()
	changes, err := p.pods.Watch(ctx, *selector)
	if err != nil {
		return err
	}
	defer changes.Stop()
	for change := range changes.ResultChan() {
		pod, ok := change.Object.(*corev1.Pod)
		if !ok {
			return apierrors.FromObject(change.Object)
		}
		if selector.ResourceVersion = pod.ResourceVersion; change.Type != watch.Bookmark {
			w.see(pod, change.Type == watch.Deleted)
		}
	}
	return ctx.Err()
}
