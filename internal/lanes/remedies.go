package lanes

import "fmt"

// Hold is a reason why no pool serves a lane.
type Hold uint8

// The values of Hold.
const (
	// Unnamed: No pool names the lane, and each pool has a list.
	Unnamed Hold = iota
	// PoolGone: The lane is reserved for a pool that names it, and there is none.
	PoolGone
	// Removed: The Producer lacks the lane.
	Removed
	// RemovedPaused: The Producer lacks the lane, and has its name in spec.pausedLanes.
	RemovedPaused
)

// HoldOf returns the reason for a lane that no pool serves.
func HoldOf(reserved, removed, paused bool) Hold {
	switch {
	case removed && paused:
		return RemovedPaused
	case removed:
		return Removed
	case reserved:
		return PoolGone
	}
	return Unnamed
}

// Cause explains the hold in a clause that begins in lower case.
func (h Hold) Cause(lane string) string {
	return fmt.Sprintf([...]string{
		Unnamed:       "no pool serves the lane %s",
		PoolGone:      "no pool serves the lane %s, which is dedicated to a pool of its own",
		Removed:       "the lane %s is not in spec.lanes, but jobs or periodic entries still belong to it",
		RemovedPaused: "the lane %s is not in spec.lanes, but spec.pausedLanes has its name",
	}[h], lane)
}

// Remedy says how the jobs get a pool, in an imperative that begins in lower case.
func (h Hold) Remedy(lane string) string {
	return fmt.Sprintf([...]string{
		Unnamed:  "name %s in spec.lanes of a WorkerPool, or add a WorkerPool without spec.lanes",
		PoolGone: "name %s in spec.lanes of a WorkerPool, or give that lane dedicated: false in the Producer, so that the pools without spec.lanes serve it",
		Removed:  "add the lane again, or give aliases: [%s] to the lane that takes its place, which may be the lane default",
		RemovedPaused: "remove %s from spec.pausedLanes, as kubectl workpull resume --lane does; " +
			"if the lane was renamed and shall stay paused, put its new name there first",
	}[h], lane)
}

// UnknownQueue says what happens to the tasks of some Django queues, whose names are quoted.
func UnknownQueue(names string) string {
	return "tasks of the Django queue " + names + " are in the lane default, because no lane has that name or takes their kind"
}

// UnknownQueueRemedy follows UnknownQueue.
const UnknownQueueRemedy = "correct queue_name, add a lane of that name, or list the name in the aliases of a lane, which may be the lane default"
