package elastic

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/runtime/control"
)

// crashExplainer is a Control that takes the causes of crashes.
type crashExplainer interface {
	ExplainCrash(ctx context.Context, podUID string, at time.Time, cause string) ([]string, error)
}

var _ crashExplainer = (*control.Client)(nil)

// ExplainCrash tells a Producer why a process in a worker's pod ended at a time, and returns the ids of the jobs that it ran.
// It waits for at most a second.
func (r *Reconciler) ExplainCrash(ctx context.Context, producer types.NamespacedName, pod types.UID, at time.Time, cause string) ([]string, error) {
	answering, err := r.answering(producer)
	if err != nil {
		return nil, err
	}
	client, able := answering.(crashExplainer)
	if !able {
		return nil, errors.ErrUnsupported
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
	if n.stale(time.Now()) {
		return nil, errNoAnswer
	}
	return n.client, nil
}
