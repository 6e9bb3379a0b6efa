package sim

import (
	"container/heap"
	"testing/synctest"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// loop runs events one after the other. It needs the virtual clock of a synctest bubble.
type loop struct {
	events events
	made   int
}

type event struct {
	at    time.Time
	order int // among the events of one instant
	do    func()
}

func (l *loop) after(d time.Duration, do func()) {
	l.made++
	heap.Push(&l.events, event{time.Now().Add(d), l.made, do})
}

// every calls do after each period, until it returns false.
func (l *loop) every(period time.Duration, do func() bool) {
	l.after(period, func() {
		if do() {
			l.every(period, do)
		}
	})
}

// run lets time pass.
func (l *loop) run(d time.Duration) {
	ended := false
	l.after(d, func() { ended = true })
	for !ended {
		if wait := time.Until(l.events[0].at); wait > 0 {
			time.Sleep(wait)
			synctest.Wait() // for the operator's own timers, which may add events
		}
		heap.Pop(&l.events).(event).do()
	}
}

type events []event

func (e events) Len() int      { return len(e) }
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e events) Less(i, j int) bool {
	return e[i].at.Before(e[j].at) || e[i].at.Equal(e[j].at) && e[i].order < e[j].order
}
func (e *events) Push(x any) { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

// queueDelay is the least time from a request to its reconcile.
const queueDelay = 5 * time.Millisecond

// queue is the work queue of a controller. It keeps the earliest request for each object.
type queue struct {
	loop      *loop
	reconcile func(reconcile.Request)
	due       map[reconcile.Request]time.Time
	stopped   bool
}

func (q *queue) AddAfter(request reconcile.Request, pause time.Duration) {
	pause = max(pause, queueDelay)
	at := time.Now().Add(pause)
	if earlier, waits := q.due[request]; q.stopped || waits && !earlier.After(at) {
		return
	}
	q.due[request] = at
	// The operator adds requests in the order of its maps. Their names order them here, so that a run can be repeated.
	order := 0
	for _, c := range request.Name {
		order -= int(c)
	}
	heap.Push(&q.loop.events, event{at, order, func() {
		if !q.stopped && q.due[request].Equal(at) {
			delete(q.due, request)
			q.reconcile(request)
		}
	}})
}
