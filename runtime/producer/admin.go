package producer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/loopback"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
)

// The admin port serves the routes that read or change many jobs, and all others. It listens on
// loopback, so in Kubernetes the right to forward a port protects it
// (docs/decisions/022-admin-port.md).

const (
	// sidecarHeadStart is how long ready sidecars have to open their ports. One without a probe is ready as soon as it runs.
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

// openIntake returns the access to an intake without credentials. It serves the admin routes only if its port is the admin port.
func (p *process) openIntake() openAccess {
	s := p.settings
	switch {
	case s.AdminPort == 0 || s.hasAdminPort():
	case s.AdminPort == s.IntakePort && loopback.Is(s.ListenIP):
		return openAccess{}
	default:
		p.logger.Warn("the admin port is off, because another setting uses its port; jobs cannot be listed", "port", s.AdminPort, "setting", podenv.AdminPort)
	}
	return openAccess{func() *reply { return p.adminElsewhere(s) }}
}

// adminElsewhere returns an open intake's answer to admin routes.
func (p *process) adminElsewhere(s *Settings) *reply {
	const problem = "the intake does not list jobs, return bodies or change jobs by selection"
	switch {
	case p.adminTaken.Load():
		return refusal(http.StatusForbidden, problem, fmt.Sprintf("the admin port, which is off because port %d was in use: %s", s.AdminPort, listSidecarPort))
	case s.hasAdminPort() && s.PodName != "":
		return refusal(http.StatusForbidden, problem, fmt.Sprintf(
			"the admin port: run kubectl workpull jobs -n %s %s, or run kubectl port-forward -n %[1]s pod/%[3]s %d and send the request to localhost:%[4]d",
			s.PodNamespace, s.Producer, s.PodName, s.AdminPort))
	case s.hasAdminPort():
		return refusal(http.StatusForbidden, problem, fmt.Sprintf("the admin port: localhost:%d on the producer's machine", s.AdminPort))
	}
	return refusal(http.StatusForbidden, problem, "the admin port, which is off: set "+podenv.AdminPort+" to a free port")
}

// startAdmin serves the admin port until closeAdmin is called. Its requests are not in the intake's metrics.
// A sidecar may need the default port, so that one opens only in run, which can read the pod.
func (p *process) startAdmin() {
	routes := p.intake.handler(openAccess{})
	p.admin = p.newServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refused := checkLocal(r); refused != nil {
			refused.write(w)
			return
		}
		routes.ServeHTTP(w, r)
	}))
	p.closeAdmin = func() {}
	switch {
	case !p.settings.hasAdminPort():
	case p.settings.AdminPort == podenv.DefaultAdminPort:
		p.adminWaits.Store(true)
	default:
		p.openAdmin(nil)
	}
}

// openAdmin listens on the admin port. If pods is not nil, the sidecars of this pod may take the port first.
func (p *process) openAdmin(pods *node.Pods) {
	ctx, cancel := context.WithCancel(context.Background())
	p.closeAdmin = cancel
	pod, address := p.settings.PodName, net.JoinHostPort("127.0.0.1", strconv.Itoa(p.settings.AdminPort))
	serve := func(listener net.Listener) error {
		defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
		return p.admin.Serve(newLobby(listener, nil, &p.intake.connections.idle))
	}
	p.serving.Go(func() {
		if pods == nil || !p.awaitSidecars(ctx, pods, pod) {
			p.adminWaits.Store(false)
			keepServing(ctx, address, p.logger, "cannot serve the admin port; retrying. Jobs are still dispatched, but cannot be listed", serve)
			return
		}
		// A second attempt could take the port from a sidecar that restarts.
		listener, err := net.Listen("tcp", address)
		p.adminTaken.Store(err != nil)
		p.adminWaits.Store(false)
		if err == nil {
			err = serve(listener)
		}
		if ctx.Err() == nil {
			p.logger.Warn("the admin port is off, so jobs cannot be listed; "+listSidecarPort, "address", address, "error", err)
		}
	})
}

// awaitSidecars gives the pod's sidecars time to open their ports. It returns false at once if there are none.
// A pod that cannot be read counts as one whose sidecars are ready.
func (p *process) awaitSidecars(ctx context.Context, pods *node.Pods, pod string) bool {
	isNew := func(s corev1.ContainerStatus) bool {
		return s.State.Running == nil || p.clock.Since(s.State.Running.StartedAt.Time) < sidecarTimeout
	}
	begun := p.clock.Now()
	for lastUnready := begun; p.clock.Since(lastUnready) < sidecarHeadStart && p.clock.Since(begun) < sidecarTimeout; {
		sidecars, err := pods.Sidecars(ctx, pod)
		if err == nil && !slices.ContainsFunc(sidecars, isNew) { // as when only the producer's container has restarted
			return len(sidecars) > 0
		}
		select {
		case <-ctx.Done():
			return true
		case <-p.clock.After(sidecarPoll):
		}
		if slices.ContainsFunc(sidecars, func(s corev1.ContainerStatus) bool { return !s.Ready }) {
			lastUnready = p.clock.Now()
		}
	}
	return true
}

// adminReady keeps the pod unready until the admin port is settled, because scripts forward it as soon as the pod is ready.
func (p *process) adminReady() error {
	if p.adminWaits.Load() {
		return errors.New(starting + "; it waits up to a minute for its sidecars before it opens the admin port")
	}
	return nil
}

// checkLocal refuses a request that a web site has made.
func checkLocal(r *http.Request) *reply {
	if problem, wanted := loopback.Check(r); problem != "" {
		return refusal(http.StatusForbidden, problem, wanted)
	}
	return nil
}
