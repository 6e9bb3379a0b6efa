package job

// StuckCause says why the jobs of a kind get nowhere.
type StuckCause string

const (
	// Overdue jobs have run far longer than their kind usually does, and report no progress, while other jobs wait.
	Overdue StuckCause = "overdue"
	// OnlyFailing means that several jobs of the kind have failed, and none has succeeded since.
	OnlyFailing StuckCause = "failing"
	// Unjudged jobs would be Overdue, but the producer has timed too few jobs like them. They may be healthy.
	Unjudged StuckCause = "unjudged"
	// Overlong jobs would be Overdue, but no other job waits. They raise no alert.
	Overlong StuckCause = "overlong"
	// OnlySnoozed means that jobs of the kind are snoozed repeatedly, and none has succeeded since. It raises no alert.
	OnlySnoozed StuckCause = "snoozed"
)

// Stuck describes the jobs of one kind in one lane that get nowhere for one cause.
type Stuck struct {
	Cause StuckCause `json:"cause"`
	Lane  string     `json:"lane"`
	// Kind is empty for the jobs without a kind.
	Kind string `json:"kind"`
	// Jobs is the number of such jobs.
	Jobs int `json:"jobs"`
	// Seconds is the longest time for which one of them has run without progress, or the time since the first failure or snooze.
	Seconds float64 `json:"seconds"`
	// UsualSeconds is the longest recent run that has succeeded. Only Overdue and Overlong jobs have it.
	UsualSeconds float64 `json:"usualSeconds,omitempty"`
	// Reason is at most 256 bytes of the latest error of OnlyFailing jobs.
	Reason string `json:"reason,omitempty"`
}
