package room

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	// settleFor is how long a pod has to take room that has become free. The scheduler's backoff is at most 10 s.
	settleFor = 15 * time.Second
	// holdFor is how long the pools are held at most while the chosen workers are not deleted.
	holdFor = 45 * time.Second
	// keptForRollout is how long room stays free for the next pod of a producer's rollout.
	keptForRollout = time.Minute
	// vainTries is how often all that a pod needs is freed without effect before a pause.
	vainTries                = 3
	firstPause, longestPause = 5 * time.Minute, 6 * time.Hour
)

// claimant is a Producer or a pool.
type claimant struct{ producer, pool string }

type phase int

const (
	// choosing: no worker leaves yet, or the chosen ones finish their jobs.
	choosing phase = iota
	// holding: they have none, and the pools remove their pending pods.
	holding
	// deleting: the chosen workers are deleted, and the pod may take their room.
	deleting
	// keeping: it has, and the producer's next pod will need the room of its predecessor.
	keeping
)

// clearing makes room for one pod.
type clearing struct {
	claimant
	claim *Claim
	owner *report // that has the claim
	had   int     // the workers of a claiming pool

	began, due time.Time // no worker is chosen before due
	lapses     time.Time // while a pool has no waiting pod, none is chosen after this time
	pause      time.Duration
	expects    bool

	phase    phase
	until    time.Time // the end of a phase after choosing
	choice   *choice
	chosenAt time.Time
	retired  map[types.UID]bool
	present  int // the chosen workers that still exist

	tries map[string]try // in vain, by place
	vain  int            // the thorough ones since the last pause

	// refused is claim.missing as it was first seen, and heldThen what the workers held in the quota at that time.
	refused, heldThen amounts

	workers          int // in the namespace
	freedAt, retryAt time.Time
}

// try is what is known of a place where room was made in vain. Pods that the operator does not see may be there.
type try struct {
	// ceiling is the most that workers may hold there, so that all that the pod needs is free.
	ceiling amounts
	// thorough is true if that was reached, or no more workers could leave.
	thorough bool
}

func newClearing(who claimant, claim *Claim, owner *report, now time.Time) *clearing {
	// The other pools report within the first poll.
	return &clearing{claimant: who, claim: claim, owner: owner, had: owner.working(), began: now, due: now.Add(slowPoll), tries: map[string]try{}}
}

// isFor reports whether a producer's claim is about the same pod.
func (c *clearing) isFor(claim *Claim) bool {
	return c.phase != keeping && c.claim.inQuota() == claim.inQuota() && (claim.inQuota() || claim.pod.UID == c.claim.pod.UID)
}

// keepsRoom is called when a producer's pod no longer waits. It reports whether the room stays free for the next one.
func (c *clearing) keepsRoom(rolls bool, now time.Time) bool {
	if c.phase == deleting {
		c.phase, c.until, c.retired = keeping, now.Add(keptForRollout), nil
	}
	return c.phase == keeping && rolls && now.Before(c.until)
}

func (c *clearing) outage() bool {
	return c.producer != "" && c.owner.Producer.Down && c.phase != keeping
}

// forFirstPod reports whether a pool claims room because it has no worker. For its further pods, workers only move.
func (c *clearing) forFirstPod() bool { return c.pool != "" && c.had == 0 }

func (c *clearing) rank() int {
	switch {
	case c.producer != "":
		return 0
	case c.forFirstPod():
		return 1
	}
	return 2
}

// asks reports whether workers of a pool may have to leave.
func (c *clearing) asks(r *report) bool {
	if c.producer != "" {
		return r.Producer.Name == c.producer
	}
	return r.name != c.pool && r.Budget == c.owner.Budget
}

func (c *clearing) advance(s *survey) {
	c.noteDepartures(s)
	if c.phase == holding || c.phase == deleting {
		c.watch(s)
	}
	if c.phase == choosing {
		c.choose(s)
	}
	if c.phase == holding && c.mayDelete(s) {
		c.phase = deleting
	}
	if c.choice != nil {
		for uid := range c.choice.workers {
			s.taken[uid] = true
		}
	}
}

func (c *clearing) noteDepartures(s *survey) {
	workers := 0
	for _, r := range s.pools {
		workers += len(r.Workers)
	}
	if workers < c.workers {
		c.freedAt, c.retryAt = s.now, time.Time{}
	}
	if c.workers = workers; !maps.Equal(c.refused, c.claim.missing) {
		c.refused, c.heldThen = c.claim.missing, s.heldAt(c.claim, "")
	}
}

// choose chooses workers and retires them. When they have no jobs, it holds the pools.
func (c *clearing) choose(s *survey) {
	early := s.now.Before(c.due) || !c.outage() && !c.claim.inQuota() && s.now.Sub(c.waitsSince()) < NodeAwaitedFor
	// The chosen workers might keep the pool's next pod out of its budget.
	if lapsed := c.pool != "" && c.owner.Claim == nil && s.now.After(c.lapses); early || lapsed {
		c.choice, c.retired, c.expects = nil, nil, c.forFirstPod() && c.pause == 0
		return
	}
	if !c.claim.inQuota() && s.now.Sub(c.freedAt) >= settleFor && (c.producer != "" || c.owner.Claim != nil) {
		s.noteUnseen(c.claim)
	}
	chosen := c.pick(s)
	queued := slices.ContainsFunc(s.clearings, func(other *clearing) bool { return other.choice != nil && other.asks(c.owner) })
	if c.expects = c.forFirstPod() && (chosen != nil || queued); chosen == nil {
		c.choice, c.retired = nil, nil
		if c.vain > 0 {
			c.rest(s.now)
		}
		maps.DeleteFunc(c.tries, func(_ string, t try) bool { return t.thorough }) // no other place is left to try
		return
	}
	if c.choice == nil || c.choice.place != chosen.place {
		c.chosenAt = s.now
	}
	c.choice, c.retired = chosen, chosen.toRetire(c.retired, s.now)
	waits := c.producer != "" && c.owner.Producer.Frees || c.pool != "" && c.owner.Claim == nil ||
		slices.ContainsFunc(s.clearings, func(other *clearing) bool { return other.phase != choosing })
	if chosen.wait == 0 && !waits {
		c.phase, c.until, c.present = holding, s.now.Add(holdFor), len(chosen.workers)
		if _, tried := c.tries[chosen.place]; !tried {
			chosen.ceiling = s.heldAt(c.claim, chosen.place).minus(c.claim.needs)
		}
	}
}

func (c *clearing) waitsSince() time.Time {
	if created := c.claim.pod.CreationTimestamp.Time; created.Before(c.began) {
		return created
	}
	return c.began
}

// watch ends the hold if a chosen worker has got a last job, or the room was of no use.
func (c *clearing) watch(s *survey) {
	present, ending := 0, false
	for _, w := range s.workers {
		if c.choice.workers[w.uid()] == nil {
			continue
		}
		if present, ending = present+1, ending || w.Ending; c.phase == holding && w.Remaining > 0 {
			c.phase = choosing
			return
		}
	}
	if c.phase == deleting && (ending || present < c.present) {
		c.until = s.now.Add(settleFor)
	}
	if c.present = present; s.now.Before(c.until) {
		return
	}
	c.tries[c.choice.place] = c.choice.try
	if c.choice.thorough {
		c.vain++
	}
	if c.phase, c.choice, c.retired = choosing, nil, nil; c.vain >= vainTries {
		c.rest(s.now)
	}
}

// rest begins a pause, unless the producer is down.
func (c *clearing) rest(now time.Time) {
	if c.vain = 0; !c.outage() {
		c.pause = min(max(2*c.pause, firstPause), longestPause)
		c.due = now.Add(c.pause)
	}
}

// mayDelete reports whether the chosen workers are empty, and no other pod would take their room. A pool that does not
// follow its order is awaited for one poll.
func (c *clearing) mayDelete(s *survey) bool {
	patient := s.now.Before(c.until.Add(slowPoll - holdFor))
	for _, r := range s.pools {
		held := patient && c.holds(s, r)
		if held && r != s.caller && r.told.HeldFor == "" {
			return false
		}
		for i := range r.Workers {
			if w := &r.Workers[i]; c.retired[w.uid()] && !w.Empty || held && !c.retired[w.uid()] && c.isRival(s, w) {
				return false
			}
		}
	}
	return true
}

// holds reports whether a pool may create no pod. While their producer is down, its workers are of no use.
func (c *clearing) holds(s *survey, r *report) bool {
	switch {
	case c.phase == keeping:
		return c.asks(r)
	case c.outage() && c.asks(r):
		return true
	case c.phase == choosing || r.name == c.pool:
		return false
	}
	// Admission rules may add requests to those of the template.
	takes := sizeOf(r.Template).overlaps(c.claim.needs) || len(r.Workers) > 0 && r.Workers[0].holds().overlaps(c.claim.needs)
	return takes && s.admits(c.choice.place, r.Template)
}

// isRival reports whether a worker is pending, and could take the room that is being freed on a node.
func (c *clearing) isRival(s *survey, w *Worker) bool {
	return (c.phase == holding || c.phase == deleting) && !c.claim.inQuota() && !w.placed() &&
		w.holds().overlaps(c.claim.needs) && s.admits(c.choice.place, w.Pod)
}

// retries reports whether a refused pod is to be tried now, and notes that. The clearing may be nil.
func (c *clearing) retries(now time.Time) bool {
	if c == nil || !c.claim.inQuota() || c.phase == keeping || now.Before(c.retryAt) {
		return false
	}
	switch {
	case now.Sub(c.freedAt) < settleFor:
		c.retryAt = now.Add(fastPoll)
	case c.choice != nil || c.outage(): // an administrator may raise the quota
		c.retryAt = now.Add(reportLasts)
	default:
		return false
	}
	return true
}

// podInWords names the waiting pod for the status of a pool.
func (c *clearing) podInWords(r *report) string {
	switch c.producer {
	case "":
		return "a pod of pool " + c.pool
	case r.Producer.Name:
		return "the producer's pod"
	}
	return "a pod of Producer " + c.producer
}

// why is the reason for the deletion of a pool's worker.
func (c *clearing) why(r *report) string {
	switch c.producer {
	case "":
		return "pool " + c.pool + " needs its room"
	case r.Producer.Name:
		return ForProducer
	}
	return "Producer " + c.producer + " needs its room"
}

// ForProducer is the reason for the deletion of a worker whose own producer needs its room.
const ForProducer = "the producer needs its room"
