package sim

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// Abilities are what the controller is set to, and which options its jobs have.
type Abilities struct {
	// Page is about how many bytes of payloads are asked for at once.
	Page int
	// Sizes gives some jobs a large payload, and the controller a budget that holds few of them.
	// Link is how many bytes reach a worker in a second.
	Sizes bool
	Link  int
	// Tight gives the controller the memory for a few dozen jobs. They borrow from its buffers, and can overdraw it.
	Tight bool
	// PagesFailures lets a Tight controller leave failures to the queue.
	PagesFailures bool
	// Known is how long a MessageID that is done stays known, Settle how long
	// what was loaded is held back.
	Known, Settle time.Duration
	// History keeps finished jobs for the time Known across sessions. Limited makes the store-ahead a limit.
	History, Limited bool
	// OneCommit accepts a job with its store, and lets confirmations wait.
	OneCommit bool
	// Timeouts gives most jobs a time-out of their own. JobTimeout is that of the others, or 0.
	Timeouts   bool
	JobTimeout time.Duration
	// Results are kept, for the time Known.
	Results bool
	// Times gives some jobs a run-at time or a deadline, OwnAttempts a limit of attempts, and Priorities a priority.
	Times, OwnAttempts, Priorities bool
	// Groups is the number of small groups. With 0, no job has a group.
	Groups, GroupConcurrency int
	Rate                     core.RateLimit
	// Waits also stores since when jobs have waited. No seed draws it, because its writes would change the known histories.
	Waits bool
	// StartBy turns some deadlines into start-by times. No seed draws it, for the same reason.
	StartBy bool
}

// abilitiesFor are those that belong to a seed. Each is there or not whatever the others are. It makes half of the
// plain queues complete ones without results, because a complete queue has more states.
func abilitiesFor(seed uint64, mode queueMode, storeAhead, jobs int) (Abilities, queueMode) {
	d := draw(seed, Key{Place: placeConfig, Number: 1})
	a := Abilities{Page: []int{300, 2 << 10, 40 << 10}[d.below(3)], Known: []time.Duration{0, 0, 4, 30}[d.below(4)] * time.Second}
	local := draw(seed, Key{Place: placeConfig, Number: 3})
	a.History, a.Limited = local.below(3) == 0 && a.Known > 0, local.below(4) == 0 && storeAhead > 0
	timed := draw(seed, Key{Place: placeConfig, Number: 4})
	a.Timeouts, a.JobTimeout = timed.below(3) == 0, []time.Duration{0, 0, 0, 5}[timed.below(4)]*time.Second
	kept := draw(seed, Key{Place: placeConfig, Number: 5})
	a.Results = kept.below(4) > 0 && a.Known > 0 && mode != inQueue
	options := draw(seed, Key{Place: placeConfig, Number: 6})
	a.Times, a.OwnAttempts, a.Priorities = options.below(4) == 0, options.below(6) == 0, options.below(5) == 0
	limits := draw(seed, Key{Place: placeConfig, Number: 7})
	if limits.below(6) == 0 {
		a.Groups, a.GroupConcurrency = []int{1, 5, 47}[limits.below(3)], int(limits.below(3))
	}
	if limits.below(8) == 0 {
		a.Rate = []core.RateLimit{{Jobs: 1, Interval: 100 * time.Millisecond}, {Jobs: 4, Interval: 400 * time.Millisecond}, {Jobs: 10, Interval: time.Second}}[limits.below(3)]
	}
	sizes := draw(seed, Key{Place: placeConfig, Number: 8})
	a.Sizes, a.Link = sizes.below(3) == 0, []int{1 << 20, 100 << 20}[sizes.below(2)]
	if mode == inMemory {
		return a, mode
	}
	a.OneCommit = mode == inBatches && local.below(2) == 0
	limits.below(3) // the seeds that have found faults depend on the order of the draws
	if d.below(16)&2 == 0 {
		mode = inBatches
	}
	a.Tight = mode == inBatches && sizes.below(4) == 0
	a.PagesFailures = a.Tight && sizes.below(4) > 0
	a.Settle = []time.Duration{0, 2, 5}[d.below(3)] * time.Second
	if mode == inBatches && a.Rate.Jobs > 0 && limits.below(2) == 0 {
		a.Rate = core.RateLimit{Jobs: jobs * 2 / 3, Interval: quotaInterval}
	}
	return a, mode
}
