package sim

import (
	"cmp"
	"slices"
	"strings"

	public "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// listing is a list that a client reads, one page at each recount.
type listing struct {
	rest    core.Span
	state   public.State
	prefix  string
	limit   int
	session uint64 // of the last page
}

// judgePage reads the next page. A page must have exactly the matching jobs of the sequences that
// it has examined, in order, and the next page begins behind those. So a list has every job that
// stays held and matching, and none twice.
func (w *World) judgePage() {
	const invariant = "a list has each job once"
	l := &w.list
	begins := l.rest.After == l.rest.Last
	if begins {
		d, _ := w.roll(placeList)
		states := [...]public.State{"", "", public.Waiting, public.Running, public.Delayed, public.Dead}
		*l = listing{rest: w.core.All(), state: states[d.below(6)], prefix: []string{"", "j1"}[d.below(2)], limit: 1 + int(d.below(8))}
	} else if l.session != w.session {
		w.Seen[ListsContinued]++
	}
	found, rest := w.core.List(l.rest, &public.Filter{State: l.state, Prefix: l.prefix}, l.limit)
	var want []*core.Job
	for i := range w.jobs {
		j := &w.jobs[i]
		listed := j.state == jobStored || j.state == jobHeld || j.state == jobDead
		if j.completing {
			listed = l.state == "" && l.prefix == ""
		}
		if !listed || !strings.HasPrefix(j.id, l.prefix) {
			continue
		}
		held := w.core.Job(j.id)
		if held == nil || begins && held.StoreSequence > l.rest.Last {
			w.fail(invariant, "%s is outside of a new list: %+v", j.id, *l)
			return
		}
		if state, _ := held.State(); held.StoreSequence > l.rest.After && held.StoreSequence <= rest.After && cmp.Or(l.state, state) == state {
			want = append(want, held)
		}
	}
	slices.SortFunc(want, func(a, b *core.Job) int { return cmp.Compare(a.StoreSequence, b.StoreSequence) })
	stalls := rest.After <= l.rest.After && rest.After != rest.Last
	if !slices.Equal(found, want) || len(found) > l.limit || rest.Last != l.rest.Last || rest.After > rest.Last || stalls {
		w.fail(invariant, "the page of %+v has %d jobs and leaves %+v, wanted %d jobs", *l, len(found), rest, len(want))
	}
	w.Seen[Listed] += len(found)
	l.rest, l.session = rest, w.session
}
