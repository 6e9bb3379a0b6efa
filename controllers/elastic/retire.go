package elastic

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/runtime/control"
)

// standing says who retired a pod, and whether it may be deleted. It is zero for a pod that gets jobs.
type standing int

const (
	// retired pods were retired by this operator, which releases them if they stay after all.
	retired standing = iota + 1
	// retiredByOthers: a person retired the pod, or an earlier operator process.
	retiredByOthers
	// deletable pods are retired and have no job. New jobs do not bring them back, because the
	// reconciler of their pool may be deleting them.
	deletable
)

// intent says what happens to a pod that is to leave and turns out to have a job.
type intent int

const (
	// unlessBusy: it stays, and gets more jobs.
	unlessBusy intent = iota + 1
	// whenDone: it gets no more jobs, and leaves when it has finished.
	whenDone
)

// retire has the producer give no more jobs to the pods that are to leave, and notes which of them
// have none. It releases the pods that stay, because they got a job in the meantime or are needed
// again.
func (s *scaler) retire(ctx context.Context, producer Control, l *survey) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	release := map[types.UID]bool{}
	for uid, standing := range s.standing {
		if !l.there(uid) || standing == retired && l.leaves[uid] == 0 {
			release[uid] = true
		}
	}
	var ask []types.UID
	for _, uid := range slices.Sorted(maps.Keys(l.leaves)) {
		if h := l.holdings[uid]; l.leaves[uid] == whenDone && h != nil && h.retired && h.jobs > 0 {
			continue // it is not done yet
		}
		ask = append(ask, uid)
		if s.standing[uid] == 0 {
			s.standing[uid] = retired // also when there is no answer: the producer may have done it
		}
	}
	if len(ask) > 0 {
		answers, err := producer.RetirePods(ctx, texts(ask)...)
		if err != nil {
			return fmt.Errorf("retire surplus workers: %w", err)
		}
		for i, uid := range ask {
			switch {
			case l.empty(uid, answers[i]):
				s.standing[uid] = deletable
			case l.leaves[uid] == unlessBusy:
				release[uid] = true
			}
		}
	}
	if len(release) == 0 {
		return nil
	}
	if err := producer.ReleasePods(ctx, texts(slices.Sorted(maps.Keys(release)))...); err != nil {
		return fmt.Errorf("release workers that are needed again: %w", err)
	}
	for uid := range release {
		delete(s.standing, uid)
		s.released[uid] = l.now
	}
	return nil
}

// empty reports whether a retired pod has no job. A controller that has just begun does not know the
// jobs of workers that have yet to register with it.
func (l *survey) empty(uid types.UID, r control.PodRetirement) bool {
	return l.session == r.Session && r.Workers >= l.workers[uid] && r.Held == 0
}

func texts(uids []types.UID) []string {
	out := make([]string, len(uids))
	for i, uid := range uids {
		out[i] = string(uid)
	}
	return out
}
