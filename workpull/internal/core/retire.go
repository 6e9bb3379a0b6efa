package core

import (
	"maps"
	"strings"
	"time"
)

// Retirement is what the controller knows of a worker that it was told to
// retire (B13).
type Retirement struct {
	// Session of the producer that answers: a new one may know less.
	Session uint64
	// Known reports whether the worker has a binding. One that has none may hold
	// anything: it is unknown, not empty.
	Known bool
	// Held counts the jobs that the worker may hold: what was dispatched and
	// is neither confirmed nor back. What is on its way to it is among them.
	Held int
}

// PodRetirement is what the controller knows of the workers of a pod that it was told to
// retire.
type PodRetirement struct {
	Session uint64
	// Workers counts those that have a binding, and Held the jobs that these may hold.
	Workers, Held int
}

// retirements are the workers that are given nothing, whether they have a binding or not.
type retirements struct {
	workers map[string]bool // by identity
	pods    map[string]bool
}

func (r *retirements) has(identity string) bool {
	return r.workers[identity] || r.pods[podOf(identity)]
}

// podOf is what the identities of all workers in one pod begin with: the part before the
// first slash.
func podOf(identity string) string {
	pod, _, _ := strings.Cut(identity, "/")
	return pod
}

// Retire gives a worker nothing from here on, through every binding that it
// may have, until Release. What it runs it may finish, and what it has not
// started is recalled.
func (p *Producer) Retire(now time.Duration, identity string) Retirement {
	p.retired.workers[identity] = true
	b := p.byIdentity[identity]
	if b == nil {
		return Retirement{Session: p.session}
	}
	p.changeRetirement(now, b)
	return Retirement{Session: p.session, Known: true, Held: b.holds()}
}

// Release ends the retirement of a worker, unless its pod is retired.
func (p *Producer) Release(now time.Duration, identity string) {
	delete(p.retired.workers, identity)
	if b := p.byIdentity[identity]; b != nil {
		p.changeRetirement(now, b)
		p.pump(now)
	}
}

// RetirePods is Retire for every worker in some pods, also for those that register later. It
// answers in the order of the pods, and looks once at each worker however many pods there are.
func (p *Producer) RetirePods(now time.Duration, pods []string) []PodRetirement {
	known := make(map[string]*PodRetirement, len(pods))
	for _, pod := range pods {
		p.retired.pods[pod] = true
		known[pod] = &PodRetirement{Session: p.session}
	}
	for _, b := range p.ordered {
		if b == nil {
			continue
		}
		if r := known[podOf(b.reg.Identity)]; r != nil {
			p.changeRetirement(now, b)
			r.Workers++
			r.Held += b.holds()
		}
	}
	answer := make([]PodRetirement, len(pods))
	for i, pod := range pods {
		answer[i] = *known[pod]
	}
	return answer
}

// ReleasePods ends the retirement of pods and of each worker in them.
func (p *Producer) ReleasePods(now time.Duration, pods []string) {
	named := make(map[string]bool, len(pods))
	for _, pod := range pods {
		named[pod] = true
		delete(p.retired.pods, pod)
	}
	maps.DeleteFunc(p.retired.workers, func(identity string, _ bool) bool { return named[podOf(identity)] })
	for _, b := range p.ordered {
		if b != nil && named[podOf(b.reg.Identity)] {
			p.changeRetirement(now, b)
		}
	}
	p.pump(now)
}

// changeRetirement brings a binding up to date after its worker or its pod was retired or
// released. The worker is told, so that it can tell the next producer.
func (p *Producer) changeRetirement(now time.Duration, b *binding) {
	retired := p.retired.has(b.reg.Identity)
	if retired == b.retired {
		return
	}
	b.retired = retired
	p.index(b)
	if p.stopped {
		return
	}
	p.acknowledge(b)
	if retired {
		p.recallBuffered(now, b)
	}
}
