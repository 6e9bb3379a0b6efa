package producer

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/loopback"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

const (
	// sidecarHeadStart is how long ready sidecars get to open their ports. A sidecar without a probe is ready as soon
	// as it runs, which may be before it listens.
	sidecarHeadStart = 5 * time.Second
	// sidecarTimeout bounds the wait for sidecars, because one may itself wait for the producer.
	sidecarTimeout = time.Minute
	sidecarPoll    = time.Second

	listSidecarPort = "if a sidecar listens on that port, list it in spec.template.spec.containers[].ports or initContainers[].ports, which moves the admin port"
)

// hasAdminPort reports whether the admin routes have a port of their own.
func (s *Settings) hasAdminPort() bool {
	return !slices.Contains([]int{0, s.RemotingPort, s.GossipPort, s.PeersPort, s.LinkPort, s.IntakePort, s.HealthPort, s.ControlPort}, s.AdminPort)
}

// adminPort serves all routes, including the admin routes, which read or change many jobs. It listens only on loopback,
// so in Kubernetes a client needs the right to forward a port (docs/decisions/022-admin-port.md). It lets the pod's
// sidecars take the default port first.
type adminPort struct {
	settings *Settings
	logger   *slog.Logger

	port             *httpserver.Port
	cancel           context.CancelFunc // closes the listener; nil without one
	serving          sync.WaitGroup
	awaitingSidecars atomic.Bool // sidecars may still take the port
	takenBySidecar   atomic.Bool // a sidecar has taken the port
}

// intakeAccess returns the access policy of an intake that checks no credentials. Such an intake serves the admin
// routes only if it listens on loopback and its port is the admin port.
func (a *adminPort) intakeAccess() intake.Access {
	switch s := a.settings; {
	case s.AdminPort == 0 || s.hasAdminPort():
	case s.AdminPort == s.IntakePort && loopback.Is(s.ListenIP):
		return intake.Open()
	default:
		a.logger.Warn("the admin port is off, because another setting uses its port; jobs cannot be listed", "port", s.AdminPort, "setting", podenv.AdminPort)
	}
	return intake.OpenWithoutAdmin(a.directions)
}

// directions tells a client of the intake how to reach the admin routes.
func (a *adminPort) directions() string {
	s := a.settings
	switch {
	case a.takenBySidecar.Load():
		return fmt.Sprintf("the admin port, which is off because port %d was in use: %s", s.AdminPort, listSidecarPort)
	case s.hasAdminPort() && s.PodName != "":
		return fmt.Sprintf(
			"the admin port: run kubectl workpull jobs -n %s %s, or run kubectl port-forward -n %[1]s pod/%[3]s %d and send the request to localhost:%[4]d",
			s.PodNamespace, s.Producer, s.PodName, s.AdminPort)
	case s.hasAdminPort():
		return fmt.Sprintf("the admin port: localhost:%d on the producer's machine", s.AdminPort)
	}
	return "the admin port, which is off: set " + podenv.AdminPort + " to a free port"
}

// start serves the admin port until stop is called. A sidecar may need the default port, so start leaves that port to
// openAfterSidecars.
func (a *adminPort) start(port *httpserver.Port) {
	a.port = port
	switch {
	case !a.settings.hasAdminPort():
	case a.settings.AdminPort == podenv.DefaultAdminPort:
		a.awaitingSidecars.Store(true)
	default:
		a.open(nil, nil)
	}
}

// openAfterSidecars opens the port in the background, if start has not.
func (a *adminPort) openAfterSidecars(pods *node.Pods, c clock.Clock) {
	if a.awaitingSidecars.Load() {
		a.open(pods, c)
	}
}

// stop returns when the port accepts no more connections.
func (a *adminPort) stop() {
	if a.cancel != nil {
		a.cancel()
	}
	a.serving.Wait()
}

// open listens on the admin port. If pods is not nil, the sidecars of this pod may take the port first.
func (a *adminPort) open(pods *node.Pods, c clock.Clock) {
	ctx, cancel := context.WithCancel(context.Background())
	a.cancel = cancel
	pod, address := a.settings.PodName, net.JoinHostPort("127.0.0.1", strconv.Itoa(a.settings.AdminPort))
	serve := func(listener net.Listener) error {
		defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
		return a.port.Serve(listener)
	}
	a.serving.Go(func() {
		if pods == nil || !awaitSidecars(ctx, pods, pod, c) {
			a.awaitingSidecars.Store(false)
			keepServing(ctx, address, a.logger, "cannot serve the admin port; retrying. Jobs are still dispatched, but cannot be listed", serve)
			return
		}
		// The producer tries only once, because a later try could take the port from a sidecar that restarts.
		listener, err := net.Listen("tcp", address)
		a.takenBySidecar.Store(err != nil)
		a.awaitingSidecars.Store(false)
		if err == nil {
			err = serve(listener)
		}
		if ctx.Err() == nil {
			a.logger.Warn("the admin port is off, so jobs cannot be listed; "+listSidecarPort, "address", address, "error", err)
		}
	})
}

// awaitSidecars gives the pod's sidecars time to open their ports. It returns false at once if the pod has no sidecars.
// If the pod cannot be read, its sidecars count as ready.
func awaitSidecars(ctx context.Context, pods *node.Pods, pod string, c clock.Clock) bool {
	isNew := func(s corev1.ContainerStatus) bool {
		return s.State.Running == nil || c.Since(s.State.Running.StartedAt.Time) < sidecarTimeout
	}
	begun := c.Now()
	for lastUnready := begun; c.Since(lastUnready) < sidecarHeadStart && c.Since(begun) < sidecarTimeout; {
		sidecars, err := pods.Sidecars(ctx, pod)
		if err == nil && !slices.ContainsFunc(sidecars, isNew) {
			// All sidecars have run for a while, as when only the producer's container has restarted.
			return len(sidecars) > 0
		}
		select {
		case <-ctx.Done():
			return true
		case <-c.After(sidecarPoll):
		}
		if slices.ContainsFunc(sidecars, func(s corev1.ContainerStatus) bool { return !s.Ready }) {
			lastUnready = c.Now()
		}
	}
	return true
}

// ready returns an error while the admin port waits for sidecars. The pod must stay unready until then, because scripts
// forward the port as soon as the pod is ready.
func (a *adminPort) ready() error {
	if a.awaitingSidecars.Load() {
		return fmt.Errorf("%w; it waits up to a minute for its sidecars before it opens the admin port", jobs.ErrStarting)
	}
	return nil
}
