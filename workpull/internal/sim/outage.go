package sim

import (
	"slices"
	"time"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, all pods fail every job for a while, or the pods of a new template do. The producer may have a
// circuit breaker, and may be told which pods are canaries.

const (
	notByReturned = "no job dies by returned code alone"
	// longestSpare is the longest wait after a failure that is not charged.
	longestSpare = time.Minute
	// canarySpares is how often canaries may fail a last attempt before it is charged.
	canarySpares = 35
)

// Incidents are the outage, the release and the lanes of a run, and the producer's defenses. The zero value has none.
type Incidents struct {
	// Each job fails that starts from DownAt until UpAt. With FailsSlowly, that takes as long as the job.
	DownAt, UpAt time.Duration
	FailsSlowly  bool
	Breaker      core.Breaker
	// LongBackoffs raises the longest backoff, which also bounds how long the breaker withholds a job.
	LongBackoffs bool
	// Compares makes every second process a canary. With BadRelease, canaries fail each job until faults stop.
	// With Returned, the other processes were started again for the comparison.
	Compares, BadRelease, Returned bool
	Lanes
}

func incidentsFor(seed uint64) (in Incidents) {
	d := draw(seed, Key{Place: placeConfig, Number: 9})
	if d.below(8) == 0 {
		in.DownAt = time.Duration(d.below(15)) * time.Second
		in.UpAt, in.FailsSlowly = in.DownAt+time.Duration(15+d.below(45))*time.Second, d.below(2) == 0
		in.Breaker = core.Breaker{Jobs: []int{0, 1, 3, 3, 10, 10}[d.below(6)]}
		in.LongBackoffs = d.below(3) > 0 && in.Breaker.Jobs > 0
	}
	if d.below(16) == 0 || in.UpAt > 0 && d.below(4) == 0 {
		in.Compares, in.BadRelease, in.Returned = true, d.below(2) == 0, d.below(2) == 0
	}
	if in == (Incidents{}) && d.below(6) == 0 {
		in.Lanes = lanesFor(&d)
	}
	return in
}

func (in Incidents) lastBackoff() time.Duration {
	if in.LongBackoffs {
		return time.Minute
	}
	return lastBackoff
}

// outageBooks are what the producer of this session was told of failures and canaries.
type outageBooks struct {
	breakerBooks
	canaries     []string
	lastGood     []string
	lastAttempts map[string]sparedRuns
}

// sparedRuns counts the uncharged failures of a job's last attempt: those at canaries or returned pods, and those at pods that are not named yet.
type sparedRuns struct{ atCanaries, unnamed int }

func (w *World) isCanary(v *process) bool {
	first, _ := w.groupOf(v.slot)
	return w.opt.Compares && int(first)/max(1, w.opt.Together)%2 == 0
}

// meetsIncident reports whether a job that starts now fails because of the outage or the release.
func (w *World) meetsIncident(v *process) bool {
	return w.now >= w.opt.DownAt && w.now < w.opt.UpAt || w.opt.BadRelease && w.isCanary(v)
}

// compare names the pods of both templates, as the operator does.
func (w *World) compare() {
	if !w.opt.Compares {
		return
	}
	var set canary.Set
	for _, v := range slices.Backward(w.processes) {
		pods := &set.LastGood
		if w.isCanary(v) {
			pods = &set.Canaries
		}
		if name := podName(w.identities[v.identity].name); !slices.Contains(*pods, name) {
			*pods = append(*pods, name)
		}
	}
	w.outage.canaries, w.outage.lastGood = set.Canaries, set.LastGood
	t := w.core.Compare(w.now, []canary.Set{{Name: "release", Canaries: set.Canaries, LastGood: set.LastGood, Against: "old", Returned: w.opt.Returned}})[0]
	if uint64(t.Jobs) > max(t.Failed, 1) || t.Stage == canary.Bad && len(set.LastGood) == 0 {
		w.fail("a tally counts what has happened", "it is %+v", t)
	}
}

// pausedForDeaths reports whether a pod is a canary, and enough jobs that cannot run again have failed at canaries.
func (w *World) pausedForDeaths(pod string) bool {
	failed := 0
	for _, name := range w.outage.canaries {
		if books := w.pods[name]; books != nil {
			for _, runs := range books.failed {
				failed += runs
			}
		}
	}
	return slices.Contains(w.outage.canaries, pod) && failed >= evidence && w.Seen[DeadLetters] >= evidence
}

// isWitness reports whether a job may run at the pod of its last failure, because the comparison needs a run at its template.
func (w *World) isWitness(id string) bool { return w.opt.Compares && w.core.Job(id).IsWitness() }

// spared reports whether the producer says that it has not charged the failure of an attempt. judgeFailure asks for the cause.
func (w *World) spared(attempt uint32, s *core.Explanation) bool {
	return w.opt.Compares && s.Spared && s.Attempt == attempt
}

// judgeFailure checks whether a failure that the producer has just recorded had to be charged. If the outcome is late, the
// producer may have forgotten its pod.
func (w *World) judgeFailure(j *job, attempt uint32, s *core.Explanation, late bool) {
	w.noteBackoff(j, s, late)
	if !w.opt.Compares {
		return
	}
	o, runs := &w.outage, w.outage.lastAttempts[j.id]
	last := attempt > 1 && int(attempt) == w.attemptsOf(j.id)
	pod := podName(s.Failures[len(s.Failures)-1].Worker)
	atCanary, atReturned := last && slices.Contains(o.canaries, pod), last && w.opt.Returned && slices.Contains(o.lastGood, pod)
	switch {
	case s.Attempt > attempt && atCanary && !late && !w.met(j, false) && runs.atCanaries < canarySpares:
		w.fail("no job dies by canaries alone", "%s is %+v", j.id, *s)
	case s.Attempt > attempt && atReturned && !late && !w.met(j, true) && runs.atCanaries < canarySpares:
		w.fail(notByReturned, "%s is %+v", j.id, *s)
	case s.Attempt > attempt:
		runs = sparedRuns{} // a job that begins again is charged before its next last attempt
	case s.Due > w.now+longestSpare || s.State != core.StateDelayed && !late:
		w.fail("a spared job waits a little", "%s is %+v", j.id, *s)
	case atCanary, atReturned:
		w.Seen[SparedAtCanary]++
		runs.atCanaries++
	case slices.Contains(o.canaries, pod) && w.attemptsOf(j.id) != 1, slices.Contains(o.lastGood, pod) && w.met(j, true): // a witness
		w.Seen[SparedWitness]++
		runs.atCanaries++
	case w.opt.complete() && w.epoch > 1 && o.canaries == nil && runs.unnamed < 6: // a new producer knows no canaries yet
		runs.unnamed++
	default:
		w.fail("a spared failure has a cause", "%s is %+v", j.id, *s)
	}
	o.note(j, runs)
}

// overruled reports whether a job that was declared dead waits for a canary, which it must if only returned code has had it.
func (w *World) overruled(j *job, attempt uint32, s *core.Explanation) bool {
	o := &w.outage
	if !w.opt.Returned || w.attemptsOf(j.id) == 1 || !slices.Contains(o.lastGood, podName(s.Failures[len(s.Failures)-1].Worker)) {
		return false
	}
	runs, spared := o.lastAttempts[j.id], w.spared(attempt, s)
	if !spared && !w.met(j, true) && runs.atCanaries < canarySpares {
		w.fail(notByReturned, "%s is %+v", j.id, *s)
	}
	runs.atCanaries++
	o.note(j, runs)
	return spared
}

func (o *outageBooks) note(j *job, runs sparedRuns) {
	if o.lastAttempts == nil {
		o.lastAttempts = map[string]sparedRuns{}
	}
	o.lastAttempts[j.id] = runs
}

// met reports whether a canary has had the job, or else a worker of the last good template.
func (w *World) met(j *job, canary bool) bool {
	return slices.ContainsFunc(w.bindings, func(b *binding) bool {
		return b != nil && b != refused && w.isCanary(b.process) == canary && slices.ContainsFunc(b.entries, func(en entry) bool { return en.job == jobNumber(j.id) })
	})
}
