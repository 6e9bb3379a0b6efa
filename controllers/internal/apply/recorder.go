package apply

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	eventsclient "k8s.io/client-go/kubernetes/typed/events/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// NewRecorder returns a recorder that works until the manager stops. Unlike the manager's own, it logs no error for
// an event whose namespace is being deleted.
func NewRecorder(mgr manager.Manager, source string) (events.EventRecorder, error) {
	c, err := eventsclient.NewForConfigAndClient(mgr.GetConfig(), mgr.GetHTTPClient())
	if err != nil {
		return nil, fmt.Errorf("create the client for events: %w", err)
	}
	broadcaster := events.NewBroadcaster(sink{&events.EventSinkImpl{Interface: c}})
	logger := mgr.GetLogger().WithName("events")
	// The broadcaster starts here: a reconciler may record an event before the manager has started all runnables.
	ctx, cancel := context.WithCancel(log.IntoContext(context.Background(), logger))
	stop := func() {
		broadcaster.Shutdown()
		cancel()
	}
	if err = broadcaster.StartRecordingToSinkWithContext(ctx); err == nil {
		_, err = broadcaster.StartLogging(logger.V(1))
	}
	if err == nil {
		err = mgr.Add(manager.RunnableFunc(func(running context.Context) error {
			<-running.Done()
			stop()
			return nil
		}))
	}
	if err != nil {
		stop()
		return nil, fmt.Errorf("start recording events: %w", err)
	}
	return broadcaster.NewRecorder(mgr.GetScheme(), source), nil
}

// sink drops the events of a namespace that is being deleted or is gone.
type sink struct{ events.EventSink }

func (s sink) Create(ctx context.Context, event *eventsv1.Event) (*eventsv1.Event, error) {
	created, err := s.EventSink.Create(ctx, event)
	if apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) || apierrors.IsNotFound(err) {
		return event, nil
	}
	return created, err
}
