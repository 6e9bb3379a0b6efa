// Package core holds the two controllers of the work-pulling pattern as pure state machines. They have no
// goroutine, clock, I/O, randomness or actor type inside.
//
// Each event is a method that takes the time and the event's data. It appends effects to a list. The
// caller gets that list with Take, and carries the effects out in order. Random values (sessions,
// binding ids, incarnations) come in with the events. Time is a monotonic duration since an origin
// that the caller chooses. Neither machine is safe for concurrent use.
//
// [Consumer], in consumer*.go, is the worker's side. [Producer], in producer*.go, handles the events of the
// producer's side. It keeps its state in parts:
//
//	handshakes*.go  the jobs that the producer actor is submitting
//	held*.go        every unfinished job by its id, with its state and its payload
//	lanes*.go      the lanes, their turns at the workers, and the counts by kind
//	backlog*.go     a lane's jobs without a worker, and their order
//	workers*.go     the bindings, their processes and pods, and the jobs at each
//	keys*.go        the jobs of each unique key
//	tags*.go        the sets of each tag, and the joins that read them
//	periodic*.go    the periodic entries
//	storage*.go     the operations on the durable queue
//	rate*.go        the starts that count against a rate limit
//	totals*.go      the counters of one kind in a session
//
// Any code may read a part, but only the part's own files assign to its fields. No part refers to the Producer.
// A test checks both rules. The parts share one package, because jobs and bindings point to each other.
//
// # Terms
//
// The comments use the words of docs/concepts.md, and these:
//
//   - The producer actor is the application's actor that submits jobs to the [Producer].
//   - The worker actor is the application's actor that runs the jobs of one [Consumer], one at a time. In this package,
//     a worker is one Consumer with its actor, and so is a single slot.
//   - A session is one run of the producer controller, from a start or restart to the next. It has a random id.
//   - An epoch numbers the loads of a durable queue. Each load gets a higher epoch, which fences earlier writers.
//   - A binding is the producer's record of one registered worker. It ends with the session at the latest.
//   - A sequence numbers the dispatches on one binding, from 1. A worker confirms its jobs by sequence.
//   - A store sequence numbers the jobs in the order in which they were stored. A job keeps it for life.
//   - A credit allows the producer actor to submit one job. The effect RequestNext grants it.
//   - A token is one of two unrelated numbers, which both count from 1 in each session. A handshake's token identifies
//     a credit. A job's token identifies a dispatch, and orders it among the dispatches to all workers.
//   - Demand is the sequences that a worker has asked for. Free demand is the part that may still be dispatched.
//   - Store-ahead is how many jobs the producer accepts beyond the free demand. With Local.Limited, it is the limit of
//     the backlog instead.
//   - To charge a job is to count a failed run as one of its attempts.
//   - A turn is the handling of one event. Where groups, priorities or workers take turns, the turn is the right to the
//     next dispatch.
//   - A tick is the periodic event at which a controller repeats unanswered messages and checks its time limits.
//   - A job's progress is what the queue stores of its runs: attempts, failures, due time, and whether it is dead or
//     dropped. See [Progress]. A worker makes progress when it confirms a job. What a handler reports while it
//     runs is a job.Progress, which no queue stores.
//   - A line is an ordered part of the backlog, such as the waiting jobs of one priority. Groups take turns in it.
//   - A set of lanes is those that the same pools serve. Its crew is the workers of those pools.
//   - A set of a tag is the jobs with that tag which are joined together.
//   - The rivals are the jobs of a unique key that has several. Those with one kind and group are a work. Those of a work
//     that also have one set of a tag, and wait for one tag, are a class.
//   - A suspect is a job that may have killed its worker's process, but is not charged because the cause is unclear.
//   - An isolated job is a repeated suspect. It is dispatched only to a process that holds no other job.
//   - A culprit is a job that has crashed or broken its process while it was alone there.
//   - A job is adopted when a restarted producer lets a worker continue an attempt from an earlier epoch.
//   - An outcome is late if it arrives after the binding of its attempt has ended.
package core
