package workerbudget

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// offeredFor is how long a pool may leave its first place unused. Then it goes to the end of the line.
const offeredFor = 10 * time.Second

// Pool is a WorkerPool as the owner of its pods sees it.
type Pool struct {
	// Budget is spec.budget.name, and Weight is spec.budget.share.
	Budget string
	Weight int32
	// Producer is the name of its Producer.
	Producer string
	// Pod is what a new pod requests. Used is the sum of the requests of all pods that hold a place.
	Pod, Used corev1.ResourceList
	// Frozen: no decisions are made for the pool, because it is invalid or deleted. Its pods still count.
	Frozen bool
	// Revision names its template. With another one, the failures of its pods are forgotten.
	Revision string
	// Abandoned is true if its producer has been down for so long that workers without a job give way.
	Abandoned bool
	// ExpectsRoom is true while room is made for its first pod, on the nodes or in a quota.
	ExpectsRoom bool
	// WasStarved is true if its status says so, which may be from before a restart.
	WasStarved bool
}

// Demand is what a pool would do without its budget. All counts are pods.
type Demand struct {
	// Min is the minReplicas in effect. Need is the number for the jobs and that minimum. Want also includes idle and
	// spare workers.
	Min, Need, Want int
	// Has is the number of pods that are not sure to leave. Retired workers that could get jobs again count.
	Has int
	// Finishing counts the pods that are not in Has, and that leave when their jobs have ended.
	Finishing int
	// Ready has, for each ready pod of Has, the time at which it became ready.
	Ready []time.Time
	// Broken counts the pods of Has that cannot start or do not work. Refused is true if the API server refuses more.
	Broken  int
	Refused bool
	// Unscheduled counts the pods of Has without a node.
	Unscheduled int
	// Silent: the producer does not say which workers have jobs.
	Silent bool
	// StartTime is how long a pod takes to become ready. JobTime is how long a waiting job is expected to take, which grows
	// while no job ends. UsualJob is the mean of finished ones. LastArrival is when the producer accepted its last job.
	// Each is zero if it is not known.
	StartTime, JobTime, UsualJob time.Duration
	LastArrival                  time.Time
	// JobStarts has, for each worker that runs jobs, when the oldest began.
	JobStarts []time.Time
}

// member is a pool in the account of its budget.
type member struct {
	name string
	Pool
	size, used int64 // Pod and Used, in the unit of the budget's resource

	decided  bool  // claim is set
	claim    claim // without size, weight and had
	share    int
	standing Standing

	askedAt                               time.Time
	jobTime, usualJob, startTime, minTurn time.Duration

	placed      int  // the pods of the claim that have a node
	awaitedNode bool // it has had only pending pods for long
	delay       delay
	hunger      hunger

	flow   flow
	tenure tenure
	trust  trust
}

// tenure is the history of a pool's first place.
type tenure struct {
	waits   time.Time // since when the pool has needed a worker and has had none
	offered time.Time // since when it could have created the pod
	ready   time.Time // when its first worker became ready
	failed  time.Time // when a pod first failed since the pool last had no pod
}

// ask sets the claim from a demand. A ready worker keeps its place for minTurn. The turn of the pool is longer by the
// factor stretch.
func (m *member) ask(d *Demand, minTurn time.Duration, stretch float64, now time.Time) {
	most := m.trust.advance(d, m.share, m.standing.Open, m.ExpectsRoom, now)
	if d.Silent { // the pool must not grow, because only its producer could retire the new workers
		most = min(most, max(d.Has, d.Min, m.share))
	}
	c := claim{min: min(d.Min, most), need: min(max(m.flow.need(d, now), d.Min), most), has: d.Has, finishing: d.Finishing}
	c.want, c.kept = max(d.Want, c.need), min(c.min, d.Has)
	if d.Silent {
		c.kept, c.want = d.Has, max(min(c.want, most), d.Has)
	}
	for _, since := range d.Ready {
		if now.Sub(since) < minTurn && c.young < c.need {
			c.young++
		}
	}
	if d.Silent && m.Abandoned {
		c = claim{has: d.Has, want: c.want}
	}
	if m.placed = d.Has - d.Unscheduled; m.awaitedNode && m.placed > 0 { // the wait for a node was no part of its turn
		m.tenure = tenure{}
	}
	m.awaitedNode = m.placed == 0 && d.Need > 0 && (m.awaitedNode || d.Broken > 0)
	m.tenure.advance(d, m.share > 0 && m.standing.Open, now)
	c.turn, c.since = m.tenure.turn(d, time.Duration(stretch*float64(minTurn)), now)
	if m.ExpectsRoom && m.placed == 0 && m.share > 0 {
		c.turn = inTurn // or it might lose its place just before it gets a node
	}
	m.claim, m.decided, m.jobTime, m.startTime, m.minTurn = c, true, d.JobTime, d.StartTime, minTurn
	m.askedAt, m.usualJob = now, d.UsualJob
	m.delay.advance(m.waitsForPlace(), minTurn, now)
}

// waitsForPlace reports whether pods of other pools keep the pool from using its share.
func (m *member) waitsForPlace() bool {
	return m.share > m.claim.has && !m.standing.Open && !m.standing.Full
}

func (t *tenure) advance(d *Demand, offered bool, now time.Time) {
	switch {
	case d.Has > 0:
		*t = tenure{ready: t.ready, failed: t.failed}
		if t.failed.IsZero() && d.Broken > 0 {
			t.failed = now
		}
		if t.ready.IsZero() && len(d.Ready) > 0 {
			t.ready = slices.MinFunc(d.Ready, time.Time.Compare)
		}
	case d.Need == 0:
		*t = tenure{}
	case t.waits.IsZero(), !t.offered.IsZero() && now.Sub(t.offered) >= offeredFor:
		*t = tenure{waits: now}
	case !offered:
		t.offered = time.Time{}
	case t.offered.IsZero():
		t.offered = now
	}
}

// turn returns the state of the pool's first place. A pool whose last worker is retired but still busy does not
// count as waiting yet. Otherwise two pools would retire each other's workers by turns, and neither worker would leave.
func (t *tenure) turn(d *Demand, length time.Duration, now time.Time) (turn, time.Time) {
	switch {
	case d.Has == 0:
		return waiting, t.waits
	case t.ready.IsZero() && t.failed.IsZero(), !t.ready.IsZero() && now.Sub(t.ready) < length:
		return inTurn, t.ready
	case t.ready.IsZero() && d.Unscheduled == 0 && now.Sub(t.failed) < failingTry: // the fault may pass, or else the status gets its cause
		return inTurn, t.ready
	default:
		return turnOver, t.ready
	}
}
