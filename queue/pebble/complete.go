package pebble

import (
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/workpull/operator/workpull"
)

// complete compacts a job that is both accepted and confirmed, and
// remembers it for the epoch and for the window.
func (c *change) complete(w *writer, t *touched, now uint64) {
	row := completed{sequence: t.sequence, at: now, finish: t.finish}
	if t.knowledge == stored {
		w.remove(idKey(tagIndex, t.id))
		w.remove(numberKey(tagPayload, t.sequence))
		if t.wasConfirmed {
			w.remove(numberKey(tagFinish, t.sequence))
		}
		m := c.span(t.sequence)
		if m.progress.has(t.sequence) {
			w.removeRewritten(numberKey(tagProgress, t.sequence))
		}
		if m.options != nil && m.options.has(t.sequence) {
			w.remove(numberKey(tagOptions, t.sequence))
		}
		c.live.jobs.Delete(t.id)
		m.present.set(t.sequence, false)
		if m.live--; m.exact && m.live == 0 {
			w.dirty[t.sequence/span] = m
		}
	}
	c.done.put(t.id, row, len(row.digest))
	if c.window > 0 {
		c.keep(w, t.id, row)
	}
}

// keep writes the rows of a completed job.
func (s *store) keep(w *writer, id string, row completed) {
	w.set(idKey(tagDone, id), row.encode())
	w.set(timeKey(tagExpiry, row.at, row.sequence), []byte(id))
	s.remembers = true
	s.due = min(s.due, row.at)
}

// idRange holds the MessageIDs from first to last. The zero value holds none that is valid.
type idRange struct{ first, last string }

func (r idRange) has(id string) bool { return r.first <= id && id <= r.last }

// probeCompleted saves the look-up of each store if one look-up shows that no completed job lies between
// their MessageIDs. That is the usual case for MessageIDs that begin with a time.
func (c *change) probeCompleted(stores []workpull.StoreRequest) error {
	if !c.remembers || len(stores) < leastProbed {
		return nil
	}
	r := idRange{stores[0].MessageID(), stores[0].MessageID()}
	for i := range stores {
		r = idRange{min(r.first, stores[i].MessageID()), max(r.last, stores[i].MessageID())}
	}
	rows, err := c.db.NewIter(&pebble.IterOptions{LowerBound: idKey(tagDone, r.first), UpperBound: append(idKey(tagDone, r.last), 0)})
	if err == nil {
		if !rows.Last() { // from the end, because the tombstones of expired jobs lie before later jobs
			c.noneCompleted = r
		}
		err = rows.Close()
	}
	if err != nil {
		return fmt.Errorf("read: %w", corrupt(err))
	}
	return nil
}

// leastProbed is the fewest stores that get a probe. A probe that finds a job is wasted, so it must be able to save several look-ups.
const leastProbed = 8

// lookCompleted fills in a job that is not in the index: it may be completed.
func (c *change) lookCompleted(t *touched) error {
	if !c.remembers || c.noneCompleted.has(t.id) {
		return nil
	}
	found, err := c.get(idKey(tagDone, t.id), func(v []byte) (err error) {
		t.row, err = decodeCompleted(v)
		return err
	})
	switch {
	case err != nil || !found:
		return err
	case c.expired(t.row, nanos(c.now())):
		t.stale = true
	default:
		t.knowledge, t.sequence, t.finish = compacted, t.row.sequence, t.row.finish
	}
	return nil
}

// forgetIfExpired makes a job unknown that the epoch remembers beyond its window, only so that its marks may be repeated.
func (c *change) forgetIfExpired(t *touched) error {
	if t.knowledge != compacted || c.window == 0 || !c.expired(t.row, nanos(c.now())) {
		return nil
	}
	*t = touched{id: t.id}
	return c.lookCompleted(t) // a new job's commit must remove the rows that the disk still has
}

// expired reports whether the window of a completed job is over.
func (s *store) expired(row completed, now uint64) bool {
	return row.at+uint64(s.window) <= now
}

// expire removes jobs whose window is over, the oldest first and a bounded
// number of them, so that no commit waits for it. Those that the commit touches
// are left alone.
func (s *store) expire(w *writer, touched map[string]int, most int, now uint64) {
	if !s.remembers || s.due+uint64(s.window) > now {
		return
	}
	hit("before-expiry")
	s.due = now // that of what this commit completes
	s.remembers = s.window > 0
	w.failed(s.each(tagExpiry, nil, func(key, value []byte) (bool, error) {
		if len(key) != 17 {
			return false, fmt.Errorf("key %q: %w", key, ErrCorrupt)
		}
		s.remembers = true
		at, _ := number(key[:9])
		if most == 0 || at+uint64(s.window) > now {
			s.due = min(s.due, at)
			return false, nil
		}
		most--
		if _, ok := touched[string(value)]; ok {
			s.due = min(s.due, at)
			return true, nil
		}
		w.remove(append([]byte{}, key...))
		w.remove(idKey(tagDone, string(value)))
		return true, nil
	}))
}

// keepCompleted sets the window. What the epoch remembers beside the store
// is kept with it from now on.
func (s *store) keepCompleted(epoch workpull.QueueEpoch, window time.Duration) error {
	if err := s.check(epoch); err != nil {
		return err
	}
	if window < 0 {
		return fmt.Errorf("window %s, wanted zero or more", window)
	}
	if window == s.window {
		return nil
	}
	b := s.db.NewBatch()
	defer b.Close()
	w := s.newWriter(b)
	if s.window == 0 {
		for id, n := range s.done.known {
			found, err := s.get(idKey(tagDone, id), func([]byte) error { return nil })
			if err != nil {
				return err
			}
			if !found {
				s.keep(&w, id, n.value)
			}
		}
	}
	next := s.header
	next.window = window
	w.failed(s.setHeader(b, next))
	if err := w.flush(); err != nil {
		return s.disk.freeze("build a batch", err)
	}
	if err := s.write(b); err != nil {
		return err
	}
	s.header, s.remembers, s.due = next, true, 0
	return nil
}

// found is what is known of a completed job.
type found struct {
	completed
	ok bool
}

// lookUp reports whether a job is confirmed and still known. It has
// its turn after the commit that is on its way, for only then what that confirms
// is durable.
func (s *store) lookUp(id string) (found, error) {
	if err := s.learn(); err != nil {
		return found{}, err
	}
	c := change{store: s}
	t := touched{id: id}
	if err := c.look(&t); err != nil {
		return found{}, err
	}
	if err := c.forgetIfExpired(&t); err != nil {
		return found{}, err
	}
	if t.knowledge == stored && t.wasConfirmed {
		return found{completed{sequence: t.sequence, finish: t.finish}, true}, nil
	}
	return found{t.row, t.knowledge == compacted}, nil
}
