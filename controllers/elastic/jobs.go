package elastic

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control"
)

// RunningJob is a job in a worker's handler.
type RunningJob struct {
	// ID is the first 256 bytes of the job's id.
	ID string
	// Age is how long it had run at the producer's last answer.
	Age time.Duration
}

// runningJobs returns the longest running job of each pod that has one.
func runningJobs(s *control.Snapshot) map[types.UID]RunningJob {
	jobs := map[types.UID]RunningJob{}
	for i := range s.Workers {
		w := &s.Workers[i]
		if !w.Running {
			continue
		}
		uid, age := types.UID(w.PodUID()), s.At.Sub(w.RunningSince)
		if other, known := jobs[uid]; !known || age > other.Age {
			jobs[uid] = RunningJob{ID: w.RunningID, Age: age}
		}
	}
	return jobs
}

// countsOf returns the numbers of jobs in an answer, or nil without one.
func countsOf(s *control.Snapshot) *v1alpha1.JobCounts {
	if s == nil {
		return nil
	}
	return &v1alpha1.JobCounts{Waiting: int64(s.Waiting + s.Dependent), Buffered: int64(s.Buffered), Running: int64(s.Running),
		Delayed: int64(s.Delayed), Scheduled: int64(s.Scheduled), Dead: int64(s.Dead), Blocked: int64(s.Blocked + s.Dependent),
		DiscardedResults: int64(s.DiscardedResults)}
}

// Jobs is what a producer last said of its jobs.
type Jobs struct {
	// Counts is nil before the first answer.
	Counts *v1alpha1.JobCounts
	// Silent producers have said nothing for control.StaleAfter.
	Silent bool
	// Failures is zero before the first answer.
	Failures Failures
	// Pod is the active pod, if it has answered by the transport that it should have.
	Pod types.UID
	// LanesVersion is that of the lanes which the producer has loaded. DefaultStranded is set if the default lane has no
	// pool, and the lanes without a pool have jobs or periodic entries.
	LanesVersion    string
	DefaultStranded bool
	// Unserved has the names of the lanes without a pool, with spaces between them. UnknownQueues is as in control.Snapshot.
	Unserved, UnknownQueues string
	// Manifest is what the producer says of spec.periodic.
	Manifest control.ManifestEntries
	// Intake is what it says of the clients that it refuses.
	Intake control.IntakeTrouble
	// Session tells the producer's processes apart.
	Session uint64
	// Before is the last answer of the session before, for keptBefore after its end. The kubelet may report the end of a
	// process only after the next one has answered.
	Before *Jobs
}

const keptBefore = 2 * time.Minute

func jobsOf(s *control.Snapshot) Jobs {
	jobs := Jobs{Counts: countsOf(s)}
	if s != nil {
		jobs.Session, jobs.LanesVersion, jobs.Manifest = s.Session, s.LanesVersion, s.Manifest
		jobs.UnknownQueues, jobs.Intake = s.UnknownQueues, s.Intake
		if set := s.Unserved(); set != nil {
			jobs.Unserved = strings.Join(set.LaneNames, " ")
			jobs.DefaultStranded = slices.Contains(set.LaneNames, job.DefaultLane) && set.Unfinished()+set.Periodic > set.InFlight
		}
	}
	return jobs
}

// Jobs returns what a Producer last said of its jobs. Before it was asked, that is the zero value.
func (r *Reconciler) Jobs(producer types.NamespacedName) Jobs {
	r.mu.Lock()
	l := r.links[producer]
	r.mu.Unlock()
	if l == nil {
		return Jobs{}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	jobs := jobsOf(l.snapshot)
	jobs.Failures = l.failures
	jobs.Silent = time.Since(l.heard) >= control.StaleAfter
	if c := l.connection; c != nil && c.answered {
		jobs.Pod = c.pod
	}
	if l.before.Counts != nil && time.Since(l.since) < keptBefore {
		jobs.Before = new(l.before)
	}
	return jobs
}

// JobChanges is a source of requests for the Producers whose Jobs have changed, at most one in detailInterval for each.
// SetupWithManager comes first.
func (r *Reconciler) JobChanges() source.Source { return source.Func(r.statuses.start) }

// announceJobs has the Producer reconciled for a change of its Jobs. The caller holds the mutex.
func (l *link) announceJobs(now time.Time) {
	if !now.Before(l.jobsDue) { // else a request is pending, unless an earlier reconcile has taken it
		l.jobsDue = l.jobsDue.Add(detailInterval)
	}
	if l.jobsDue.Before(now) {
		l.jobsDue = now
	}
	l.jobsChanged(l.jobsDue.Sub(now))
}
