package submit

import (
	"cmp"
	"time"

	"github.com/workpull/operator/job"
)

const (
	// mostOpen bounds the jobs that are submitted and have no line yet, and so the results that an interrupted run leaves to expire.
	mostOpen = 4000
	// memoryBytes is what a memory queue keeps of results. Each counts up to resultOverhead more than its size.
	memoryBytes, resultOverhead = 64 << 20, 1 << 10
	// spareBytes is how much may be collected before a slow job is asked for again. Each job counts at least leastBytes.
	spareBytes, leastBytes = 4 << 20, 4 << 10
	// mostFetches and fetchBytes bound the requests for results that run at once.
	mostFetches, fetchBytes = 16, 32 << 20
	// usualBytes is the least size that is expected of a result, so that some large ones fit among many small ones.
	usualBytes = 256 << 10
	// defaultRetention is that of a producer which does not report its settings.
	defaultRetention = time.Hour
	// perOpenJob lets at most 40 requests a second be for jobs that are probably not done.
	perOpenJob = 25 * time.Millisecond
)

// Keeping is what is known of how a producer keeps results. A number is 0 if it is unknown.
type Keeping struct {
	Retention time.Duration
	MaxBytes  int
	// InMemory is set if newer results evict older ones.
	InMemory bool
	// MaxPending is the limit of the backlog.
	MaxPending int
}

// Window returns how many jobs can be open while their results are small.
func (k Keeping) Window() int { return k.windowFor(k.leastExpected()) }

// FirstWindow returns how many jobs can be open while nothing is known about their results.
func (k Keeping) FirstWindow() int { return k.windowFor(k.maxBytes()) }

// windowFor returns how many jobs with results of one size can be open without an eviction, even if none is fetched for a while.
func (k Keeping) windowFor(size int) int {
	if !k.InMemory {
		return mostOpen
	}
	return min(mostOpen, (memoryBytes-spareBytes)/2/(size+resultOverhead))
}

func (k Keeping) retention() time.Duration { return cmp.Or(k.Retention, defaultRetention) }

func (k Keeping) maxBytes() int { return cmp.Or(k.MaxBytes, job.MaxResultBytes) }

func (k Keeping) leastExpected() int { return min(k.maxBytes(), usualBytes) }

// pace decides how many jobs are open, and when each is asked for.
type pace struct {
	Keeping
	perResult time.Duration // a moving average of the time to collect one
	collected int           // bytes so far, with leastBytes
	// expected is the size of the next results. It begins at the limit, falls with each smaller result, and rises at once.
	expected int
}

func newPace(k Keeping) pace {
	return pace{Keeping: k, perResult: 10 * time.Millisecond, expected: k.maxBytes()}
}

// patience is how long a result may wait to be noticed, and how long all open ones may take to be collected.
func (p *pace) patience() time.Duration { return p.retention() / 4 }

func (p *pace) window() int {
	return min(p.windowFor(p.expected), max(mostFetches, int(p.patience()/max(1, p.perResult))))
}

// batch returns how many jobs the next request may submit. Its answer comes only when the backlog has had room for all.
func (p *pace) batch(open int) int { return min(p.window()-open, cmp.Or((p.MaxPending+1)/2, mostOpen)) }

func (p *pace) fetches() int { return min(mostFetches, fetchBytes/p.expected) }

// noteResult counts a result that has taken some time to collect.
func (p *pace) noteResult(size int, took time.Duration) {
	p.collected += max(leastBytes, size+resultOverhead)
	p.noteSize(size)
	p.perResult += (took - p.perResult) / (4 * mostFetches)
}

func (p *pace) noteSize(size int) {
	p.expected = min(max(size, p.expected-p.expected/4, p.leastExpected()), job.MaxResultBytes)
}

// watch is when an open job was last asked for, and what the answer was.
type watch struct {
	asked     time.Time // or submitted
	collected int       // the pace's at that time
	// left is when the job was first seen out of the line of waiting jobs. It is zero while the job is in the line.
	left time.Time
}

func (p *pace) watch(w watch, j *job.Info, now time.Time) watch {
	if j.State == job.Waiting && j.Detail != job.GroupFull {
		w.left = time.Time{}
	} else if w.left.IsZero() {
		w.left = now
	}
	w.asked, w.collected = now, p.collected
	return w
}

// longestGap is the longest time between two requests for one of so many jobs.
func (p *pace) longestGap(jobs int) time.Duration {
	return min(p.patience(), max(time.Second, time.Duration(jobs)*perOpenJob))
}

// due reports whether a job is asked for now. Jobs mostly start in order, so those behind waiting jobs are asked
// for rarely. A job that runs, or waits for its time, is asked for less often the longer that lasts.
func (p *pace) due(w watch, behindWaiting bool, open int, now time.Time) bool {
	switch since := now.Sub(w.asked); {
	case since >= p.longestGap(open):
		return true
	case behindWaiting:
		return false
	default:
		return w.left.IsZero() || since >= w.asked.Sub(w.left)/4 || p.collected-w.collected >= spareBytes
	}
}

// pause returns the time until the next round. It grows while most requests find no result.
func (p *pace) pause(last time.Duration, ended, pending int) time.Duration {
	if ended > 0 && ended >= pending {
		return last / 4
	}
	return min(max(2*last, time.Millisecond), time.Second, p.patience()/2)
}
