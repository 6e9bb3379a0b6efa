package job

import "time"

// DefaultLane is the lane of the jobs that no other lane takes. Every producer has it.
const DefaultLane = "default"

// WantedLane describes the names that ValidLane accepts.
const WantedLane = "1 to 63 letters, digits, dashes, dots or underscores, beginning with a letter or digit"

// ValidLane reports whether a text can be the name of a lane.
func ValidLane(name string) bool { return validName(name, "-._", 63) }

// OtherKinds stands in a KindStatus for all kinds beyond the first MaxKinds.
const OtherKinds = "(other)"

// MaxKinds is how many pairs of a lane and a kind a producer counts separately.
const MaxKinds = 1000

// ReservedKinds is how many kinds each lane may have, even beyond MaxKinds.
const ReservedKinds = 10

// Counts has the numbers of jobs in each State. It is the answer of GET /v1/count.
type Counts struct {
	Scheduled int `json:"scheduled"`
	// Waiting includes the jobs that a worker has received and not started.
	Waiting int `json:"waiting"`
	Running int `json:"running"`
	Delayed int `json:"delayed"`
	Dead    int `json:"dead"`
	// Confirmed and Dropped are counted only for a selection of finished jobs, and for one by tag alone.
	Confirmed int `json:"confirmed,omitempty"`
	Dropped   int `json:"dropped,omitempty"`
	// Since is set if the count reads the history. It lacks the jobs that have finished before that time.
	Since time.Time `json:"since,omitzero"`
	// Next is set if only a part of the jobs was examined. It is the Filter.After of the next part.
	Next string `json:"next,omitempty"`
}

// Of returns the number for a state, or nil for an unknown state.
func (c *Counts) Of(s State) *int {
	switch s {
	case Scheduled:
		return &c.Scheduled
	case Waiting:
		return &c.Waiting
	case Running:
		return &c.Running
	case Delayed:
		return &c.Delayed
	case Dead:
		return &c.Dead
	case Confirmed:
		return &c.Confirmed
	case Dropped:
		return &c.Dropped
	}
	return nil
}

// Only returns the counts without those of other states than s. For an unknown or empty state, it returns all.
func (c Counts) Only(s State) (only Counts) {
	if c.Of(s) == nil {
		return c
	}
	*only.Of(s), only.Since = *c.Of(s), c.Since
	return only
}

// Add adds the numbers of another count.
func (c *Counts) Add(other Counts) {
	c.Scheduled, c.Waiting, c.Running = c.Scheduled+other.Scheduled, c.Waiting+other.Waiting, c.Running+other.Running
	c.Delayed, c.Dead = c.Delayed+other.Delayed, c.Dead+other.Dead
	c.Confirmed, c.Dropped = c.Confirmed+other.Confirmed, c.Dropped+other.Dropped
	if other.Since.After(c.Since) {
		c.Since = other.Since
	}
}

// Total returns the number of jobs in all states.
func (c Counts) Total() int {
	return c.Scheduled + c.Waiting + c.Running + c.Delayed + c.Dead + c.Confirmed + c.Dropped
}

// KindStatus counts the jobs of one kind in one lane.
type KindStatus struct {
	// Kind is empty for the jobs without a kind.
	Kind string `json:"kind"`
	Counts
	// Accepted, Confirmed and Rejected are counters, like those of Status.
	Accepted  uint64 `json:"accepted"`
	Confirmed uint64 `json:"confirmed"`
	Rejected  uint64 `json:"rejected"`
}

// LaneStatus describes one lane. Fields that Status has too mean the same, except that Waiting includes buffered jobs.
type LaneStatus struct {
	Name string `json:"name"`
	// Aliases are further names by which jobs choose the lane.
	Aliases []string `json:"aliases,omitempty"`
	Counts
	// Pools are the pools that serve the lane. They are listed only if the Producer or one of its pools has lanes.
	Pools []string `json:"pools,omitempty"`
	// NoPool is set if no pool serves the lane, and Paused if it is paused. Its jobs wait in both cases.
	NoPool bool `json:"noPool,omitempty"`
	Paused bool `json:"paused,omitempty"`
	// PausedByClient is set with Paused if POST /v1/lanes/{name}/pause has paused it, and PausedByManifest if spec.pausedLanes has it.
	PausedByClient   bool `json:"pausedByClient,omitempty"`
	PausedByManifest bool `json:"pausedByManifest,omitempty"`
	// Dedicated is set if only a pool that names the lane may serve it.
	Dedicated bool `json:"dedicated,omitempty"`
	// Removed is set if the Producer lacks the lane, and keeps its jobs until it is told where they belong. NoPool is set too.
	Removed bool `json:"removed,omitempty"`
	// Resting is set while its waiting jobs have the detail LaneResting.
	Resting bool `json:"resting,omitempty"`
	// Full is set while its backlog has reached the limit at which new jobs are refused.
	Full bool `json:"full,omitempty"`
	// Concurrency is the limit of its jobs at workers, and 0 without one.
	Concurrency int `json:"concurrency,omitempty"`
	// Blocked is the number of waiting jobs that Concurrency, the limit of their groups, their unique key or a tag holds back.
	// Dependent is the number of those that wait for a key or a tag.
	Blocked   int `json:"blocked,omitempty"`
	Dependent int `json:"dependent,omitempty"`
	// MaxAttempts and JobTimeout apply to its jobs that have none of their own.
	MaxAttempts int      `json:"maxAttempts,omitempty"`
	JobTimeout  Duration `json:"jobTimeout,omitzero"`
	// RateLimit is the lane's own limit, or else the one that it shares with other lanes.
	RateLimit      RateLimitStatus `json:"rateLimit,omitzero"`
	OldestSeconds  float64         `json:"oldestSeconds,omitempty"`
	OlderThanStart bool            `json:"olderThanStart,omitempty"`
	FailingJobs    int             `json:"failingJobs,omitempty"`
	FailingSeconds float64         `json:"failingSeconds,omitempty"`
	FailingReason  string          `json:"failingReason,omitempty"`
	BreakerTripped bool            `json:"breakerTripped,omitempty"`
	BreakerOpen    bool            `json:"breakerOpen,omitempty"`
	Accepted       uint64          `json:"accepted"`
	Confirmed      uint64          `json:"confirmed"`
	Rejected       uint64          `json:"rejected"`
	// Kinds has the kinds that the lane has had since the counters began, in ascending order.
	Kinds []KindStatus `json:"kinds"`
}
