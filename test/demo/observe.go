package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/demo/timeline"
)

// pool is the example's WorkerPool as its platform reports it.
type pool struct {
	desired             int
	limitedBy, decision string
	workers             []worker // also starting and terminating ones
}

// worker is a pod or a process.
type worker struct {
	name, uid, state string
	place            string // its node, or its process ID
	// started reports whether it can be killed. A new worker takes jobs before its platform reports its process.
	started   bool
	container string // only in a cluster
	pid       int    // only without a cluster
}

// observation is the state of the example at one moment.
type observation struct {
	producer producer.Status
	pool     pool
}

func (d *demo) observe(ctx context.Context) (o observation, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if o.pool, err = d.platform.pool(ctx); err == nil {
		o.producer, err = d.services.status(ctx)
	}
	return o, err
}

// sample counts busy and idle workers at the producer, because the counts in
// a WorkerPool's status lag by seconds and would hide a kill.
func (o *observation) sample() timeline.Sample {
	p := &o.producer
	s := timeline.Sample{
		Waiting: p.Waiting + p.Delayed + p.InFlight - p.Running, Running: p.Running, Confirmed: int(p.Confirmed),
		Desired: o.pool.desired, Existing: len(o.pool.workers), LimitedBy: o.pool.limitedBy, Decision: o.pool.decision,
	}
	jobsByPod := map[string]int{}
	for _, endpoint := range p.Workers {
		jobsByPod[cmp.Or(endpoint.Pod, processOf(endpoint.Identity))] += endpoint.InFlight
	}
	for _, jobs := range jobsByPod {
		if jobs > 0 {
			s.Busy++
		} else {
			s.Idle++
		}
	}
	return s
}

// workerRows returns a line for each worker, with its running jobs.
func (o *observation) workerRows() []string {
	var rows []string
	for _, w := range o.pool.workers {
		var running []string
		for _, endpoint := range o.producer.Workers {
			if endpoint.Running != "" && w.has(endpoint) {
				running = append(running, fmt.Sprintf("%s (attempt %d)", endpoint.Running, endpoint.Attempt))
			}
		}
		rows = append(rows, fmt.Sprintf("%-14s %-11s %-11s %s", w.name, w.state, w.place, cmp.Or(strings.Join(running, ", "), "-")))
	}
	slices.Sort(rows)
	return rows
}

// workerOf returns the started worker that runs a job, and the identity of its endpoint.
func (o *observation) workerOf(id string) (_ worker, identity string, found bool) {
	for _, endpoint := range o.producer.Workers {
		for _, w := range o.pool.workers {
			if endpoint.Running == id && w.started && w.has(endpoint) {
				return w, endpoint.Identity, true
			}
		}
	}
	return worker{}, "", false
}

func (w *worker) has(endpoint producer.WorkerStatus) bool {
	return strings.HasPrefix(endpoint.Identity, w.uid+"/")
}

// processOf returns an endpoint's identity without its own number.
func processOf(identity string) string { return identity[:strings.LastIndexByte(identity, '/')+1] }
