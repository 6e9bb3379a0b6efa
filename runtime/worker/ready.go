package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

// registered counts the endpoints that the producer has bound.
func (p *process) registered(ctx context.Context) (int, error) {
	count := 0
	var errs []error
	for _, pid := range p.pids() {
		status, err := workpull.WorkerStatus(ctx, pid)
		switch {
		case err != nil:
			errs = append(errs, err)
		case status.Registered:
			count++
		}
	}
	return count, errors.Join(errs...)
}

// findLink returns the function that finds the producer for the link. That is where the endpoints
// are registered, so only a worker without a producer needs DNS.
func (p *process) findLink(l *locator) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		if pids := p.pids(); len(pids) > 0 {
			if status, _ := workpull.WorkerStatus(ctx, pids[0]); status.ProducerHost != "" {
				return status.ProducerHost, nil
			}
		}
		return l.findLink(ctx)
	}
}

// ready is the readiness: every endpoint is registered, the worker is not draining, and its gate is open.
func (p *process) ready(ctx context.Context) error {
	select {
	case <-p.draining:
		return errors.New(podenv.Draining)
	default:
	}
	if err := cmp.Or(p.needsKill(), p.gate.notReady()); err != nil {
		return err
	}
	count, err := p.registered(ctx)
	if count == p.settings.Concurrency {
		return nil
	}
	return errors.Join(fmt.Errorf("%d of %d worker endpoints are registered with producer %s%s",
		count, p.settings.Concurrency, p.settings.Producer, p.whyUnregistered()), err)
}

// whyUnregistered returns ": " and the likely cause with its remedy, or "". The operator shows it in the pool's status.
func (p *process) whyUnregistered() string {
	p.mu.Lock()
	link := p.link
	p.mu.Unlock()
	switch {
	case link == nil && p.settings.Membership == podenv.MembershipMember:
		return fmt.Sprintf(": the worker is joining the producer's cluster; if this lasts, allow it to reach the API server, and ports %d and %d to and from the other members, in your NetworkPolicy",
			p.settings.GossipPort, p.settings.PeersPort)
	case link == nil:
		return ""
	case link.Up():
		return fmt.Sprintf(": the worker is connected; if this lasts, allow port %d from the worker to the producer and port %d back in your NetworkPolicy or service mesh",
			p.settings.ProducerPort, p.settings.RemotingPort)
	case link.Failure() == nil:
		return ""
	}
	return ": " + explainLink(link.Failure(), p.settings)
}

// explainLink adds the remedy to the error of a link. Errors of DNS are not quoted, because they change with each attempt.
func explainLink(err error, s *Settings) string {
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		if dns.IsNotFound {
			return fmt.Sprintf("DNS has no IPv4 address for %s; if the producer runs, check the pod's dnsPolicy", dns.Name)
		}
		return fmt.Sprintf("DNS does not answer for %s; allow port 53 in your NetworkPolicy, or check the cluster's DNS", dns.Name)
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return fmt.Sprintf("%v; if the producer runs, allow ports %d and %d from the worker to the producer in your NetworkPolicy or firewall",
			op, s.ProducerPort, s.LinkPort)
	}
	return err.Error()
}
