package auth

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
)

// proxyHeaders show that the peer passes on the request of another client, as an Ingress does.
var proxyHeaders = []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Real-Ip"}

// Admit returns nil if a request comes from a caller with a role. It may wait for a few seconds if the address is unknown.
func (g *Guard) Admit(r *http.Request, role Role) *Refusal {
	all := g.callers.Get()
	if allows(all.anyone, role) {
		return nil
	}
	peer, problem := g.peerOf(r)
	byAddress := allows(all.ownNamespace, role)
	if byAddress && problem == "" && g.Neighbors.has(peer) {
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
	switch {
	case byAddress:
		if stranger := g.checkNeighbor(r.Context(), peer, problem); stranger == nil || refused == nil {
			return stranger
		}
	case refused == nil:
		return Caller{"a client without credentials", slices.Concat(all.anyone, all.ownNamespace)}.lacks(role)
	}
	return refused
}

// peerOf returns the address of a request's connection, or why that cannot be a pod of the namespace.
func (g *Guard) peerOf(r *http.Request) (peer netip.Addr, problem string) {
	address, _ := netip.ParseAddrPort(r.RemoteAddr) // no pod has the zero address
	switch peer = address.Addr().Unmap(); {
	case g.Neighbors == nil:
		return peer, "a producer outside Kubernetes knows no pods"
	case peer.IsLoopback():
		return peer, "the request comes from loopback, as through port forwarding or a service mesh"
	case slices.ContainsFunc(proxyHeaders, func(name string) bool { return r.Header[name] != nil }):
		return peer, "the request comes through a proxy"
	}
	return peer, ""
}

// checkNeighbor returns nil if a peer is a pod of the namespace. The problem is that of peerOf.
func (g *Guard) checkNeighbor(ctx context.Context, peer netip.Addr, problem string) *Refusal {
	if problem == "" {
		switch found, certain := g.Neighbors.await(ctx, peer); {
		case found:
			return nil
		case !certain:
			return &Refusal{http.StatusServiceUnavailable, "the producer does not know this client, and cannot read the pods of its namespace",
				"a retry when the producer reaches the API server"}
		}
		problem = "the client's address is not that of a pod of the namespace " + g.Namespace
	}
	return &Refusal{http.StatusForbidden, problem, fmt.Sprintf("a direct request from a pod of the namespace %s without hostNetwork, "+
		"or the token or API key of a caller in spec.intake.auth.callers of Producer %s; from your own machine, use kubectl workpull, or forward the admin port", g.Namespace, g.Producer)}
}
