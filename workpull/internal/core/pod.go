package core

import (
	"slices"
	"strings"
	"time"
)

// pod is what can be broken as a whole: the workers whose identities have the same beginning. It
// outlives their bindings, because a broken process may crash and start again.
type pod struct {
	name      string
	bindings  []*binding
	usable    int           // bindings for which a retry may wait
	recovered time.Duration // when a confirmation last ended a long streak
	probation int           // its next confirmations that are no evidence
	failures  int           // since its last confirmation; unlike the streak, they are never too old
	worked    bool          // it has confirmed a job
	failureStreak
}

// podMemory is how long a pod's failures count after the last one. It is longer than the longest
// pause, and than the five minutes for which the kubelet may wait before it restarts a container.
const podMemory = 10 * time.Minute

// podName returns the pod of a worker. The default identity is an actor's address, and the
// workers of one actor system count as a pod then.
func podName(identity string) string {
	if strings.HasPrefix(identity, "goakt://") {
		return identity[:strings.LastIndexByte(identity, '/')]
	}
	return podOf(identity)
}

// joinPod adds a new binding to its pod.
func (p *Producer) joinPod(b *binding) {
	name := podName(b.reg.Identity)
	if p.pods[name] == nil {
		p.pods[name] = &pod{name: name}
	}
	b.pod, b.unready = p.pods[name], p.unready[name]
	b.pod.bindings = append(b.pod.bindings, b)
}

// leavePod removes a binding that has ended from its pod.
func (p *Producer) leavePod(b *binding) {
	b.pod.bindings = slices.DeleteFunc(b.pod.bindings, func(o *binding) bool { return o == b })
}

// forgetPods forgets the pods without workers, unless they have failed jobs of late.
func (p *Producer) forgetPods(now time.Duration) {
	for name, o := range p.pods {
		if len(o.bindings) == 0 && (o.streak == 0 || now-o.failed > podMemory) {
			delete(p.pods, name)
		}
	}
}

// usable reports whether the worker is healthy, and takes jobs now or after its present ones.
func (b *binding) usable() bool {
	return !b.suspended && !b.draining && !b.ended && !b.retired && !b.unready && b.pod.pauses == 0
}

// countUsable brings the sums of usable workers up to date after b changed.
func (p *Producer) countUsable(b *binding) {
	if usable := b.usable(); usable != b.countedUsable {
		b.countedUsable = usable
		b.pod.usable += sign(usable)
		p.usable += sign(usable)
	}
}

// indexPod brings the sets up to date after a pod was paused or resumed.
func (p *Producer) indexPod(o *pod) {
	for _, b := range o.bindings {
		p.index(b)
	}
}

// SetUnready names all pods that fail their readiness probe. Packed dispatch chooses their
// workers last, and no retry waits for them.
func (p *Producer) SetUnready(now time.Duration, pods []string) {
	p.unready = make(map[string]bool, len(pods))
	for _, name := range pods {
		p.unready[name] = true
	}
	for _, b := range p.ordered {
		if b != nil && b.unready != p.unready[b.pod.name] {
			b.unready = !b.unready
			p.setRank(b.process, b.weight())
			p.index(b)
		}
	}
	p.pump(now)
}

// weight orders the workers for packed dispatch. An unready one is below all ready ones.
func (b *binding) weight() int64 {
	if b.unready {
		return int64(b.reg.Weight) - 1<<32
	}
	return int64(b.reg.Weight)
}
