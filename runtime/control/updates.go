package control

import (
	"fmt"
	"iter"

	"github.com/workpull/operator/runtime/control/controlpb"
)

const (
	// updateBytes is how large one Update becomes at most, about.
	updateBytes = 1 << 20
	// maxText bounds what is shown of a MessageID or of progress in a Worker, and
	// maxReason what is told of a reason, in bytes.
	maxText   = 256
	maxReason = 1 << 10
)

// updates encodes a delta as the updates of a version, each made when it is
// asked for. Base 0 is none.
func (d *delta) updates(version, base uint64) iter.Seq[*controlpb.Update] {
	return func(yield func(*controlpb.Update) bool) {
		changed, gone := d.changed, d.gone
		for {
			u := &controlpb.Update{Version: &version}
			if base != 0 {
				u.Base = &base
			}
			size := 0
			for len(changed) > 0 && size < updateBytes {
				w := &changed[0]
				size += 128 + len(w.Identity) + len(w.Pod) + len(w.Host) + len(w.RunningID) + len(w.Endpoint) + len(w.Pool) + len(w.RunningKind)
				if w.Progress != nil {
					size += len(w.Progress.Text)
				}
				u.Workers = append(u.Workers, encodeWorker(w))
				changed = changed[1:]
			}
			for len(gone) > 0 && size < updateBytes {
				size += 8 + len(gone[0])
				u.Gone = append(u.Gone, gone[0])
				gone = gone[1:]
			}
			if u.More = len(changed)+len(gone) > 0; !u.More {
				u.State = encodeState(&d.state)
			}
			if !yield(u) || !u.More {
				return
			}
		}
	}
}

// maxWorkers bounds the workers of a producer, and so what a client keeps in memory of it: some
// 100 MB. The operator is a client of every producer, of users' own programs as well.
const maxWorkers = 200_000

// assembly puts the updates of one stream together.
type assembly struct {
	version  uint64 // of the snapshot
	snapshot *Snapshot

	pending delta
	next    uint64 // version of pending, 0 when there is none
	base    uint64
}

// add takes an update. It returns the snapshot when a version is complete, and
// nil when more has to come.
func (a *assembly) add(u *controlpb.Update) (*Snapshot, error) {
	switch {
	case u.GetVersion() == 0:
		return nil, fmt.Errorf("an update has no version")
	case a.next == 0:
		a.pending, a.next, a.base = delta{}, u.GetVersion(), u.GetBase()
	case u.GetVersion() != a.next || u.GetBase() != a.base:
		return nil, fmt.Errorf("got an update to version %d from %d among updates to version %d from %d", u.GetVersion(), u.GetBase(), a.next, a.base)
	}
	if a.base != 0 && a.base != a.version {
		return nil, fmt.Errorf("an update changes version %d, but the client has version %d", a.base, a.version)
	}
	if err := a.gather(u); err != nil {
		return nil, err
	}
	if u.GetMore() {
		return nil, nil
	}
	if u.GetState() == nil {
		return nil, fmt.Errorf("version %d has no state", a.next)
	}
	var err error
	if a.pending.state, err = decodeState(u.GetState()); err != nil {
		return nil, fmt.Errorf("the state of version %d: %w", a.next, err)
	}
	from := a.snapshot
	if a.base == 0 {
		from = nil
	}
	next := a.pending.apply(from)
	if len(next.Workers) > maxWorkers {
		return nil, fmt.Errorf("version %d has more than %d workers", a.next, maxWorkers)
	}
	a.snapshot, a.version = next, a.next
	a.pending, a.next = delta{}, 0
	return a.snapshot, nil
}

func (a *assembly) gather(u *controlpb.Update) error {
	if max(len(a.pending.changed)+len(u.GetWorkers()), len(a.pending.gone)+len(u.GetGone())) > maxWorkers {
		return fmt.Errorf("version %d has more than %d workers", a.next, maxWorkers)
	}
	for _, w := range u.GetWorkers() {
		if n := len(a.pending.changed); w.GetIdentity() == "" || n > 0 && w.GetIdentity() <= a.pending.changed[n-1].Identity {
			return fmt.Errorf("version %d has worker %q out of order", a.next, Cut(w.GetIdentity(), maxText))
		}
		if len(w.GetIdentity()) > maxIdentity {
			return fmt.Errorf("version %d has a worker whose identity is longer than %d bytes", a.next, maxIdentity)
		}
		worker, err := decodeWorker(w)
		if err != nil {
			return fmt.Errorf("worker %q of version %d: %w", w.GetIdentity(), a.next, err)
		}
		a.pending.changed = append(a.pending.changed, worker)
	}
	for _, identity := range u.GetGone() {
		if n := len(a.pending.gone); n > 0 && identity <= a.pending.gone[n-1] {
			return fmt.Errorf("version %d has removed worker %q out of order", a.next, Cut(identity, maxText))
		}
		if len(identity) > maxIdentity {
			return fmt.Errorf("version %d has a removed worker whose identity is longer than %d bytes", a.next, maxIdentity)
		}
		a.pending.gone = append(a.pending.gone, identity)
	}
	return nil
}
