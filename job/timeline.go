package job

import "time"

// MaxLogBytes is how much of its output a failed attempt keeps.
const MaxLogBytes = 4 << 10

// MaxRuns is how many of a job's latest runs its Timeline and its Logs have.
const MaxRuns = 100

// Timeline says how a job has spent its time. It is the answer of GET /v1/jobs/{id}/timeline.
type Timeline struct {
	// ID, State, Detail and ReplacedBy are those of the job's Info. They name the cause of its end.
	ID         string `json:"id"`
	State      State  `json:"state"`
	Detail     Detail `json:"detail,omitempty"`
	ReplacedBy string `json:"replacedBy,omitempty"`
	// Steps follow each other without a gap, the oldest first.
	Steps []Step `json:"steps"`
}

// StepKind says what a job did during a Step.
type StepKind string

// The kinds of a step.
const (
	// StepScheduled is the wait for the job's run-at time.
	StepScheduled StepKind = "scheduled"
	// StepWaiting is the wait for a worker, a limit, a unique key or a tag.
	StepWaiting StepKind = "waiting"
	// StepRunning is a run in a handler.
	StepRunning StepKind = "running"
	// StepBackoff is the pause after a failure.
	StepBackoff StepKind = "backoff"
	// StepSnoozed is the pause that the handler has asked for.
	StepSnoozed StepKind = "snoozed"
	// StepDead is the time until a dead job is redriven or dropped.
	StepDead StepKind = "dead"
	// StepUnknown is a time whose waits, runs and pauses were not kept.
	StepUnknown StepKind = "unknown"
)

// These are values of Step.Outcome, beside RunSucceeded, RunFailed, RunDead and RunCanceled.
const (
	RunSnoozed = "snoozed"
	// RunInterrupted means that the run was cut short without using an attempt, as by an eviction.
	RunInterrupted = "interrupted"
)

// Step is one wait, run or pause of a job.
type Step struct {
	Kind StepKind `json:"kind"`
	// From is zero if it is unknown. To is zero while the step goes on.
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`

	// The other fields describe a run. A step of the kind StepUnknown has them if it ends with one.
	Attempt  int    `json:"attempt,omitempty"`
	Outcome  string `json:"outcome,omitempty"`
	Reason   string `json:"reason,omitempty"`
	Pod      string `json:"pod,omitempty"`
	Revision string `json:"revision,omitempty"`
	// HasLog is set if Logs has the output of this run. Its Log.Time is this step's To.
	HasLog bool `json:"hasLog,omitempty"`
}

// Logs is the answer of GET /v1/jobs/{id}/logs.
type Logs struct {
	// Logs has the failed runs that have printed something, the oldest first.
	Logs []Log `json:"logs"`
}

// Log is the end of a failed run's output.
type Log struct {
	Attempt int `json:"attempt"`
	// Time is when the run failed.
	Time time.Time `json:"time"`
	Pod  string    `json:"pod,omitempty"`
	Text string    `json:"text"`
}
