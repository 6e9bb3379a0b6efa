package core

import (
	"slices"
	"strings"
	"time"
)

// pod groups the workers for whose identities podName returns the same name. One fault can break all of them. The
// record outlives their bindings, because a broken process may crash and start again.
type pod struct {
	name         string
	bindings     []*binding
	usable       int           // the number of its bindings for which binding.usable is true
	recovered    time.Duration // when a confirmation last ended a long streak
	probation    int           // how many of its next confirmations are no evidence against other pods
	sinceSuccess int           // failures since its last confirmation; unlike the streak, this count never expires
	worked       bool          // it has confirmed a job
	failureStreak
	role
}

// podMemory is how long a pod's failures count after the last one. It is longer than the longest
// pause, and than the five minutes for which the kubelet may wait before it restarts a container.
const podMemory = 10 * time.Minute

// podName returns the name of a worker's pod. A worker's default identity is the address of its actor. In that case,
// the workers of one actor system count as one pod.
func podName(identity string) string {
	if strings.HasPrefix(identity, "goakt://") {
		return identity[:strings.LastIndexByte(identity, '/')]
	}
	return podOf(identity)
}

// podOf returns what the identities of all workers in one pod begin with: the part before the first slash.
func podOf(identity string) string {
	pod, _, _ := strings.Cut(identity, "/")
	return pod
}

// joinPod adds a new binding to its pod.
func (w *workers) joinPod(b *binding) {
	name := podName(b.reg.Identity)
	if w.pods[name] == nil {
		w.pods[name] = &pod{name: name, role: w.canaries.roles[name]}
	}
	b.pod, b.unready = w.pods[name], w.unready[name]
	b.pod.bindings = append(b.pod.bindings, b)
}

// leavePod removes a binding that has ended from its pod.
func (w *workers) leavePod(b *binding) {
	b.pod.bindings = slices.DeleteFunc(b.pod.bindings, func(o *binding) bool { return o == b })
}

// forgetPods forgets the pods without workers, unless they have failed jobs recently.
func (w *workers) forgetPods(now time.Duration) {
	for name, o := range w.pods {
		if len(o.bindings) == 0 && (o.failures == 0 || now-o.failed > podMemory) {
			delete(w.pods, name)
		}
	}
}

// usable reports whether the worker is healthy, and takes jobs now or after its present ones. A retry waits only for
// usable workers.
func (b *binding) usable() bool {
	return !b.reach.suspended && !b.draining && !b.ended && !b.retired && !b.unready && b.pod.pauses == 0
}

// setUnready replaces the names of the pods that fail their readiness probe.
func (w *workers) setUnready(pods []string) {
	w.unready = make(map[string]bool, len(pods))
	for _, name := range pods {
		w.unready[name] = true
	}
	for b := range w.all {
		if b.unready != w.unready[b.pod.name] {
			b.unready = !b.unready
			w.setRank(b.process, b.weight())
			w.index(b)
		}
	}
}

// weight orders the workers for packed dispatch. An unready one is below all ready ones.
func (b *binding) weight() int64 {
	if b.unready {
		return int64(b.reg.Weight) - 1<<32
	}
	return int64(b.reg.Weight)
}

// podsThatFailed returns the known pods at which a job has failed or got no answer, the latest first.
func (w *workers) podsThatFailed(j *Job) (pods []*pod) {
	if j.runs == nil {
		return nil
	}
	for _, m := range slices.Backward(j.runs.podFailures) {
		if o := w.pods[m.pod]; o != nil && !slices.Contains(pods, o) {
			pods = append(pods, o)
		}
	}
	return pods
}
