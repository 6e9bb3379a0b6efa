package job

import "time"

// Problem is the body of an error response.
type Problem struct {
	// Error says what is wrong.
	Error string `json:"error"`
	// Wanted says what the producer expects instead.
	Wanted string `json:"wanted"`
}

// Submitted is the response for a job that was accepted, redriven, canceled or dropped.
type Submitted struct {
	// ID is the job's id. The producer generates it if the client sends none.
	ID string `json:"id"`
	// State is the job's state.
	State State `json:"state"`
	// Replaced is the id of the waiting job with the same unique key that a new job has replaced.
	Replaced string `json:"replaced,omitempty"`
	// Kept is the id of an earlier job with that key that is unfinished, and was not replaced.
	Kept string `json:"kept,omitempty"`
}

// Status describes a producer. It is the response of GET /v1/status.
type Status struct {
	// Producer is the name of the Producer.
	Producer string `json:"producer"`
	// Queue is where accepted jobs are kept: "memory", "embedded" or "postgres".
	// Only "memory" loses them in a restart.
	Queue string `json:"queue"`
	// Since is when this process started. The memory queue has no older jobs.
	Since time.Time `json:"since"`
	// Session changes whenever the totals begin again at 0, which can also happen within one process.
	Session string `json:"session,omitempty"`
	// Accepting is "yes", or the reason why new jobs are rejected.
	Accepting string `json:"accepting"`
	// Settings holds the current values of the settings that can change without a
	// restart, keyed by environment variable.
	Settings map[string]string `json:"settings"`
	// Scheduled is the number of jobs whose run-at time has not come.
	Scheduled int `json:"scheduled"`
	// Waiting is the number of jobs that have not been dispatched to a worker.
	Waiting int `json:"waiting"`
	// InFlight is the number of jobs at workers, running or buffered.
	InFlight int `json:"inFlight"`
	// Delayed is the number of jobs that wait for their backoff or snooze to end.
	Delayed int `json:"delayed"`
	// Dead is the number of dead jobs.
	Dead int `json:"dead"`
	// Running is the number of in-flight jobs that workers have reported as started.
	Running int `json:"running"`
	// Groups is the number of groups that have waiting, delayed or in-flight jobs.
	Groups int `json:"groups"`
	// Blocked is the number of waiting jobs that GroupConcurrency, their lane's limit, their unique key or a tag holds
	// back. FullGroups is the number of groups at their limit.
	Blocked    int `json:"blocked"`
	FullGroups int `json:"fullGroups"`
	// Dependent is the number of those blocked jobs that wait for another job with their unique key, for a tag, or for
	// room for their tag's results.
	Dependent int `json:"dependent,omitempty"`
	// GroupConcurrency is the limit of each group's in-flight jobs, and 0 without one.
	GroupConcurrency int `json:"groupConcurrency,omitempty"`
	// RateLimit is zero without a rate limit.
	RateLimit RateLimitStatus `json:"rateLimit,omitzero"`
	// FailingJobs is the number of different jobs that have failed since the last success. It is 0 until several have
	// failed and 30 s have passed, or 10 s with a tripped circuit breaker. FailingSeconds is the time since the first of these
	// failures, and FailingReason at most 256 bytes of their commonest reason.
	FailingJobs    int     `json:"failingJobs,omitempty"`
	FailingSeconds float64 `json:"failingSeconds,omitempty"`
	FailingReason  string  `json:"failingReason,omitempty"`
	// Stuck has the kinds whose jobs hang or only fail: for each cause, the five that have done so longest.
	Stuck []Stuck `json:"stuck,omitempty"`
	// TemplateReason is the last error of the latest new template that has kept failing jobs. Those jobs may be done by now.
	TemplateReason string `json:"templateReason,omitempty"`
	// BreakerTripped is true while the circuit breaker assumes an outage. BreakerOpen is true while it holds back retries.
	BreakerTripped bool `json:"breakerTripped,omitempty"`
	BreakerOpen    bool `json:"breakerOpen,omitempty"`
	// ShortOfMemory is true while failed jobs have used up the producer's memory, so that few new jobs start.
	ShortOfMemory bool `json:"shortOfMemory,omitempty"`
	// Unstored counts the outcomes of jobs that the queue has not stored, once one of them has waited for 2 s.
	// No job is dispatched unless it is 0, except joins while results wait for room.
	Unstored int `json:"unstored,omitempty"`
	// Room says what takes the room of the queue, and which jobs wait for room.
	Room Room `json:"room,omitzero"`
	// ResultRetention and MaxResultBytes say which results are kept. They are 0 if none are.
	ResultRetention Duration `json:"resultRetention,omitempty"`
	MaxResultBytes  int      `json:"maxResultBytes,omitempty"`
	// Accepted, Confirmed, Requeued, Rejected, Snoozed, Canceled and Expired are counters. They
	// restart from 0 when the process restarts or reopens its queue.
	Accepted  uint64 `json:"accepted"`
	Confirmed uint64 `json:"confirmed"`
	Requeued  uint64 `json:"requeued"`
	Rejected  uint64 `json:"rejected"`
	Snoozed   uint64 `json:"snoozed"`
	Canceled  uint64 `json:"canceled"`
	Expired   uint64 `json:"expired"`
	// DiscardedResults is such a counter of the confirmed jobs whose result was too large, or could not be encoded.
	DiscardedResults uint64 `json:"discardedResults,omitempty"`
	// Lost counts the jobs that PostgreSQL lost because it went back in time.
	Lost uint64 `json:"lost"`
	// OldestSeconds is the age of the oldest waiting or buffered job, and 0 without one.
	OldestSeconds float64 `json:"oldestSeconds,omitempty"`
	// OlderThanStart is set if that job was loaded from the queue without its age, so that OldestSeconds is only a lower bound.
	OlderThanStart bool `json:"olderThanStart,omitempty"`
	// AcceptedPerSecond and ConfirmedPerSecond are moving averages over 30 s. They are nil
	// just after the start, and while the control port is off. A scheduled job counts when it is due.
	AcceptedPerSecond  *float64 `json:"acceptedPerSecond,omitempty"`
	ConfirmedPerSecond *float64 `json:"confirmedPerSecond,omitempty"`
	// Periodic is the number of periodic entries, and FailingPeriodic that of those with a Periodic.FailingSince.
	Periodic        int `json:"periodic,omitempty"`
	FailingPeriodic int `json:"failingPeriodic,omitempty"`
	// PeriodicFault has the name and the Periodic.Fault of one entry that has a fault.
	PeriodicFault string `json:"periodicFault,omitempty"`
	// LocalMode is the URL at which local mode serves its pools to the plug-in. It is empty in a cluster.
	LocalMode string `json:"localMode,omitempty"`
	// Lanes describes each lane, and counts its jobs by kind. The default lane is among them.
	Lanes []LaneStatus `json:"lanes"`
	// Workers lists the registered worker endpoints.
	Workers []WorkerStatus `json:"workers"`
}

// RateLimitStatus describes the rate limit.
type RateLimitStatus struct {
	// Jobs is the number of attempts that may start in any Interval.
	Jobs     int      `json:"jobs"`
	Interval Duration `json:"interval"`
	// WaitSeconds is the least time until the next attempt may start, and 0 if it may start now.
	WaitSeconds float64 `json:"waitSeconds"`
}

// WorkerStatus describes one worker endpoint. An endpoint runs one job at a time,
// so a pod has as many endpoints as its pool's concurrency.
type WorkerStatus struct {
	// Identity identifies the endpoint.
	Identity string `json:"identity"`
	// Pod is the name of the endpoint's pod, if it is known.
	Pod string `json:"pod,omitempty"`
	// Pool is the name of that pod's pool.
	Pool string `json:"pool,omitempty"`
	// Host is the host:port of the endpoint's actor system.
	Host string `json:"host,omitempty"`
	// Demand is the number of further jobs that the endpoint has asked for.
	Demand int `json:"demand"`
	// InFlight is the number of jobs that the endpoint holds, running or buffered.
	InFlight int `json:"inFlight"`
	// Running is the id of the job in the handler, and Attempt is that job's attempt.
	Running string `json:"running,omitempty"`
	Attempt int    `json:"attempt,omitempty"`
	// Kind is that job's kind.
	Kind string `json:"kind,omitempty"`
	// Started is when the producer learned that the running job had started.
	Started time.Time `json:"started,omitzero"`
	// Progress is the latest report of that job's handler, or nil. Its text is cut after 64 characters.
	Progress *Progress `json:"progress,omitempty"`
	// Since is when the endpoint registered.
	Since time.Time `json:"since"`
	// Suspended endpoints are not responding. They get no jobs until they respond.
	Suspended bool `json:"suspended,omitempty"`
	// Draining endpoints are shutting down, or their handler is unavailable. They get no jobs.
	Draining bool `json:"draining,omitempty"`
	// Unavailable is set with Draining if the handler is the cause. The endpoint takes jobs again when that is over.
	Unavailable bool `json:"unavailable,omitempty"`
	// Retired endpoints finish their running job, and get no other.
	Retired bool `json:"retired,omitempty"`
	// Paused endpoints get no jobs for a while, because their pod fails jobs that other pods finish.
	Paused bool `json:"paused,omitempty"`
}

// Start is the answer to a run that asks whether it may begin.
type Start string

// The answers.
const (
	// StartFirst means that no other run of the job has begun, and that no other will be told so.
	StartFirst Start = "first"
	// StartAgain means that an earlier run has begun.
	StartAgain Start = "again"
	// StartForbidden means that an unfinished job has the unique key which the request names in unless.
	StartForbidden Start = "forbidden"
)

// Started is the answer of POST /v1/jobs/{id}/start.
type Started struct {
	ID    string `json:"id"`
	Start Start  `json:"start"`
}
