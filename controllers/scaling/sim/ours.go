package main

import (
	"slices"
	"time"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/meter"
)

// ours is a pool under Decide. Its workers buffer no jobs: Decide adds buffered jobs to waiting ones, and a producer
// recalls a buffered job within milliseconds for a worker that is idle.
type ours struct {
	drain, idle time.Duration // targetDrainSeconds and idleTimeoutSeconds
	spare       int           // spareReplicas
	chooses     bool          // idleTimeoutSeconds is not set

	// delay is how old a snapshot is when it is decided on, and hop how long
	// each further message takes: retire, its confirmation, the delete.
	delay, hop time.Duration
	// unasked deletes victims without retiring them first. It is there to show
	// what that would do.
	unasked bool

	world   *world
	meter   meters
	history scaling.History
	workers []scaling.Worker // of the last decision, for reuse
	victims int              // workers that were retired and deleted
	refused int              // workers that had a job by then, and were released
}

func defaults() *ours {
	return &ours{drain: 30 * time.Second, idle: time.Minute, chooses: true, delay: 50 * time.Millisecond, hop: 10 * time.Millisecond}
}

// begin has the producer push a snapshot every second, and at once when there
// comes to be work or none is left.
func (o *ours) begin(w *world) {
	o.world = w
	w.packed = true
	w.done = func(length time.Duration) {
		o.meter.done++
		o.meter.worked += length
	}
	push := func() {
		s, seen := o.snapshot()
		w.at(w.now+o.delay, func() { o.decide(s, seen) })
	}
	w.changed = push
	w.every(0, time.Second, push)
}

// seen is what a snapshot says about one worker.
type seen struct {
	id, held int
	free     time.Time
}

var epoch = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

func (o *ours) snapshot() (scaling.Snapshot, []seen) {
	w := o.world
	workers := make([]seen, 0, len(w.pods))
	ages := make([]time.Duration, 0, w.busy)
	for _, p := range w.pods {
		for _, job := range p.running {
			ages = append(ages, w.now-w.begun[job])
		}
		if p.ready {
			workers = append(workers, seen{p.id, len(p.running), epoch.Add(p.free)})
		}
	}
	s := o.meter.snapshot(w.now, w.came)
	s.Waiting, s.Running, s.RunningFor = len(w.queue), w.busy, ages
	if s.Waiting > 0 {
		s.Waited = w.now - w.Jobs[w.queue[0]].Arrival
	}
	w.reportLimits(&s)
	if w.came > 0 {
		s.LastArrival = new(epoch.Add(w.Jobs[w.came-1].Arrival))
	}
	return s, workers
}

func (o *ours) decide(s scaling.Snapshot, workers []seen) {
	w := o.world
	now := epoch.Add(w.now)
	s.At = now
	pool := scaling.Pool{Name: "pool", Slots: w.slots, StartTime: w.measured, Autoscaling: &scaling.Autoscaling{
		MaxReplicas: w.most, TargetDrain: o.drain, IdleTimeout: o.idle, SpareReplicas: o.spare}}
	pool.Autoscaling.ChoosesIdleTimeout = o.chooses
	pool.Workers = o.workers[:0]
	for _, p := range w.pods {
		worker := scaling.Worker{Name: p.name, Phase: scaling.Starting, Since: epoch.Add(p.created), Retiring: p.retired || p.drains}
		switch {
		case p.stopped:
			worker.Phase = scaling.Terminating
		case p.ready:
			worker.Phase = scaling.Ready
		}
		for len(workers) > 0 && workers[0].id < p.id { // both are in the order of their creation
			workers = workers[1:]
		}
		if len(workers) > 0 && workers[0].id == p.id {
			if worker.Held = &workers[0].held; workers[0].held == 0 {
				worker.IdleSince = &workers[0].free
			}
		}
		pool.Workers = append(pool.Workers, worker)
	}
	decisions, history := scaling.Decide(scaling.ProducerState{Snapshot: &s, History: o.history}, []scaling.Pool{pool}, now)
	o.history, o.workers = history, pool.Workers
	d := decisions[0]
	for _, name := range d.Victims {
		at := slices.IndexFunc(pool.Workers, func(worker scaling.Worker) bool { return worker.Name == name })
		o.retire(w.pods[at])
	}
	for i, p := range w.pods { // a busy surplus worker gets no more jobs, until it is needed again
		if drains := slices.Contains(d.Drain, pool.Workers[i].Name); drains != p.drains && !p.retired && !p.stopped {
			p.drains, p.closed = drains, drains
		}
	}
	w.create(d.Create)
	w.dispatch()
}

// retire stops the producer from sending jobs to the worker. It deletes the pod once the producer
// confirms that the worker has no job.
func (o *ours) retire(p *pod) {
	w := o.world
	if p.retired {
		return // it was asked already
	}
	p.retired = true
	w.at(w.now+o.hop, func() {
		if p.stopped {
			return
		}
		if len(p.running) > 0 && !o.unasked {
			o.refused++
			p.retired, p.drains, p.closed = false, false, false
			return
		}
		p.closed = !o.unasked
		w.at(w.now+2*o.hop, func() {
			o.victims++
			w.stop(p, 0)
		})
	})
}

// meters measure rates and job times as a producer does.
type meters struct {
	arrivals, services, rejections meter.Rate
	jobTime                        meter.JobTime

	done     uint64        // jobs
	worked   time.Duration // the sum of their times
	rejected uint64        // attempts
}

func (m *meters) snapshot(now time.Duration, arrived int) scaling.Snapshot {
	const session = 1
	m.arrivals.Observe(now, session, uint64(arrived))
	m.services.Observe(now, session, m.done)
	m.rejections.Observe(now, session, m.rejected)
	m.jobTime.Observe(now, session, m.done, m.worked)
	return scaling.Snapshot{ArrivalRate: known(m.arrivals.PerSecond()), ServiceRate: known(m.services.PerSecond()),
		RejectionRate: known(m.rejections.PerSecond()), JobTime: known(m.jobTime.Mean()), Ended: new(m.done + m.rejected)}
}

func known[T any](value T, ok bool) *T {
	if !ok {
		return nil
	}
	return &value
}
