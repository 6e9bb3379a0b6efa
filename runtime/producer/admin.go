package producer

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"

	"github.com/workpull/operator/internal/loopback"
	"github.com/workpull/operator/runtime/podenv"
)

// The admin port serves the routes that read or change many jobs, and all others. It listens on
// loopback, so in Kubernetes the right to forward a port protects it
// (docs/decisions/022-admin-port.md).

// hasAdminPort reports whether the admin routes have a port of their own.
func (s *Settings) hasAdminPort() bool {
	return !slices.Contains([]int{0, s.RemotingPort, s.GossipPort, s.PeersPort, s.LinkPort, s.IntakePort, s.HealthPort, s.ControlPort}, s.AdminPort)
}

// adminElsewhere returns an open intake's answer to admin routes, or nil if it serves them.
func (p *process) adminElsewhere() *reply {
	const problem = "the intake does not list jobs, return bodies or change jobs by selection"
	switch s := p.settings; {
	case s.hasAdminPort() && s.PodName != "":
		return refusal(http.StatusForbidden, problem, fmt.Sprintf(
			"the admin port: run kubectl workpull jobs -n %s %s, or run kubectl port-forward -n %[1]s pod/%[3]s %d and send the request to localhost:%[4]d",
			s.PodNamespace, s.Producer, s.PodName, s.AdminPort))
	case s.hasAdminPort():
		return refusal(http.StatusForbidden, problem, fmt.Sprintf("the admin port: localhost:%d on the producer's machine", s.AdminPort))
	case s.AdminPort != 0 && s.AdminPort == s.IntakePort && loopback.Is(s.ListenIP):
		return nil
	case s.AdminPort != 0:
		p.logger.Warn("the admin port is off, because another setting uses its port; jobs cannot be listed", "port", s.AdminPort, "setting", podenv.AdminPort)
	}
	return refusal(http.StatusForbidden, problem, "the admin port, which is off: set "+podenv.AdminPort+" to a free port")
}

// startAdmin serves the admin port until closeAdmin is called. Its requests are not in the intake's metrics.
func (p *process) startAdmin() {
	routes := p.intake.handler(openAccess{})
	p.admin = p.newServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refused := checkLocal(r); refused != nil {
			refused.write(w)
			return
		}
		routes.ServeHTTP(w, r)
	}))
	ctx, cancel := context.WithCancel(context.Background())
	if p.closeAdmin = cancel; !p.settings.hasAdminPort() {
		return
	}
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(p.settings.AdminPort))
	p.serving.Go(func() {
		keepServing(ctx, address, p.logger, "cannot serve the admin port; retrying. Jobs are still dispatched, but cannot be listed", func(listener net.Listener) error {
			defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
			return p.admin.Serve(newLobby(listener, nil, &p.intake.connections.idle))
		})
	})
}

// checkLocal refuses a request that a web site has made.
func checkLocal(r *http.Request) *reply {
	if problem, wanted := loopback.Check(r); problem != "" {
		return refusal(http.StatusForbidden, problem, wanted)
	}
	return nil
}
