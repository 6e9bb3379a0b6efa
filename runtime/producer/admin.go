package producer

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/workpull/operator/runtime/podenv"
)

// The admin port serves the routes that read or change many jobs, and all others. It listens on
// loopback, so in Kubernetes the right to forward a port protects it
// (docs/decisions/022-admin-port.md).

// hasAdminPort reports whether the admin routes have a port of their own.
func (s *Settings) hasAdminPort() bool {
	return !slices.Contains([]int{0, s.RemotingPort, s.GossipPort, s.PeersPort, s.LinkPort, s.IntakePort, s.HealthPort, s.ControlPort}, s.AdminPort)
}

// adminElsewhere returns the intake's answer to admin routes, or nil if it serves them.
func (p *process) adminElsewhere() *reply {
	const problem = "the intake does not list jobs, return bodies or change jobs by selection"
	switch s := p.settings; {
	case s.hasAdminPort() && s.PodName != "":
		return refusal(http.StatusForbidden, problem, fmt.Sprintf("the admin port: run kubectl port-forward -n %s pod/%s %d, and send the request to localhost:%[3]d", s.PodNamespace, s.PodName, s.AdminPort))
	case s.hasAdminPort():
		return refusal(http.StatusForbidden, problem, fmt.Sprintf("the admin port: localhost:%d on the producer's machine", s.AdminPort))
	case s.AdminPort != 0 && s.AdminPort == s.IntakePort && isLoopback(s.ListenIP):
		return nil
	case s.AdminPort != 0:
		p.logger.Warn("the admin port is off, because another setting uses its port; jobs cannot be listed", "port", s.AdminPort, "setting", podenv.AdminPort)
	}
	return refusal(http.StatusForbidden, problem, "the admin port, which is off: set "+podenv.AdminPort+" to a free port")
}

// startAdmin serves the admin port until closeAdmin is called. Its requests are not in the intake's metrics.
func (p *process) startAdmin() {
	routes := p.intake.handler(nil)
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
			return p.admin.Serve(newLobby(listener, &p.intake.connections.idle))
		})
	})
}

// checkLocal refuses a request that a web site has made. Any site can send requests to loopback, and
// can read the answers if it points its own name there.
func checkLocal(r *http.Request) *reply {
	const wanted = "a request from a program, or from a page of this address"
	switch origin, site := r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site"); {
	case !isLoopback((&url.URL{Host: r.Host}).Hostname()):
		return refusal(http.StatusForbidden, fmt.Sprintf("the Host header is %.64q", r.Host), "localhost or a loopback address")
	case origin != "" && origin != "http://"+r.Host:
		return refusal(http.StatusForbidden, fmt.Sprintf("the request comes from the web site %.64q", origin), wanted)
	case site != "" && site != "same-origin" && site != "none":
		return refusal(http.StatusForbidden, "the request comes from another web site", wanted)
	}
	return nil
}

func isLoopback(host string) bool {
	address, err := netip.ParseAddr(host)
	return err == nil && address.IsLoopback() || strings.EqualFold(host, "localhost")
}
