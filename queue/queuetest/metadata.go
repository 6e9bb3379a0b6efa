package queuetest

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/workpull/operator/workpull"
)

// metadata begins a subtest about options, with a long window.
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

// wantOptions fails unless a load returns one job for each of these options.
func (h *history) wantOptions(wanted ...string) {
	h.Helper()
	r := h.load()
	if !slices.EqualFunc(r.jobs, wanted, func(j held, options string) bool { return j.options == options }) {
		h.Fatalf("%s, wanted the options %.40q", r, wanted)
	}
}

// withMetadata adds options to some stores of a random call.
func withMetadata(dice *rand.Rand, c call, writer string) call {
	for range c.stores {
		c.options = append(c.options, []string{"", "options " + writer}[dice.IntN(2)])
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

// metadataAtomic: a batch that is refused or fenced writes no options.
func metadataAtomic(s *store) {
	old := s.metadata()
	old.next("a")
	c := call{
		kind: commit, stores: []job{{"b", 0, text("b")}, {"c", 0, text("c")}}, options: []string{"refused", "refused"},
		confirms: []string{"a", "b", "never"},
	}
	old.want(conflict, old.do(c))
	old.next("c")
	old.wantOptions("", "")
	h := old.other(s.open())
	h.load()
	c.confirms = c.confirms[:2]
	old.want(fenced, old.do(c))
	old.want(fenced, old.putWith("b", "fenced"))
	h.next("b") // under the sequence that the refused job would have had
	h.wantOptions("", "", "")
}

// metadataOfReusedID: a new job does not get the options of a forgotten job with its MessageID.
func metadataOfReusedID(s *store) {
	h := s.metadata()
	h.want(done, h.keep(0))
	ids := []string{"none", "other"}
	for _, id := range ids {
		h.want(done, h.putWith(id, "former"))
		h.want(done, h.accept(id))
		h.want(done, h.confirm(id))
	}
	h.load()
	h.want(done, h.keep(longWindow))
	h.next("none")
	h.want(done, h.putWith("other", "latter"))
	h.wantOptions("", "latter")
}

// metadataBytes: options are any bytes, of jobs with any MessageID. Those of the largest size come back whole.
func metadataBytes(s *store) {
	h := s.metadata()
	noise := backlog(1, workpull.MaxOptionsBytes)[0].payload.value
	ids := hostileIDs()
	values := append(slices.Clone(ids[1:]), noise)
	stores := call{kind: commit}
	for i, id := range ids {
		stores.stores = append(stores.stores, job{id, 0, text("x")})
		stores.options = append(stores.options, values[i][:min(len(values[i]), workpull.MaxOptionsBytes)])
	}
	h.want(done, h.do(stores))
	zeroes := strings.Repeat("\x00", workpull.MaxOptionsBytes)
	h.want(done, h.putWith("zeroes", zeroes))
	h = s.restart(h)
	h.wantOptions(append(stores.options, zeroes)...)
}
