// Package readiness asks pods that run and are not ready for the cause. Workpull's programs give it in the answer to
// a readiness probe, and the kubelet keeps only the status code. It also asks such a worker whether it runs a job.
//
// This package is the operator's own, and is not meant for other programs.
package readiness

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
)

// A pod is first asked when it has not been ready for minInterval. Most pods are ready by then. It is asked again after
// a quarter of the time for which it has not been ready, within these bounds.
const minInterval, maxInterval = 5 * time.Second, 30 * time.Second

const askTimeout = 3 * time.Second

var _ source.Source = (*Asker)(nil)

// Asker asks one pod of each owner, in the background. As a source, it has the owner reconciled when the answer
// changes. The zero value is ready for use, and asks nothing until it is started.
type Asker struct {
	mu      sync.Mutex
	begin   func(owner types.NamespacedName, q *question, p program) // nil before Start
	byOwner map[types.NamespacedName]*question
}

// question is what is known of one pod since it stopped being ready.
type question struct {
	pod     types.UID
	since   time.Time
	again   time.Time
	pending bool
	cause   string
}

// Answer says why a pod is not ready. The zero value says nothing.
type Answer struct {
	// Again is when to call Why again; zero for never.
	Again time.Time

	pod   *corev1.Pod
	cause string
}

// String names the source in the log.
func (a *Asker) String() string { return "readiness" }

// Start implements source.Source.
func (a *Asker) Start(ctx context.Context, owners workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.byOwner = map[types.NamespacedName]*question{}
	a.begin = func(owner types.NamespacedName, q *question, p program) {
		go func() {
			ctx, cancel := context.WithTimeout(ctx, askTimeout)
			defer cancel()
			if a.finish(q, p.ask(ctx)) {
				owners.Add(reconcile.Request{NamespacedName: owner})
			}
		}()
	}
	return nil
}

// finish stores an answer, and reports whether it differs from the last one.
func (a *Asker) finish(q *question, cause string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	changed := q.cause != cause
	q.cause, q.pending = cause, false
	return changed
}

// Why returns the last answer of the pod that has not been ready for longest, and asks it again if that is due. The
// time before notBefore does not count. Why does not block.
func (a *Asker) Why(owner types.NamespacedName, pods []*corev1.Pod, notBefore, now time.Time) Answer {
	p, since := longestUnready(pods, notBefore)
	a.mu.Lock()
	defer a.mu.Unlock()
	if p.pod == nil || a.begin == nil {
		delete(a.byOwner, owner)
		return Answer{}
	}
	q := a.byOwner[owner]
	if q == nil || q.pod != p.pod.UID || !q.since.Equal(since) {
		q = &question{pod: p.pod.UID, since: since, again: since.Add(minInterval)}
		a.byOwner[owner] = q
	}
	if !now.Before(q.again) {
		q.again = now.Add(min(max(now.Sub(since)/4, minInterval), maxInterval))
		if !q.pending {
			q.pending = true
			a.begin(owner, q, p)
		}
	}
	return Answer{Again: q.again, pod: p.pod, cause: q.cause}
}

// Forget drops what is known of an owner that is gone.
func (a *Asker) Forget(owner types.NamespacedName) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.byOwner, owner)
}

// Of returns why a pod is not ready, or "" if the answer is about another pod or says nothing.
func (a Answer) Of(pod *corev1.Pod) string {
	if a.pod == nil || a.pod.UID != pod.UID {
		return ""
	}
	return a.cause
}

// Message returns a sentence that names the pod and the cause, or "".
func (a Answer) Message() string {
	if a.cause == "" {
		return ""
	}
	return fmt.Sprintf("pod %s is running but not ready: %s", a.pod.Name, a.cause)
}
