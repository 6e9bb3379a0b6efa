package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// A broken pod fails every job at once. An unready one fails its readiness probe, and works.

// evidence is how many jobs that a pod has failed must be done elsewhere before it is paused.
const evidence = 5

// pod is what the world knows of the workers whose names have the same beginning.
type pod struct {
	brokenUntil time.Duration
	finishedAt  time.Duration // when a job was last finished there
	unready     bool
	failed      map[int32]int // for each job, its runs there that were not finished
}

func podName(identity string) string {
	name, _, _ := strings.Cut(identity, "/")
	return name
}

func (w *World) podOf(identity int32) *pod {
	name := podName(w.identities[identity].name)
	if w.pods[name] == nil {
		w.pods[name] = &pod{failed: map[int32]int{}}
	}
	return w.pods[name]
}

// turnProbe lets a pod's probe fail or pass again, and tells the controller as the operator does.
func (w *World) turnProbe(v *process) {
	o := w.podOf(v.identity)
	o.unready = !o.unready
	if w.gone || w.failed {
		return
	}
	var names []string
	for name, o := range w.pods {
		if o.unready {
			names = append(names, name)
		}
	}
	w.handling = event{kind: strike}
	w.core.SetUnready(w.now, names)
	w.settleProducer()
}

// runStart is where and when a job has begun to run.
type runStart struct {
	process *process
	at      time.Duration
}

// judgeRetry checks a job that goes to the pod of its last failure. If another pod is healthy,
// the job has waited for that pod, or its own pod or template is on trial, or its deadline is near. A last attempt does not return to a
// pod that has failed it twice and confirmed nothing, while it has time to wait. A job that has run or was announced elsewhere since may have missed there too.
func (w *World) judgeRetry(b *binding, d *core.Delivery) {
	if d.Attempt == 1 {
		return
	}
	job, _ := w.explain(d.ID)
	if job.Attempt != d.Attempt || len(job.Failures) == 0 {
		return
	}
	last, name := job.Failures[len(job.Failures)-1], podName(w.identities[b.identity].name)
	if podName(last.Worker) != name {
		w.Seen[RetriedElsewhere]++
		return
	}
	s, j := w.core.Snapshot(w.now), &w.jobs[jobNumber(d.ID)]
	elsewhere := func(v *process) bool { return v != nil && podName(w.identities[v.identity].name) != name }
	other := slices.IndexFunc(s.Workers, func(o core.WorkerSnapshot) bool {
		return podName(o.Identity) != name && w.serves(o.Identity, w.laneOf(j)) && o.Since.Before(s.At) && !o.Suspended && !o.Draining && !o.Retired && !o.Unready && o.Pauses == 0
	})
	switch {
	case other < 0, j.last.binding != nil && elsewhere(j.last.binding.process), elsewhere(j.announcedBy):
	case slices.ContainsFunc(j.runs, func(r runStart) bool { return r.at > last.At && elsewhere(r.process) }):
	case w.isWitness(d.ID):
	case j.pastDeadline(2*w.now - last.At):
	case int(d.Attempt) == w.attemptsOf(d.ID) && w.mayMissDeadline(j):
	case int(d.Attempt) == w.attemptsOf(d.ID) && w.failedTwice(name, job.Failures):
		w.fail("no job dies by one pod", "%s has its last attempt at %s again, and %s is healthy", d.ID, name, s.Workers[other].Identity)
	case w.now-last.At < core.OtherPodWait && w.doneElsewhere(name) < evidence:
		w.fail("a retry goes to another pod", "%s returns to %s after %s, and %s is healthy", d.ID, name, w.now-last.At, s.Workers[other].Identity)
	default:
		w.Seen[RetriedAtSamePod]++
	}
}

// mayMissDeadline reports whether a job that waits for another tick may have too little time for its run. The controller
// adds a quarter to the longest run, and doubles the time of a run that a deadline has cut off.
func (w *World) mayMissDeadline(j *job) bool {
	return j.pastDeadline(w.now + retryInterval + w.longestRun*5/2)
}

// failedTwice reports whether the last two failures were at a pod that has finished no job since.
func (w *World) failedTwice(pod string, failures []core.Failure) bool {
	if len(failures) < 2 {
		return false
	}
	first := failures[len(failures)-2]
	return podName(first.Worker) == pod && w.pods[pod].finishedAt < first.At-lease // a confirmation may be slow
}

// doneElsewhere counts the unfinished runs at a pod whose jobs are done.
func (w *World) doneElsewhere(pod string) (done int) {
	if w.pods[pod] == nil { // a canary can be paused before its first run
		return 0
	}
	for n, runs := range w.pods[pod].failed {
		if w.jobs[n].everFinished {
			done += runs
		}
	}
	return done
}

// judgePauses checks that a paused pod asks for no jobs, and that others have done what it failed.
func (w *World) judgePauses(s *core.Snapshot) {
	for i := range s.Workers {
		o := &s.Workers[i]
		if !o.Paused {
			continue
		}
		w.Seen[PausedWorkers]++
		if done := w.doneElsewhere(podName(o.Identity)); done < evidence && !w.pausedForDeaths(podName(o.Identity)) || o.Demand > 0 {
			w.fail("a pod is paused for what others confirm", "%s is paused and asks for %d jobs; %d that it failed are done", o.Identity, o.Demand, done)
		}
	}
}
