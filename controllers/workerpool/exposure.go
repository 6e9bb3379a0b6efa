package workerpool

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
)

const (
	// exposedAfter is how long a handler's port may be open. A network plug-in needs a moment to protect a new pod.
	exposedAfter = 20 * time.Second
	// probeEvery is the pause between two tries of an open port.
	probeEvery = 2 * time.Second

	exposedMessage = "other pods can connect to the HTTP handler, because the server listens on the pod's address and no NetworkPolicy stops them; " +
		"let it listen on 127.0.0.1, or accept that with spec.worker.handler.http.exposed: true"
)

// exposure finds out whether strangers can reach the HTTP handler of a new template. The operator is such a stranger: the
// NetworkPolicy does not admit it to that port. A template is tried once, because status.template keeps the verdict.
type exposure struct {
	revision string // that of spec.template
	cleared  bool   // its pods may run
	failed   bool   // they may not

	pod                types.UID // whose port was open at the last try
	openSince, triedAt time.Time
}

// doubts reports whether a pod has the template, and that is not cleared.
func (e *exposure) doubts(w worker) bool {
	return !e.cleared && e.revision != "" && w.pod.Labels[v1alpha1.LabelRevision] == e.revision
}

// advance returns the exposure after the next try, if one is due.
func (e exposure) advance(ctx context.Context, s *state, isOpen func(context.Context, *corev1.Pod, int32) bool) exposure {
	if e.revision != s.specRevision {
		last := s.lastTemplate()
		known := last.Revision == s.specRevision
		e = exposure{revision: s.specRevision, failed: known && last.Reason == v1alpha1.ReasonHandlerExposed}
		e.cleared = known && last.State == v1alpha1.TemplateProven || s.pool.Status.CurrentRevision == s.specRevision
	}
	if e.cleared = e.cleared || s.closedPort == 0; e.cleared || e.failed || s.within(e.triedAt, probeEvery) {
		return e
	}
	// Only a ready pod's server is known to listen.
	pods := podsThat(s.workers, func(w worker) bool { return e.doubts(w) && w.class == ready })
	if len(pods) == 0 {
		return e
	}
	pod := pods[max(0, slices.IndexFunc(pods, func(w worker) bool { return w.pod.UID == e.pod }))].pod
	if e.cleared = !isOpen(ctx, pod, s.closedPort); e.cleared {
		return e
	}
	if pod.UID != e.pod {
		e.pod, e.openSince = pod.UID, s.now
	}
	e.triedAt, e.failed = s.now, !s.within(e.openSince, exposedAfter)
	s.lookAgain(probeEvery)
	return e
}
