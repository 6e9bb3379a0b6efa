package core

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

// writer is the parts storage and handshakes without a Producer.
type writer struct {
	storage
	handshakes handshakes
}

func newWriter(complete bool, stores ...string) *writer {
	w := &writer{handshakes: handshakes{out: &effects{}}}
	w.restart(&effects{}, 1, queueMode{durable: true, complete: complete})
	w.loaded(1, &QueueState{})
	for _, id := range stores {
		h := grantOne(&w.handshakes)
		h.produced(id, Payload{}, nil)
		w.store(h.token)
	}
	return w
}

// next begins the next write, and describes it.
func (w *writer) next(t *testing.T) string {
	require.True(t, w.canWrite())
	if w.beginSave(w.commitPending(min(len(w.pending.stores), w.roomForJobs()))) {
		return fmt.Sprint("save ", w.underWay.operation.Saves[0].ID)
	}
	require.NoError(t, w.beginCommit(&w.handshakes, maxBatch, nil, func(*QueueOperation, []*Job) {}))
	require.False(t, w.canWrite(), "two writes at once")
	o, stores := w.underWay.operation, []string{}
	for _, j := range o.Stores {
		stores = append(stores, j.ID)
	}
	return fmt.Sprint(stores, o.Accepts, o.Confirms)
}

func TestAPlainQueueGetsOneChangeAtATimeAndConfirmationsLast(t *testing.T) {
	for complete, want := range map[bool][]string{
		false: {"[a] [] []", "[] [b] []", "[] [] [c]", "[] [] [d]"},
		true:  {"[a] [b] [c d]", "save e"},
	} {
		w := newWriter(complete, "a")
		w.confirm(&Job{ID: "c"})
		w.confirm(&Job{ID: "d"})
		w.markUnsaved(&Job{ID: "e"})
		w.accept(acceptance{job: &Job{ID: "b"}})
		var got []string
		for ; !w.idle(); w.endWrite(0, nil) {
			got = append(got, w.next(t))
		}
		require.Equal(t, want, got)
	}
}

func TestAFullQueueIsOfferedLessAndLosesNoWrite(t *testing.T) {
	w := newWriter(true, "a", "b", "c", "d")
	w.confirm(&Job{ID: "e"})
	for _, want := range []string{"[a b c d] [] [e]", "[a b] [] [e]", "[a] [] [e]", "[] [] [e]"} {
		require.Equal(t, want, w.next(t))
		w.retrySmaller()
	}
	require.False(t, w.canWrite())
	w.tick()
	for _, want := range []string{"[a] [] [e]", "[b c] [] []", "[d] [] []"} {
		require.Equal(t, want, w.next(t))
		w.endWrite(0, nil)
	}
	require.True(t, w.idle())
}

func TestAJobIsConfirmedOnlyAfterTheFetchOfItsPayload(t *testing.T) {
	w, j := newWriter(true), &Job{ID: "a"}
	w.beginFetch([]*Job{j}, nil, false, 1)
	j.state = jobConfirming
	w.confirm(j)
	require.False(t, w.commitPending(min(len(w.pending.stores), w.roomForJobs())) || w.outcomesStored())
	w.endFetch()
	require.Equal(t, "[] [] [a]", w.next(t))
}

// The queue may have removed such a job by the time of the save.
func TestTheProgressOfAnEndedJobIsNotSaved(t *testing.T) {
	var s storage
	for _, state := range []jobState{jobDelayed, jobConfirming, jobFinished} {
		s.pending.saves = append(s.pending.saves, &Job{state: state, unsaved: true})
	}
	if saved := s.takeSaves(); len(saved) != 1 || saved[0].state != jobDelayed {
		t.Errorf("%d jobs are saved, wanted only the delayed one", len(saved))
	}
}
