package producer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/workpull/operator/internal/sleep"

	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/election"
	"github.com/workpull/operator/runtime/node"
)

// errStandby is the reason with which a standby refuses jobs.
var errStandby = errors.New("this pod is a standby")

// errCutOff ends the term of an active pod that cannot find out whether another pod has taken over.
var errCutOff = errors.New("this pod reaches neither the database nor the API server")

// runElection runs a pod that has standbys. The pod is the active producer while it holds the Lease, and a standby at
// all other times (docs/decisions/006-producer-failover.md).
func (p *process) runElection(ctx context.Context) error {
	p.ownedEpoch = readOwnedEpoch(p.notes)
	candidate, err := p.candidate()
	if err != nil {
		return err
	}
	p.becomeStandby(errStandby)
	defer p.startProbes(ctx)()
	for {
		p.logger.Info("running as a standby; waiting for the Lease", "lease", candidate.Name, "identity", candidate.Identity)
		if p.term, err = candidate.Campaign(ctx); err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return err
		}
		err := p.serveTerm(ctx)
		if ctx.Err() != nil || !errors.Is(err, errSuperseded) && !errors.Is(err, errCutOff) {
			return err
		}
		if p.stepDown(ctx, err) != nil {
			return nil
		}
	}
}

// startProbes probes the database once, and then in the background until stop is called. The probes share their
// connections with the queue, so a standby takes over with a connection that is known to work.
func (p *process) startProbes(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	queue := p.database.open()
	p.fitness.probe(ctx, queue)
	var probing sync.WaitGroup
	probing.Go(func() { p.fitness.keepProbing(ctx, queue) })
	return func() {
		cancel()
		probing.Wait()
		_ = queue.Close() // it never fails
	}
}

// candidate returns this pod's candidate for the election.
func (p *process) candidate() (*election.Candidate, error) {
	if p.leases == nil {
		config, err := node.KubernetesConfig()
		if err != nil {
			return nil, err
		}
		client, err := kubernetes.NewForConfig(config)
		if err != nil {
			return nil, fmt.Errorf("create the Kubernetes client: %w", err)
		}
		p.leases = client.CoordinationV1()
	}
	s := p.settings
	return &election.Candidate{
		Leases: p.leases, Namespace: s.PodNamespace, Name: s.Lease,
		Duration: cmp.Or(p.leaseDuration, election.QuietDuration), Identity: podenv.Identity(s.PodName, s.PodUID), Logger: p.logger,
		Standby: func(holder string) { p.becomeStandby(fmt.Errorf("%w; the active pod is %s", errStandby, holder)) },
		Read:    func(err error) { p.leaseRead.Store(&err) },
		Fit:     func() bool { return p.fitness.err() == nil },
		Resumes: func() bool { return p.ownedEpoch.holds(p.fitness.queueEpoch()) },
	}, nil
}

// serveTerm calls serveActive for as long as this pod holds the Lease. The loss of the Lease also cancels a load of the
// queue that is in progress.
func (p *process) serveTerm(ctx context.Context) error {
	term := p.term
	if term.Renewed() {
		p.logger.Info("acquired the Lease; becoming the active producer", "lease", p.settings.Lease)
		// With this epoch, the pod can still load the queue if the API server fails before the load.
		p.ownedEpoch.set(p.fitness.queueEpoch())
	} else {
		p.logger.Warn("cannot read the Lease; resuming as the active producer, because no other pod has loaded the queue", "lease", p.settings.Lease)
	}
	p.jobs.Availability.Close(errors.New("this pod is becoming the active producer"))
	p.standby.Store(false)
	active, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-term.Lost():
			cancel()
		case <-active.Done():
		}
	}()
	err := p.serveActive(active)
	switch holder := term.Holder(); {
	case active.Err() == nil, ctx.Err() != nil:
		return err
	case holder == "":
		return errCutOff
	default:
		return fmt.Errorf("%w: %s holds the Lease", errSuperseded, holder)
	}
}

// couldTakeOver answers the readiness probe of a standby: it returns why this pod could not take over, or nil.
func (p *process) couldTakeOver() error {
	read, err := p.leaseRead.Load(), p.fitness.err()
	switch {
	case errors.Is(err, errUnprobed):
		return err
	case err != nil:
		return fmt.Errorf("%s: %w", podenv.CannotTakeOver, err)
	case read == nil:
		return errors.New("reading the Lease")
	case *read != nil:
		return fmt.Errorf("%s: cannot read the Lease; allow the pod to reach the API server in your NetworkPolicy: %w", podenv.CannotTakeOver, *read)
	}
	return p.admin.ready()
}

// becomeStandby makes this pod a standby, which takes no jobs.
func (p *process) becomeStandby(reason error) {
	p.jobs.Availability.Close(reason)
	p.standby.Store(true)
}

// stepDown turns the active producer into a standby. It returns an error if ctx ends.
func (p *process) stepDown(ctx context.Context, cause error) error {
	p.logger.Warn("stepping down to standby", "reason", cause)
	p.becomeStandby(errStandby)
	stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer cancel()
	p.release(stopping)
	// A process that has fenced the queue without holding the Lease may do so again, so this pod pauses before it
	// campaigns.
	return sleep.For(ctx, election.Duration)
}
