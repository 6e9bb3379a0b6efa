package workerpool

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/controllers/internal/apply"
)

// write names a write to the API server. Without a name, it stands for all objects of its kind.
type write struct{ verb, kind, name string }

// scaleWrite is that of spec.replicas. The pool scales without it, so its refusal is no degradation.
var scaleWrite = write{verb: "write", kind: "spec.replicas"}

// wrap adds the write to an error, which may be nil.
func (w write) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", strings.TrimSpace(w.verb+" "+w.kind+" "+w.name), err)
}

// refusedWrites has the refused writes other than those of new pods and of their annotations. Each stays in the status until
// it succeeds or is no longer wanted.
type refusedWrites map[write]refusedWrite

type refusedWrite struct {
	err     error
	backoff backoff
	wanted  bool // by the present reconcile
}

// try makes a write, or returns its last refusal during the backoff. A webhook that cannot be called may hold each write for
// 30 s, so its backoff covers the whole kind.
func (r *Reconciler) try(book *ledger, w write, do func() error) error {
	all, refused := write{verb: w.verb, kind: w.kind}, book.refused
	for _, key := range []write{w, all} {
		if last, known := refused[key]; known && r.Clock.Now().Before(last.backoff.until) {
			last.wanted = true
			refused[key] = last
			return last.err
		}
	}
	err := do()
	if apply.WebhookFailed(err) {
		w = all
	}
	if apply.Refused(err) && !namespaceTerminates(err) {
		refused[w] = refusedWrite{err: err, backoff: refused[w].backoff.fail(r.Clock.Now(), refusalBackoffFirst, refusalBackoffCap), wanted: true}
	}
	return err
}

// attempt is try for a write that nothing else depends on. It returns only the errors that fail the reconcile.
func (r *Reconciler) attempt(book *ledger, w write, do func() error) error {
	err := r.try(book, w, func() error { return w.wrap(do()) })
	if apply.Refused(err) || apply.Overtaken(err) {
		return nil
	}
	return err
}

// finish ends a reconcile. One that has made all writes of the pool drops the refusals that it did not meet.
func (refused refusedWrites) finish(complete bool) {
	for w, last := range refused {
		if complete && !last.wanted {
			delete(refused, w)
			continue
		}
		last.wanted = false
		refused[w] = last
	}
}

// retryNow ends the backoffs.
func (refused refusedWrites) retryNow() {
	for w, last := range refused {
		refused[w] = refusedWrite{err: last.err}
	}
}

// degrading returns the refusals that make the pool Degraded, in a stable order.
func (refused refusedWrites) degrading() (errs []error) {
	for w, last := range refused {
		if w != scaleWrite {
			errs = append(errs, last.err)
		}
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errs
}

// due returns how long it is until the next backoff ends, or 0.
func (refused refusedWrites) due(now time.Time) (wait time.Duration) {
	for last := range maps.Values(refused) {
		if left := last.backoff.until.Sub(now); left > 0 && (wait == 0 || left < wait) {
			wait = left
		}
	}
	return wait
}
