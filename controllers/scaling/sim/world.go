package main

import (
	"cmp"
	"container/heap"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/workpull/operator/internal/testing/traces"
)

// world is pods, workers and jobs in virtual time. Time is since the begin.
type world struct {
	*setup
	now    time.Duration
	events events
	made   int // events so far, which orders those of one instant

	nextStart func() time.Duration // from the next pod's creation until its worker takes jobs
	measured  time.Duration        // the mean start, as the operator measures it
	// packed dispatch takes the most recently used worker with a free slot
	// first, spread dispatch the one that has been free for longest.
	packed bool
	limits limits

	begun []time.Duration // of the run that finished, or of the last one
	queue []int           // waiting jobs, in order
	came  int             // jobs that have arrived
	left  int             // jobs that are not done
	busy  int             // jobs that run
	pods  []*pod          // that have not ended

	// changed, if set, is told when there comes to be work and when there is
	// none any more; done when a job is; idle when a pod has no job.
	changed func()
	done    func(length time.Duration)
	idle    func(*pod)

	ended       []traces.Pod
	interrupted int
	created     int
	peak        int // the greatest number of pods
}

type count struct {
	at   time.Duration
	pods int
}

// pod runs a worker.
type pod struct {
	id      int
	name    string
	created time.Duration
	ready   bool
	started time.Duration // when it became ready
	worked  bool          // it has had a job
	closed  bool          // is granted nothing more
	running []int
	free    time.Duration // when it last came to hold nothing
	used    time.Duration // when it was last granted a job or finished one
	stopped bool          // terminating
	retired bool          // by our operator
	drains  bool          // it is surplus, and finishes its jobs
}

// termination is how long a deleted pod lasts after its last job.
const termination = time.Second

func newWorld(s *setup) *world {
	random := rand.New(rand.NewPCG(s.seed, 98))
	w := &world{setup: s, begun: make([]time.Duration, len(s.Jobs)), left: len(s.Jobs)}
	w.nextStart = func() time.Duration {
		return s.start - s.slowness + time.Duration(random.ExpFloat64()*float64(s.slowness))
	}
	w.at(s.Jobs[0].Arrival, w.arrive)
	return w
}

// run lets time pass until all work is done, and until the given end. Without one, it runs on for traces.AfterLastJob.
func (w *world) run(end time.Duration) {
	next := func() {
		e := heap.Pop(&w.events).(event)
		w.now = e.at
		e.do()
	}
	for w.left > 0 {
		next()
	}
	end = max(w.now, cmp.Or(end, w.now+traces.AfterLastJob))
	for len(w.events) > 0 && w.events[0].at <= end {
		next()
	}
	w.now = end
	for len(w.pods) > 0 {
		w.finish(w.pods[0])
	}
}

// arrive queues the jobs of this instant.
func (w *world) arrive() {
	first := len(w.queue)+w.busy == 0
	for ; w.came < len(w.Jobs) && w.Jobs[w.came].Arrival <= w.now; w.came++ {
		w.queue = append(w.queue, w.came)
	}
	if w.came < len(w.Jobs) {
		w.at(w.Jobs[w.came].Arrival, w.arrive)
	}
	w.dispatch()
	if first && w.changed != nil {
		w.changed()
	}
}

// dispatch gives waiting jobs to free workers.
func (w *world) dispatch() {
	for len(w.queue) > 0 && w.mayStart() {
		var best *pod
		for _, p := range w.pods {
			if !p.ready || p.closed || len(p.running) == w.slots {
				continue
			}
			if best == nil || w.packed == (p.used > best.used) {
				best = p
			}
		}
		if best == nil {
			return
		}
		i := w.queue[0]
		w.queue = w.queue[1:]
		best.running = append(best.running, i)
		best.used, best.worked = w.now, true
		w.begun[i] = w.now
		if w.limits.jobs > 0 || w.limits.group > 0 {
			w.limits.starts = append(w.limits.starts, w.now)
		}
		w.busy++
		w.at(w.now+w.Jobs[i].Duration, func() { w.complete(best, i) })
	}
}

func (w *world) complete(p *pod, i int) {
	if !p.drop(i) {
		return // it was interrupted
	}
	p.used = w.now
	w.busy--
	w.left--
	if len(p.running) == 0 {
		w.rest(p)
	}
	if w.done != nil {
		w.done(w.Jobs[i].Duration)
	}
	w.dispatch()
	if w.busy+len(w.queue) == 0 && w.changed != nil {
		w.changed()
	}
}

// rest notes that a pod has no job.
func (w *world) rest(p *pod) {
	p.free = w.now
	if p.stopped {
		w.at(w.now+termination, func() { w.finish(p) })
	} else if w.idle != nil {
		w.idle(p)
	}
}

// drop reports whether the pod had the job.
func (p *pod) drop(job int) bool {
	for k, i := range p.running {
		if i == job {
			p.running = append(p.running[:k], p.running[k+1:]...)
			return true
		}
	}
	return false
}

func (w *world) create(n int) {
	for range n {
		p := &pod{id: w.created, name: strconv.Itoa(w.created), created: w.now}
		w.created++
		w.pods = append(w.pods, p)
		w.at(w.now+w.nextStart(), func() {
			if p.stopped {
				return
			}
			p.ready, p.started, p.used = true, w.now, w.now
			if w.measured == 0 {
				w.measured = w.now - p.created
			}
			w.measured += (w.now - p.created - w.measured) / 4
			w.rest(p)
			w.dispatch()
		})
	}
	w.peak = max(w.peak, len(w.pods))
}

// live returns the pods that do not terminate.
func (w *world) live() []*pod {
	return slices.DeleteFunc(slices.Clone(w.pods), func(p *pod) bool { return p.stopped })
}

// stop deletes a pod: its worker takes nothing more, finishes what it runs
// within the grace period, and what then still runs is interrupted and begins
// again elsewhere.
func (w *world) stop(p *pod, grace time.Duration) {
	if p.stopped {
		return
	}
	p.stopped, p.closed = true, true
	if len(p.running) == 0 {
		w.rest(p)
		return
	}
	w.at(w.now+grace, func() {
		if len(p.running) == 0 {
			return
		}
		w.interrupted += len(p.running)
		w.busy -= len(p.running)
		w.queue = append(append([]int(nil), p.running...), w.queue...)
		p.running = nil
		w.finish(p)
		w.dispatch()
	})
}

func (w *world) finish(p *pod) {
	w.ended = append(w.ended, traces.Pod{Created: p.created, Ended: w.now, Worked: p.worked})
	for k, q := range w.pods {
		if q == p {
			w.pods = append(w.pods[:k], w.pods[k+1:]...)
			break
		}
	}
}

// at has something done at a time that is not past.
func (w *world) at(t time.Duration, do func()) {
	heap.Push(&w.events, event{t, w.made, do})
	w.made++
}

// every has something done again and again, as long as there is time.
func (w *world) every(first, period time.Duration, do func()) {
	w.at(first, func() {
		do()
		w.every(w.now+period, period, do)
	})
}

type event struct {
	at    time.Duration
	order int
	do    func()
}

// events is a heap.
type events []event

func (e events) Len() int      { return len(e) }
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].order < e[j].order
}
func (e *events) Push(x any) { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	old := *e
	x := old[len(old)-1]
	*e = old[:len(old)-1]
	return x
}
