package queuetest

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/workpull"
)

// metadata begins a subtest about options and results, with a long window.
func (s *store) metadata() *history {
	s.Helper()
	h := s.begin()
	s.needsComplete()
	h.want(done, h.keep(longWindow))
	return h
}

// restart closes all queues of the store, opens a new one and calls its Load.
func (s *store) restart(h *history) *history {
	s.Helper()
	s.closeAll()
	h = h.other(s.open())
	h.load()
	return h
}

// putWith stores a job with options, and proposes the next sequence.
func (h *history) putWith(id, options string) reply {
	h.Helper()
	return h.do(call{kind: put, stores: []job{{id, h.model.cursor + 1, text(id)}}, options: []string{options}})
}

// confirmWith confirms a job with a result.
func (h *history) confirmWith(id, output string) reply {
	h.Helper()
	return h.do(call{kind: commit, confirms: []string{id}, outputs: map[string]string{id: output}})
}

func (h *history) result(id string) reply {
	h.Helper()
	return h.do(call{kind: result, ids: []string{id}})
}

// wantResult fails unless the job has that result. The empty string is none.
func (h *history) wantResult(id, wanted string) {
	h.Helper()
	if r := h.result(id); r.output != wanted {
		h.Fatalf("result of %s: %s, wanted %s", short(id), r, short(wanted))
	}
}

// wantOptions fails unless a load returns one job for each of these options.
func (h *history) wantOptions(wanted ...string) {
	h.Helper()
	r := h.load()
	if !slices.EqualFunc(r.jobs, wanted, func(j held, options string) bool { return j.options == options }) {
		h.Fatalf("%s, wanted the options %.40q", r, wanted)
	}
}

// withMetadata adds options and results to some parts of a random call.
func withMetadata(dice *rand.Rand, c call, writer string) call {
	for range c.stores {
		c.options = append(c.options, []string{"", "options " + writer}[dice.IntN(2)])
	}
	switch {
	case dice.IntN(3) == 0:
	case c.kind == completed:
		c.kind = result
	case len(c.confirms) > 0:
		c.kind, c.outputs = commit, map[string]string{c.confirms[0]: "result " + writer}
	}
	return c
}

// optionsKept: each load returns the options of a job's first write, also if it had none.
func optionsKept(s *store) {
	h := s.metadata()
	h.want(done, h.putWith("stored", "first"))
	h.next("none")
	h.want(done, h.do(call{
		kind:    commit,
		stores:  []job{{"twice", 0, text("x")}, {"accepted", 0, text("x")}, {"twice", 0, text("y")}, {"stored", 0, text("y")}},
		options: []string{"earlier", "at once", "later", "second"},
		accepts: []string{"accepted"},
	}))
	for range 2 {
		h.wantKnown(h.putWith("stored", ""), 1, false)
		h.wantKnown(h.putWith("none", "late"), 2, false)
		h.wantKnown(h.putWith("twice", "third"), 3, false)
		h.want(done, h.accept("stored"))
		h.want(done, h.save(attempt("stored", 2), attempt("none", 2)))
		h.reload()
		h = s.restart(h)
		h.wantOptions("first", "", "earlier", "at once")
	}
	h.want(done, h.confirm("stored"))
	h.want(done, h.confirm("twice")) // it is not accepted
	h.wantOptions("", "at once")
}

// optionsPaged: a job has its options even if the load leaves its payload with the queue.
func optionsPaged(s *store) {
	h := s.metadata()
	for jobs := range slices.Chunk(backlog(workpull.MaxPage+200, 4<<10), 500) {
		c := call{kind: commit, stores: jobs, options: make([]string, len(jobs))}
		for i, j := range jobs {
			if i%3 > 0 {
				c.options[i] = "options of " + j.id
			}
			if i%7 == 0 {
				c.confirms = append(c.confirms, j.id)
			}
		}
		h.want(done, h.do(c))
	}
	s.restart(h) // the model knows the options
}

// resultFirst: a job has the result of its first confirmation, before and after it is accepted.
func resultFirst(s *store) {
	h := s.metadata()
	h.next("accepted", "early", "none", "early none")
	h.want(done, h.accept("accepted"))
	h.wantResult("accepted", "")
	h.want(done, h.confirmWith("accepted", "one"))
	h.want(done, h.confirmWith("early", "two"))
	h.finish("none")
	h.want(done, h.confirm("early none"))
	h.want(done, h.do(call{
		kind:     commit,
		stores:   []job{{"at once", 0, text("x")}, {"unaccepted", 0, text("x")}, {"beside", 0, text("x")}},
		options:  []string{"options", "options"},
		accepts:  []string{"at once", "beside"},
		confirms: []string{"at once", "unaccepted", "beside", "at once"},
		outputs:  map[string]string{"at once": "three", "unaccepted": "four"},
	}))
	wanted := map[string]string{"accepted": "one", "early": "two", "at once": "three", "unaccepted": "four", "none": "", "early none": "", "beside": ""}
	for id, output := range wanted {
		for range 2 {
			h.wantResult(id, output)
			h.want(done, h.confirmWith(id, "second"))
			h.wantResult(id, output)
			h.finish(id)
		}
		h.wantResult(id, output)
	}
	h.wantResult("never", "")
	h.wantResult("", "")
}

// resultDropped: a dropped job gets no result. A job whose drop was revoked gets one.
func resultDropped(s *store) {
	h := s.metadata()
	h.next("accepted", "unaccepted", "revoked")
	h.want(done, h.accept("accepted"))
	h.want(done, h.save(dropping("accepted"), dropping("unaccepted"), dropping("revoked")))
	h.want(done, h.save(attempt("revoked", 2)))
	for range 2 {
		for id, output := range map[string]string{"accepted": "", "unaccepted": "", "revoked": "result"} {
			h.want(done, h.confirmWith(id, "result"))
			h.wantResult(id, output)
		}
		h = s.restart(h)
	}
}

// resultKept: within the window a result survives restarts, and is read without an epoch.
func resultKept(s *store) {
	h := s.metadata()
	h.next("a", "unaccepted", "forever")
	h.want(done, h.accept("a"))
	h.want(done, h.confirmWith("a", "one"))
	h.want(done, h.confirmWith("unaccepted", "two"))
	h.want(done, h.do(call{kind: commit, confirms: []string{"forever"}, outputs: map[string]string{"forever": "three"}, retention: math.MaxInt64}))
	for range 2 {
		s.closeAll()
		h = h.other(s.open())
		for range 2 { // before and after it has loaded
			h.wantResult("a", "one")
			h.wantResult("unaccepted", "two")
			h.wantResult("forever", "three")
			h.load()
		}
		h.want(done, h.confirmWith("a", "second"))
		h.want(done, h.accept("unaccepted"))
	}
}

// resultExpires: a result is gone after its own retention. Its job stays known, and gets no other.
// For a forgotten id, Result reports false without ErrResultGone.
func resultExpires(s *store) {
	h := s.metadata()
	h.next("long", "short", "unaccepted")
	h.want(done, h.confirmWith("long", "stays"))
	ids := []string{"short", "unaccepted"}
	h.want(done, h.do(call{kind: commit, accepts: []string{"long", "short"}, confirms: ids, outputs: map[string]string{"short": "x", "unaccepted": "y"}, retention: time.Millisecond}))
	ctx, cancel := bounded()
	defer cancel()
	for _, id := range ids {
		s.eventually(func() bool {
			r := perform(ctx, h.queue, call{kind: result, ids: []string{id}})
			return r.verdict == done && r.output == ""
		}, "the result of "+id+" has expired")
		e := h.model.jobs[id] // the model has no clock
		e.output, e.gone = "", true
		h.model.jobs[id] = e
		h.want(done, h.confirmWith(id, "second"))
		h.wantResult(id, "")
		h.completed(id)
	}
	h = s.restart(h)
	h.wantResult("long", "stays")
	for _, id := range ids {
		h.result(id) // the model knows that it is gone
	}
	h.want(done, h.keep(0))
	h.load()
	for _, id := range []string{"long", "short"} {
		known := h.do(call{kind: completed, ids: []string{id}}).completed.found
		if r := h.result(id); known != (r.gone || r.output != "") {
			h.Fatalf("result of %s: %s, but Completed reports %t", id, r, known)
		}
	}
}

// metadataAtomic: a batch that is refused or fenced writes neither options nor results.
func metadataAtomic(s *store) {
	old := s.metadata()
	old.next("a")
	c := call{
		kind: commit, stores: []job{{"b", 0, text("b")}, {"c", 0, text("c")}}, options: []string{"refused", "refused"},
		confirms: []string{"a", "b", "never"}, outputs: map[string]string{"a": "refused", "b": "refused"},
	}
	old.want(conflict, old.do(c))
	old.wantResult("a", "")
	h := old.other(s.open())
	h.load()
	c.confirms = c.confirms[:2]
	old.want(fenced, old.do(c))
	old.want(fenced, old.putWith("b", "fenced"))
	h.wantResult("a", "")
	h.next("b", "c") // under the sequences that the refused jobs would have had
	h.wantOptions("", "", "")
	h.finish("a", "b")
	h.wantResult("a", "")
	h.wantResult("b", "")
}

// metadataOfReusedID: a new job gets neither the options nor the result of a forgotten job with
// its MessageID, although that result's retention is not over.
func metadataOfReusedID(s *store) {
	h := s.metadata()
	h.want(done, h.keep(0))
	ids := []string{"none", "other"}
	for _, id := range ids {
		h.want(done, h.putWith(id, "former"))
		h.want(done, h.accept(id))
		h.want(done, h.confirmWith(id, "former"))
	}
	h.load()
	h.wantResult("none", "")
	h.want(done, h.keep(longWindow))
	h.next("none")
	h.want(done, h.putWith("other", "latter"))
	h.wantOptions("", "latter")
	for _, id := range ids {
		h.wantResult(id, "")
	}
	h.want(done, h.confirm("none"))
	h.want(done, h.confirmWith("other", "latter"))
	for range 2 {
		h.wantResult("none", "")
		h.wantResult("other", "latter")
		h.finish(ids...)
		h = s.restart(h)
	}
}

// metadataBytes: options and results are any bytes, of jobs with any MessageID. Options of the
// largest size and a result of 4 MiB come back whole.
func metadataBytes(s *store) {
	h := s.metadata()
	noise := backlog(1, 4<<20)[0].payload.value
	ids := hostileIDs()
	values := append(slices.Clone(ids[1:]), noise)
	stores := call{kind: commit}
	confirms := call{kind: commit, accepts: ids[len(ids)/2:], confirms: ids, outputs: map[string]string{}}
	for i, id := range ids {
		stores.stores = append(stores.stores, job{id, 0, text("x")})
		stores.options = append(stores.options, values[i][:min(len(values[i]), workpull.MaxOptionsBytes)])
		confirms.outputs[id] = values[i]
	}
	h.want(done, h.do(stores))
	zeroes := strings.Repeat("\x00", workpull.MaxOptionsBytes)
	h.want(done, h.putWith("zeroes", zeroes))
	h = s.restart(h)
	h.wantOptions(append(stores.options, zeroes)...)
	h.want(done, h.do(confirms))
	h = s.restart(h)
	for i, id := range ids {
		h.wantResult(id, values[i])
	}
}
