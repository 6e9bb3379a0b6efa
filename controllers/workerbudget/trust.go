package workerbudget

import (
	"cmp"
	"math"
	"time"
)

const (
	// A pool keeps a place for so long after its pod there was found broken. A pod without a node may be waiting for a
	// new one, which takes minutes.
	failingTry, pendingTry, firstPendingTry = time.Minute, 4 * time.Minute, 9 * time.Minute
	// The pause between two tries doubles from firstPause to longestPause.
	firstPause, longestPause = 2 * time.Minute, 16 * time.Minute
)

// trust bounds what a pool with failing pods may claim against other pools: its working pods, and one place for a try.
// Between tries it gives that place back. The bound stays when the failed pods are gone, because their replacements look
// healthy at first.
type trust struct {
	pods   int       // with the place for a try; 0 while no pod fails
	failed time.Time // when a pod of this try was first found broken
	pause  time.Duration
	retry  time.Time // the end of that pause
	most   int       // the result of the last advance
}

// advance returns the most pods that the pool may claim. No try ends while room is being made for it. A try ends early
// when the pool has lost its place, because another turn would cost the others a worker again. With open, the budget has
// room for another pod of the pool.
func (t *trust) advance(d *Demand, share int, open, expectsRoom bool, now time.Time) int {
	if len(d.Ready) >= t.pods {
		*t = trust{}
	}
	if !t.failed.IsZero() && d.Has == 0 && d.Need > 0 && share == 0 && !expectsRoom {
		t.rest(now)
	}
	if d.Broken > 0 || d.Refused {
		if pods := d.Has - d.Broken + 1; t.pods == 0 || pods < t.pods {
			*t = trust{pods: pods} // the failure of a second pod must not keep the pool from its first
		}
		switch {
		case now.Before(t.retry):
		case d.Broken == 0 && (share <= d.Has || !open): // the refusal is an old one, and the pool cannot try yet
			t.failed = time.Time{}
		case t.failed.IsZero() || expectsRoom:
			t.failed = now
		case now.Sub(t.failed) >= tryFor(d):
			t.rest(now)
		}
	}
	if t.most = cmp.Or(t.pods, math.MaxInt); now.Before(t.retry) {
		t.most--
	}
	return t.most
}

func (t *trust) rest(now time.Time) {
	t.pause = min(max(2*t.pause, firstPause), longestPause)
	t.failed, t.retry = time.Time{}, now.Add(t.pause)
}

func tryFor(d *Demand) time.Duration {
	switch {
	case d.Unscheduled == 0:
		return failingTry
	case d.Unscheduled < d.Has:
		return pendingTry
	}
	return firstPendingTry
}
