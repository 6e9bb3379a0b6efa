package core

import "time"

// Retire stops dispatch to a worker until Release, also under its later bindings. The worker may
// finish its running job. Its buffered jobs are recalled.
func (p *Producer) Retire(now time.Duration, identity string) Retirement {
	p.workers.retired.retire(identity)
	b := p.workers.byIdentity[identity]
	if b == nil {
		return Retirement{Session: p.session}
	}
	p.changeRetirement(now, b)
	p.useKeptSlots(now)
	return Retirement{Session: p.session, Known: true, Held: b.holds()}
}

// Release ends the retirement of a worker, unless its pod is retired.
func (p *Producer) Release(now time.Duration, identity string) {
	p.workers.retired.release(identity)
	if b := p.workers.byIdentity[identity]; b != nil {
		p.changeRetirement(now, b)
		p.pump(now)
	}
}

// RetirePods retires every worker in the given pods, including workers that register later. It returns one entry for
// each pod, in the same order. It visits each worker once, however many pods there are.
func (p *Producer) RetirePods(now time.Duration, pods []string) []PodRetirement {
	known := make(map[string]*PodRetirement, len(pods))
	for _, pod := range pods {
		p.workers.retired.retirePod(pod)
		known[pod] = &PodRetirement{Session: p.session}
	}
	for b := range p.workers.all {
		if r := known[podOf(b.reg.Identity)]; r != nil {
			p.changeRetirement(now, b)
			r.Workers++
			if r.Held += b.holds(); b.holds() == 0 && b.unstored.outcomes > 0 {
				r.Held++
			}
		}
	}
	p.useKeptSlots(now)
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
	}
	p.workers.retired.releasePods(named)
	for b := range p.workers.all {
		if named[podOf(b.reg.Identity)] {
			p.changeRetirement(now, b)
		}
	}
	p.pump(now)
}

// changeRetirement tells a worker if it was retired or released, so that it can tell the next producer.
func (p *Producer) changeRetirement(now time.Duration, b *binding) {
	if !p.workers.followRetirement(b) || p.stopped {
		return
	}
	p.acknowledge(b)
	if b.retired {
		p.workers.recallBuffered(now, b)
	}
}
