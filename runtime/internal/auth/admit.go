package auth

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"slices"
)

// proxyHeaders show that the peer passes on the request of another client, as an Ingress does.
var proxyHeaders = []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Real-Ip"}

// peer is the other end of a request's connection.
type peer struct {
	address netip.Addr
	// problem says why it cannot be a client in the namespace, or is "". kind is the kind of that problem.
	problem string
	kind    kind
}

// Admit returns nil if a request comes from a caller with a role. It may wait for a few seconds if the address is unknown.
func (g *Guard) Admit(r *http.Request, role Role) *Refusal {
	all := g.callers.Get()
	if allows(all.anyone, role) {
		return nil
	}
	from := g.peerOf(r)
	addressCounts := allows(all.ownNamespace, role)
	if addressCounts && from.problem == "" && g.Neighbors.has(from.address) {
		return nil
	}
	// An application may send credentials before the Producer lists it.
	_, hasCredentials := r.Header["Authorization"]
	var refused *Refusal
	if len(all.ownNamespace) == 0 && len(all.anyone) == 0 || hasCredentials && len(all.byAccount)+len(all.byKey) > 0 {
		var caller Caller
		if caller, refused = g.Authenticate(r.Context(), r.Header); refused == nil {
			if refused = caller.Require(role); refused == nil {
				return nil
			}
		}
	}
	cause := byCredentials
	switch {
	case addressCounts:
		stranger, itsCause := g.checkNeighbor(r.Context(), from)
		if stranger == nil {
			return nil
		}
		if refused == nil {
			refused, cause = stranger, itsCause
		}
	case refused == nil:
		refused = Caller{"a client without credentials", slices.Concat(all.anyone, all.ownNamespace)}.lacks(role)
	}
	g.refusals.note(cause, from.address, refused, g.Clock.Now())
	return refused
}

// NoteTLS counts a client that began a TLS handshake at an intake without HTTPS.
func (g *Guard) NoteTLS(from net.Addr) {
	g.refusals.note(byTLS, addressOf(from.String()), &Refusal{
		Problem: "the client speaks TLS, and the intake serves plain HTTP",
		Wanted: "a URL with http://, or spec.intake.tls; if a service mesh demands its own TLS, list the clients with tokens in " +
			"spec.intake.auth.callers, which leaves the intake in the mesh",
	}, g.Clock.Now())
}

// Trouble describes refusals that last, or returns "". podsUnknown is set if callers are admitted by their addresses, and
// the pods have been unreadable for a while.
func (g *Guard) Trouble() (lasting string, podsUnknown bool) {
	podsUnknown = g.Neighbors != nil && len(g.callers.Get().ownNamespace) > 0 && g.Neighbors.unreadable()
	return g.refusals.lasting(g.Clock.Now()), podsUnknown
}

// addressOf returns the address in host:port. For another text it returns the zero address, which no pod has.
func addressOf(hostPort string) netip.Addr {
	address, _ := netip.ParseAddrPort(hostPort)
	return address.Addr().Unmap()
}

// peerOf recognizes the proxies that a request itself shows. Istio's sidecar connects from loopback. Linkerd's connects to the
// pod's address without choosing a source, and so from that address.
func (g *Guard) peerOf(r *http.Request) peer {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	switch address := addressOf(r.RemoteAddr); {
	case g.Neighbors == nil:
		return peer{address, "a producer outside Kubernetes knows no pods", byAddress}
	case address.IsLoopback():
		return peer{address, "the request comes from loopback, as through port forwarding or a service mesh", bySidecar}
	case local.AddrPort().Addr().Unmap() == address:
		return peer{address, "the request comes from the producer's own pod, as through a service mesh", bySidecar}
	case slices.ContainsFunc(proxyHeaders, func(name string) bool { return r.Header[name] != nil }):
		return peer{address, "the request comes through a proxy", byProxy}
	default:
		return peer{address: address}
	}
}

// checkNeighbor returns nil if a peer is a client in the namespace.
func (g *Guard) checkNeighbor(ctx context.Context, from peer) (*Refusal, kind) {
	if from.problem == "" {
		switch g.Neighbors.await(ctx, from.address) {
		case isNeighbor:
			return nil, 0
		case isUncertain:
			return &Refusal{http.StatusServiceUnavailable, "the producer does not know this client, and cannot read the pods of its namespace",
				"a retry when the producer reaches the API server"}, byAddress
		case isProxy:
			from.problem, from.kind = "the request comes from a pod that may pass on the connections of others, such as a waypoint or a gateway", byProxy
		case isStranger:
			from.problem, from.kind = "the client's address is not that of a pod of the namespace "+g.Namespace, byAddress
		}
	}
	wanted := fmt.Sprintf("a direct request from a pod of the namespace %s without hostNetwork, and not one from %s, "+
		"or the token or API key of a caller in spec.intake.auth.callers of Producer %s", g.Namespace, from.address, g.Producer)
	switch from.kind {
	case bySidecar:
		wanted += "; with mutual TLS and without spec.intake.auth, kubectl workpull restart takes the intake out of Istio's and Linkerd's sidecars"
	case byAddress:
		wanted += "; if the network rewrites addresses at Services, use a token, or send to the address of the producer's pod"
	}
	return &Refusal{http.StatusForbidden, from.problem, wanted + "; from your own machine, use kubectl workpull, or forward the admin port"}, from.kind
}
