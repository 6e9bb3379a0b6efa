package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// Workers that share an actor system are the slots of one process: they die together and
// stand still together. A system has a host of its own, and local workers are no part of
// any.

// systemOf returns the live workers at a worker's host, itself among them.
func (w *World) systemOf(v *process) []*process {
	if v.local {
		return []*process{v}
	}
	var all []*process
	for _, i := range w.systems[w.hosts[v.address]] {
		if o := w.processes[i]; o.alive {
			all = append(all, o)
		}
	}
	return all
}

// groupOf is the range of slots that belong to one process.
func (w *World) groupOf(slot int32) (first, end int32) {
	n := int32(max(1, w.opt.Together))
	first = slot / n * n
	return first, min(first+n, int32(len(w.slots)))
}

// home is an address for a slot's next worker: in the system of the others that belong to
// it, or in a new one where none of them lives.
func (w *World) home(slot int32) int32 {
	first, end := w.groupOf(slot)
	for o := first; o < end; o++ {
		if v := w.inSlot(o); o != slot && v != nil && v.alive && !v.local {
			return w.newAddressAt(w.hosts[v.address])
		}
	}
	return w.newAddress()
}

// inSlot is the worker of a slot, nil before it has had one.
func (w *World) inSlot(slot int32) *process {
	if at := int(w.slots[slot]); at < len(w.processes) && w.processes[at].slot == slot {
		return w.processes[at]
	}
	return nil
}

// crash ends a worker's whole system. The end of its connection may go unnoticed: then
// only a failed send or the lease tells.
func (w *World) crash(v *process, noticed bool) {
	all := w.systemOf(v)
	for _, o := range all {
		for _, other := range w.besides(o, all) {
			o.company = append(o.company, jobNumber(other.running.ID))
		}
	}
	for _, o := range all {
		w.kill(o)
	}
	if len(all) > 1 {
		w.Seen[DiedTogether]++
	}
	if noticed && !v.local {
		w.at(time.Millisecond, peerLost, producerParty, uint64(w.hosts[v.address]), nil)
	}
}

// besides returns the other workers of a system that run a job which the producer knows
// to be there.
func (w *World) besides(v *process, all []*process) []*process {
	var others []*process
	for _, o := range all {
		if o != v && o.run != 0 && w.known(o) {
			others = append(others, o)
		}
	}
	return others
}

// known reports whether the producer knows of what a worker runs. It does not once the
// binding has ended, or somebody else has done the job.
func (w *World) known(v *process) bool {
	if w.away() {
		return false
	}
	binding := v.binding
	if v.takenUp != nil {
		binding = v.takenUp.id
	}
	s, held := w.core.Explain(v.running.ID)
	return held && s.Binding == binding
}

// judgeAlone: while a suspect runs, nothing else does in its process (B3), until it has
// run for far longer than in processes that died, and for MinIsolation at least. An attempt that
// was adopted may have company that came before it.
func (w *World) judgeAlone(v *process) {
	d := &v.running
	if d.Announce {
		w.Seen[Suspects]++
	}
	if w.opt.Together < 2 || v.takenUp != nil || !w.known(v) {
		return
	}
	for _, o := range w.besides(v, w.systemOf(v)) {
		if o.takenUp == nil && (w.suspected(v) || w.suspected(o)) {
			w.fail("a suspect runs alone in its process", "%s runs at %s beside %s at %s, both at %s",
				d.ID, w.identities[v.identity].name, o.running.ID, w.identities[o.identity].name, hostName(w.hosts[v.address]))
		}
	}
}

// suspected reports whether a worker runs a suspect that has to be alone in its process.
func (w *World) suspected(v *process) bool {
	return v.running.Announce && w.now-v.suspectAt <= core.MinIsolation
}

// judgeAlibi: no job is charged for the end of a process in which others ran that might
// have ended it (B3). Those that somebody has done since are none. What was adopted may
// have run beside others whose end came before.
func (w *World) judgeAlibi(b *binding, charged *job) {
	for _, n := range b.process.company {
		if j := &w.jobs[n]; b.adopted == nil && !j.completing && (j.state == jobHeld || j.state == jobDead) {
			w.fail("only a job that ran is charged", "%s is charged for the end of %s, whose process ran %s too", charged.id, w.identities[b.identity].name, j.id)
		}
	}
}
