package elastic

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// ExplainCrash tells a Producer why a process in a worker's pod ended at a time, and returns the ids of the jobs that it ran.
// It waits for at most a second.
func (r *Reconciler) ExplainCrash(ctx context.Context, producer types.NamespacedName, pod types.UID, at time.Time, cause string) ([]string, error) {
	client, err := r.answering(producer)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return client.ExplainCrash(ctx, string(pod), at, cause)
}

// answering returns the client of a Producer's active pod, if that pod has answered lately.
func (r *Reconciler) answering(producer types.NamespacedName) (Control, error) {
	r.mu.Lock()
	l := r.links[producer]
	r.mu.Unlock()
	if l == nil {
		return nil, errNoActivePod
	}
	n := l.knowledge()
	if n.client == nil {
		return nil, errNoActivePod
	}
	if n.stale(time.Now()) {
		return nil, errNoAnswer
	}
	return n.client, nil
}
