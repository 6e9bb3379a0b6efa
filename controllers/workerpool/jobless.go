package workerpool

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/internal/compare"
)

const (
	// abandonedAfter is how long a producer is down until its workers give up room without it. They may have finished jobs
	// that are not confirmed, and that then run again.
	abandonedAfter = time.Minute
	// askEvery and askedAtOnce bound the requests to the workers of one pool.
	askEvery, askedAtOnce = 2 * time.Second, 8
)

// jobless has what workers without a producer have said of their jobs. They cannot get another one, so their own answer is enough.
type jobless struct {
	answers map[types.UID]answer
	askedAt time.Time
}

type answer struct {
	noJob bool
	at    time.Time
}

func (j jobless) ever(uid types.UID) bool { return j.answers[uid].noJob }

// at reports whether a worker has said at that moment that it runs no job. Only that allows its deletion, because the
// producer may be back before its status says so.
func (j jobless) at(uid types.UID, now time.Time) bool {
	return j.ever(uid) && j.answers[uid].at.Equal(now)
}

// abandoned reports whether the producer has been down or deleted for so long that its workers give up room without it.
func (s *state) abandoned() bool {
	if !s.producer {
		return !s.producerAnswers() && !s.within(s.producerGone, abandonedAfter)
	}
	return s.producerWaits != "" && !s.producerAnswers() && !s.within(s.producerLeft, abandonedAfter)
}

// asksWorkers reports whether the workers have to say for themselves that they can leave.
func (s *state) asksWorkers() bool { return s.abandoned() && (s.yield.Again > 0 || s.budget.Owes) }

// owedPlaces is the number of abandoned workers whose places in the budget other pools wait for.
func (s *state) owedPlaces() int {
	if !s.abandoned() || !s.budget.Owes {
		return 0
	}
	return len(podsThat(s.workers, worker.present)) - s.yield.seat.Share
}

// askWorkers asks those that are about to be deleted, and then those whose answers are oldest.
func (r *Reconciler) askWorkers(ctx context.Context, s *state) jobless {
	if !s.asksWorkers() {
		return jobless{}
	}
	last := s.jobless
	if s.lookAgain(askEvery); s.within(last.askedAt, askEvery) {
		return last
	}
	next := jobless{answers: map[types.UID]answer{}, askedAt: s.now}
	workers := podsThat(s.workers, func(w worker) bool { return w.present() && !s.cannotHoldJob(w) })
	for _, w := range workers {
		next.answers[w.pod.UID] = last.answers[w.pod.UID]
	}
	slices.SortStableFunc(workers, func(a, b worker) int {
		return cmp.Or(compare.TrueFirst(s.yield.leaves(a.pod.UID), s.yield.leaves(b.pod.UID)), last.answers[a.pod.UID].at.Compare(last.answers[b.pod.UID].at))
	})
	noJob := make([]bool, min(len(workers), askedAtOnce))
	var asking sync.WaitGroup
	for i := range noJob {
		asking.Go(func() { noJob[i] = r.RunsNoJob(ctx, workers[i].pod) })
	}
	asking.Wait()
	for i := range noJob {
		next.answers[workers[i].pod.UID] = answer{noJob[i], s.now}
	}
	return next
}
