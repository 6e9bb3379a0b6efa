package election

import (
	"context"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
)

// The least pauses before the next watch. A Role of the user's own may forbid it.
const (
	watchPause     = 5 * time.Second
	forbiddenPause = time.Minute
)

// watch sends each version of the Lease until ctx ends. It only saves reads and time: the elector reads the Lease
// whenever nothing arrives.
func (c *Candidate) watch(ctx context.Context, changes chan<- *coordinationv1.Lease) {
	for ctx.Err() == nil {
		pause := watchPause
		events, err := c.Leases.Leases(c.Namespace).Watch(ctx, metav1.SingleObject(metav1.ObjectMeta{Name: c.Name, ResourceVersion: "0"}))
		switch {
		case err == nil:
			forward(ctx, events, changes)
		case apierrors.IsForbidden(err):
			pause = forbiddenPause
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait.Jitter(pause, 1)):
		}
	}
}

// forward returns when the watch or ctx ends.
func forward(ctx context.Context, events watch.Interface, changes chan<- *coordinationv1.Lease) {
	defer events.Stop()
	defer context.AfterFunc(ctx, events.Stop)()
	for event := range events.ResultChan() {
		lease, ok := event.Object.(*coordinationv1.Lease)
		if !ok || event.Type == watch.Deleted {
			continue
		}
		select {
		case changes <- lease:
		case <-ctx.Done():
			return
		}
	}
}
