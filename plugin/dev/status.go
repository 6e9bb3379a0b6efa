package dev

import (
	"encoding/json"
	"errors"
	"reflect"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control"
)

// Status is the state of a run. Its JSON form is the output of `--output json`, which scripts rely on.
type Status struct {
	Producers []ProducerStatus `json:"producers"`
	Pools     []PoolStatus     `json:"pools"`
	// Budgets are the WorkerBudgets, each with the status that it would have in a cluster.
	Budgets []v1alpha1.WorkerBudget `json:"budgets,omitempty"`
	// Page is the URL of the page.
	Page string `json:"page"`
}

// States of a process. A ready worker is Busy or Idle while its producer answers.
const (
	Starting = "Starting"
	Ready    = "Ready"
	Busy     = "Busy"
	Idle     = "Idle"
	NotReady = "NotReady"
	Failing  = "Failing"
	Stopping = "Stopping"
)

var states = map[scaling.Phase]string{
	scaling.Starting: Starting, scaling.Ready: Ready, scaling.NotReady: NotReady, scaling.Failing: Failing, scaling.Terminating: Stopping,
}

// ProcessStatus is the state of the process of a producer or a worker.
type ProcessStatus struct {
	Name  string `json:"name"`
	State string `json:"state"`
	// PID is that of the program itself, not of a shell around it. It is 0 until the program answers.
	PID int `json:"pid,omitempty"`
	// Restarts counts how often the process ended without being asked to.
	Restarts int `json:"restarts"`
	// LastExit says how it last ended.
	LastExit string `json:"lastExit,omitempty"`
	// StartError is the line of its output that most probably says why, if it ended before it was ready.
	StartError string `json:"startError,omitempty"`
	// ReadyHint says what its program must do, if that has been starting for long.
	ReadyHint string `json:"readyHint,omitempty"`
	// Since is when it entered its state. Ready, Busy and Idle count as one.
	Since time.Time `json:"since"`
}

// ProducerStatus is the state of a Producer.
type ProducerStatus struct {
	ProcessStatus
	URL string `json:"url"`
	// QueueDir and ControlPort are for backups and for retiring workers.
	QueueDir    string `json:"queueDir"`
	ControlPort int    `json:"controlPort"`
	// Jobs is nil while the producer does not answer.
	Jobs *Jobs `json:"jobs,omitempty"`
}

// Jobs counts the jobs of a producer. Waiting includes those buffered at workers. Done counts from the producer's start.
type Jobs struct {
	Waiting   int    `json:"waiting"`
	Running   int    `json:"running"`
	Delayed   int    `json:"delayed"`
	Scheduled int    `json:"scheduled"`
	Dead      int    `json:"dead"`
	Done      uint64 `json:"done"`
}

// PoolStatus is the state of a WorkerPool. A pool without autoscaling has no LimitedBy, and a Message only while it is
// suspended.
type PoolStatus struct {
	Name      string         `json:"name"`
	Producer  string         `json:"producer"`
	Suspended bool           `json:"suspended,omitempty"`
	Desired   int            `json:"desired"`
	LimitedBy string         `json:"limitedBy,omitempty"`
	Message   string         `json:"message,omitempty"`
	Workers   []WorkerStatus `json:"workers"`
	// Budget is the name of the pool's WorkerBudget, if it has one.
	Budget string `json:"budget,omitempty"`
	// LaneFault says why the pool does not serve a lane that it names.
	LaneFault string `json:"laneFault,omitempty"`
	// IdleTimeoutSeconds is the idle timeout that the scaler chose, if the manifest has none.
	IdleTimeoutSeconds int `json:"idleTimeoutSeconds,omitempty"`
}

// WorkerStatus is the state of a worker.
type WorkerStatus struct {
	ProcessStatus
	// UID is the prefix of this worker's identities in the producer's status.
	UID string `json:"uid"`
	// Running has the IDs of the jobs in its handlers.
	Running []string `json:"running,omitempty"`
}

func (m *machine) status() Status {
	status := Status{Pools: []PoolStatus{}, Page: m.serverURL}
	for _, p := range m.producers {
		status.Producers = append(status.Producers, p.status())
	}
	for _, p := range m.pools {
		status.Pools = append(status.Pools, p.status())
	}
	for _, b := range m.Manifests.Budgets {
		status.Budgets = append(status.Budgets, *b.DeepCopy())
	}
	return status
}

// show writes the status, as a table or as JSON.
func (m *machine) show() error {
	status := m.status()
	m.latest.Store(&status)
	var err error
	if m.JSON == nil {
		m.console.Table(status.table())
	} else if !reflect.DeepEqual(status, m.shown) {
		m.shown = status
		err = json.NewEncoder(m.JSON).Encode(status)
	}
	return errors.Join(err, m.console.Err())
}

func (i *instance) processStatus(name string) ProcessStatus {
	status := ProcessStatus{Name: name, State: states[i.phase], PID: i.pid(), Restarts: i.exits, LastExit: i.lastExit, StartError: i.startError, Since: i.since}
	if i.run != nil && i.run.explained && i.phase == scaling.Starting {
		status.ReadyHint = i.notReadyYet()
	}
	return status
}

func (p *producer) status() ProducerStatus {
	status := ProducerStatus{ProcessStatus: p.processStatus(p.name), URL: p.url(), QueueDir: p.queueDir, ControlPort: p.ports[podenv.ControlPort]}
	if s := p.snapshot(); s != nil {
		status.Jobs = &Jobs{
			Waiting: s.Waiting + s.Dependent + s.Buffered, Running: s.Running, Delayed: s.Delayed, Scheduled: s.Scheduled,
			Dead: s.Dead, Done: s.Confirmed,
		}
	}
	return status
}

func (p *pool) status() PoolStatus {
	status := PoolStatus{Name: p.object.Name, Producer: p.producer.name, Suspended: p.object.Spec.Suspend, Desired: p.desired(), Workers: []WorkerStatus{}}
	switch {
	case p.autoscaling != nil:
		status.LimitedBy, status.Message = p.order.Decision.LimitedBy, p.order.Decision.Message
		status.IdleTimeoutSeconds = int(p.order.Decision.IdleTimeoutSeconds)
	case p.object.Spec.Suspend:
		status.Message = "The pool is suspended by spec.suspend."
	}
	if b := p.object.Spec.Budget; b != nil {
		status.Budget = b.Name
	}
	_, status.LaneFault = poolLanes(p.producer.machine.Manifests, p.producer.name).Fault(p.object.Name, p.producer.object.Spec.LaneList())
	running := runningByPod(p.producer.snapshot())
	for _, w := range p.workers {
		if w.stopped() {
			continue
		}
		jobs, registered := running[string(w.pod.UID)]
		worker := WorkerStatus{ProcessStatus: w.processStatus(w.pod.Name), UID: string(w.pod.UID), Running: jobs}
		switch {
		case w.run == nil:
			worker.Running = nil // the snapshot is older than the exit
		case worker.State != Ready || !registered:
		case len(jobs) > 0:
			worker.State = Busy
		default:
			worker.State = Idle
		}
		status.Workers = append(status.Workers, worker)
	}
	return status
}

// runningByPod returns the running jobs of each registered pod, by its UID.
func runningByPod(s *control.Snapshot) map[string][]string {
	if s == nil {
		return nil
	}
	running := map[string][]string{}
	for i := range s.Workers {
		w := &s.Workers[i]
		jobs := running[w.PodUID()]
		if w.Running {
			jobs = append(jobs, w.RunningID)
		}
		running[w.PodUID()] = jobs
	}
	return running
}
