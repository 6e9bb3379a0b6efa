package chaos

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// confirming is how long the confirmation of a finished job may be on its way, on a busy machine.
	confirming = 2 * time.Second
	// resuming is how long a connection may stay silent after a short cut.
	resuming = 10 * time.Second
	// stopping is how long the process of a pod may outlive a forced deletion, on a busy machine.
	stopping = 30 * time.Second
	// ReplicaLag is how far a streaming replica may be behind, on a busy machine.
	ReplicaLag = 2 * time.Second
)

// Fault is a fault that took place.
type Fault struct {
	Kind     Kind
	From, To time.Time
	Pod      string // UID of the worker's pod that it hit, if it hit only that
	Node     string // the node that it cut off
}

// Attempt is one call of a handler, as its worker recorded it.
type Attempt struct {
	Job        string
	Pod, Node  string    // the pod's UID, and its node
	Start, End time.Time // End is zero if the process ended first
	Completed  bool      // the handler returned no error
	Broken     bool      // a broken worker failed it at once, so it is no run
}

// Outcome is what is known after a run.
type Outcome struct {
	Seed        uint64
	Duration    time.Duration // of the load
	MaxReplicas int
	Kinds       []Kind // the faults that must take place
	Faults      []Fault
	Calls       []Call // of a client that submits one job at a time, or nil
	Accepted    []Job
	States      map[string]string // the producer's last answer for each job
	Attempts    []Attempt         // in order of start
	Pods        int               // worker pods that were created
}

// Check returns a summary of the run, and a sentence for each violation of a rule.
func (o Outcome) Check() (summary string, violations []string) {
	violated := func(format string, args ...any) { violations = append(violations, fmt.Sprintf(format, args...)) }
	runs := map[string][]Attempt{}
	failed := 0
	for _, a := range o.Attempts {
		if a.Broken {
			failed++
			continue
		}
		runs[a.Job] = append(runs[a.Job], a)
	}

	states, causes, twice := map[string]int{}, map[Kind]int{}, 0
	for _, job := range o.Accepted {
		state, runs := o.States[job.ID], runs[job.ID]
		states[state]++
		switch {
		case state == "dead":
			violated("job %s is dead", job.ID)
		case state != "confirmed":
			violated("job %s is lost: its state is %q", job.ID, state)
		case !slices.ContainsFunc(runs, func(a Attempt) bool { return a.Completed }):
			violated("job %s is lost: it is confirmed, but no worker completed it", job.ID)
		}
		if len(runs) > 1 {
			twice++
		}
		for i := 1; i < len(runs); i++ {
			first, again := runs[i-1], runs[i].Start
			if cause, ok := o.cause(job, first, again); ok {
				causes[cause]++
				continue
			}
			violated("job %s ran again at %s, and no fault explains that: its run from %s was in pod %s on %s",
				job.ID, again.Format(time.StampMilli), first.Start.Format(time.StampMilli), first.Pod, first.Node)
		}
	}

	faults := map[Kind]int{}
	for _, f := range o.Faults {
		faults[f.Kind]++
		if !o.hitAJob(f) {
			violated("the %s at %s had no effect: it hit no job", f.Kind, f.From.Format(time.StampMilli))
		}
	}
	for _, kind := range o.Kinds {
		if faults[kind] == 0 {
			violated("no %s took place", kind)
		}
	}
	for _, call := range o.Calls {
		if call.Error != "" {
			violated("the client failed to submit job %s at %s: %s", call.Job, call.To.Format(time.StampMilli), call.Error)
		}
	}
	if o.Pods > o.podBound() {
		violated("%d pods were created, want at most %d", o.Pods, o.podBound())
	}

	summary = fmt.Sprintf(`seed %d, %s
faults: %d (%s)
jobs: %d accepted, %d confirmed, %d dead
attempts that broken workers failed: %d
jobs that ran more than once: %d (repeats by fault: %s)
worker pods created: %d, of at most %d`,
		o.Seed, o.Duration.Round(time.Second), len(o.Faults), byKind(faults),
		len(o.Accepted), states["confirmed"], states["dead"], failed, twice, byKind(causes), o.Pods, o.podBound())
	if o.Calls != nil {
		summary += "\n" + o.pauses()
	}
	return summary, violations
}

// podBound is maxReplicas × (peaks of the load + lost or drained nodes of workers + new templates) + the number of other faults.
// A peak can grow the pool to its limit, and a node can have all of its pods. The backlog after an outage is a peak.
func (o Outcome) podBound() int {
	bound := o.MaxReplicas * int((o.Duration+wave-1)/wave)
	for _, f := range o.Faults {
		switch f.Kind {
		case LongCut, CrashNode, OperatorNode, ServiceOutage:
			bound += o.MaxReplicas
		case Drains, BadRelease:
			bound += 2 * o.MaxReplicas
		default:
			bound++
		}
	}
	return bound
}

// cause returns the fault that allows a job to start again after a run. The fault began before
// the new start, and hit the run's pod, node or producer before the run could be confirmed.
// The faults that are not named here allow no second run.
func (o Outcome) cause(job Job, run Attempt, again time.Time) (cause Kind, ok bool) {
	confirmed := o.confirmedBy(job, run)
	during := func(from, to time.Time) bool {
		return from.Before(again) && from.Before(confirmed) && run.Start.Before(to)
	}
	for _, f := range o.Faults {
		hit := false
		switch f.Kind {
		case KillWorker, OneWayCut, LongCut, CrashNode, OperatorNode:
			hit = f.hits(run) && during(f.From, f.To)
		case ForceDelete:
			hit = f.hits(run) && during(f.From, f.To.Add(stopping))
		case Promotion: // the database has forgotten what happened before it
			hit = during(f.From.Add(-ReplicaLag), f.To)
		case KillProducer, DeleteProducer, FreezeProducer, RestartInOutage: // named only if no fault hit the worker
			if during(f.From, f.To) {
				cause, ok = f.Kind, true
			}
		}
		if hit {
			return f.Kind, true
		}
	}
	return cause, ok
}

// confirmedBy returns when the producer must have had the confirmation of a run that no fault ended.
func (o Outcome) confirmedBy(job Job, run Attempt) time.Time {
	end := run.End
	if end.IsZero() {
		end = run.Start.Add(job.Length)
	}
	by := end.Add(confirming)
	for _, f := range o.Faults {
		if resumed := f.To.Add(resuming); f.Kind == ShortCut && f.hits(run) && f.From.Before(by) && resumed.After(by) {
			by = resumed
		}
	}
	return by
}

func (f Fault) hits(a Attempt) bool { return f.Pod == a.Pod || f.Node == a.Node }

// hitAJob reports whether a fault of a pod or node met a running job, or a broken worker failed one.
func (o Outcome) hitAJob(f Fault) bool {
	if f.Kind == BadRelease || f.Kind == ServiceOutage {
		return slices.ContainsFunc(o.Attempts, func(a Attempt) bool { return a.Broken && a.Start.After(f.From) && a.Start.Before(f.To) })
	}
	if f.Pod == "" && f.Node == "" || f.Kind == CrashNode || f.Kind == OperatorNode { // that node has the producer, and may have no worker
		return true
	}
	return slices.ContainsFunc(o.Attempts, func(a Attempt) bool {
		if f.Kind == BreakWorker && !a.Broken {
			return false
		}
		return f.hits(a) && a.Start.Before(f.To) && (a.End.IsZero() || a.End.Add(confirming).After(f.From))
	})
}

func byKind(counts map[Kind]int) string {
	var parts []string
	for _, kind := range ProductionKinds {
		if counts[kind] > 0 {
			parts = append(parts, fmt.Sprintf("%s %d", kind, counts[kind]))
		}
	}
	if parts == nil {
		return "none"
	}
	return strings.Join(parts, ", ")
}
