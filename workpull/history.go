package workpull

import (
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/ended"
)

// DefaultHistoryBytes is the room of summaries and bodies, unless RecordLimits.Room is set.
const DefaultHistoryBytes = 1 << 30

// RecordLimits say what a CompleteWorkQueue keeps of the jobs that have finished.
type RecordLimits struct {
	// Age is how long a job's summary stays. A payload of up to 16 KiB stays for as long as results do. With 0, neither is kept.
	Age time.Duration
	// Room returns the bytes that summaries and payloads may take now, given those that they take. Beyond it, the
	// oldest go early. It is called before each commit, and has to return at once. Nil stands for DefaultHistoryBytes.
	Room func(used int64) int64
	// ResultRoom is the size beyond which the oldest results go before the end of their retention. With 0, none does.
	ResultRoom int64
}

// WithReliableRecords has the commit that ends a job store a record of it in the endpoint's CompleteWorkQueue. Lookup,
// List and Payload read these records, also after a restart. A record does not keep the job's MessageID from being used
// again. Only the Age moves with a relocated endpoint.
func WithReliableRecords(limits RecordLimits) ProducerOption {
	return func(s *spec) error {
		if limits.Age < 0 || limits.ResultRoom < 0 {
			return &OptionError{Option: "WithReliableRecords", Got: fmt.Sprintf("%v, %d", limits.Age, limits.ResultRoom), Want: "an age and a room of zero or more"}
		}
		s.recordLimits, s.producer.HistoryAge = limits, limits.Age
		return nil
	}
}

// WithReliableWorkerPods gives a function that names the pod of a worker and the revision of that pod, for the records
// of WithReliableRecords. It returns "" for what it does not know, and has to return at once.
func WithReliableWorkerPods(podOf func(identity string) (pod, revision string)) ProducerOption {
	return func(s *spec) error {
		s.podOf = podOf
		return nil
	}
}

// RecordUsage says what the records of finished jobs take in a queue.
type RecordUsage struct {
	// Summaries, Bodies and Results are about their bytes. Results lacks those of tagged jobs.
	Summaries, Bodies, Results int64
	// Since is the time from which on every finished job has its summary. It is zero if no summaries are kept.
	Since time.Time
}

// RecordsOf returns at once. Its result is zero unless the producer endpoint has loaded a CompleteWorkQueue.
func RecordsOf(producer *actor.PID) RecordUsage {
	if e, ok := endpointOf(producer); ok {
		if records := e.records.Load(); records != nil {
			return RecordUsage(records.Usage())
		}
	}
	return RecordUsage{}
}

// History remembers the latest finished jobs of a producer endpoint in memory, for a program without a
// CompleteWorkQueue. It outlives the endpoint, so the next one can have it. It is safe for concurrent use.
type History struct{ jobs *ended.Memory }

// NewHistory returns a history that keeps at most size jobs, each for the time age. Zero is no limit.
func NewHistory(size int, age time.Duration) *History {
	return &History{ended.NewMemory(max(0, size), max(0, age))}
}

// Lookup describes a confirmed or dropped job. It needs no running endpoint.
func (h *History) Lookup(messageID string) (job.Info, bool) {
	if r, _ := h.jobs.Find(time.Now(), messageID); r != nil {
		return r.Info, true
	}
	return job.Info{}, false
}

// Forget removes all jobs and their results. Call it when the queue has lost writes, so that their jobs can be
// produced again.
func (h *History) Forget() { h.jobs.Forget() }

// Total counts all jobs that have finished, including those that are forgotten.
func (h *History) Total() uint64 { return h.jobs.Total() }

// WithReliableHistory has the controller write each finished job to a history. A job that is
// produced while the history has its MessageID does not run again. Only one endpoint at a time may
// use a history. It does not move with a relocated endpoint.
//
// WithReliableDeduplicationWindow can be added only with a CompleteWorkQueue.
func WithReliableHistory(history *History) ProducerOption {
	return func(s *spec) error {
		if history == nil || history.jobs == nil {
			return &OptionError{Option: "WithReliableHistory", Got: fmt.Sprint(history), Want: "a result of NewHistory"}
		}
		s.history = history.jobs
		return nil
	}
}
