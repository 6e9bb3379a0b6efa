package producer

import (
	"io"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// durable is a queue that outlives the dispatcher and its controller.
type durable interface {
	workpull.CompleteWorkQueue
	io.Closer
}

// openQueue returns the queue that the settings name. It connects to nothing yet.
func (p *process) openQueue() durable {
	switch p.settings.Queue {
	case podenv.QueueEmbedded:
		return p.openEmbedded()
	case podenv.QueuePostgres:
		return p.database.open()
	}
	return p.memory.open()
}

// endpointOptions translates the settings into options for the dispatcher's controller.
func (p *process) endpointOptions(queue durable) []workpull.ProducerOption {
	s := p.settings
	options := []workpull.ProducerOption{
		workpull.WithReliableStoreAhead(s.MaxPending),
		workpull.WithReliableRetryInterval(s.RetryInterval),
		workpull.WithReliableRetryPolicy(s.MaxAttempts, s.Backoff),
		workpull.WithReliableMaxBackoff(s.BackoffMax),
		workpull.WithReliableJobTimeout(s.JobTimeout),
		workpull.WithReliableRateLimit(s.rateLimit()),
		workpull.WithReliableGroupConcurrency(s.GroupConcurrency),
		workpull.WithReliableCircuitBreaker(s.circuitBreaker()),
		workpull.WithReliableLanes(p.lanes.now, p.workerPods.PoolOf, jobs.Classify),
		workpull.WithReliableLaneWatch(p.jobs.SetLanes),
		workpull.WithReliableWorkerPods(p.workerPods.PodOf),
		workpull.WithReliableRestarts(p.workerPods.Restart),
		workpull.WithReliablePeriodic(p.periodic.now.all...),
		workpull.WithReliablePackedDispatch(), // surplus pods then hold no jobs
	}
	if p.pods != nil {
		options = append(options, workpull.WithReliableAnnouncements())
	}
	if s.MemoryLimit > 0 {
		options = append(options, workpull.WithReliableMemoryLimit(s.MemoryLimit))
	}
	if s.WorkerLease > 0 {
		options = append(options, workpull.WithReliableLease(s.WorkerLease))
	}
	if s.ResultRetention > 0 {
		options = append(options, workpull.WithReliableResults(s.ResultRetention, s.MaxResultBytes))
	}
	if s.Queue == podenv.QueueMemory {
		options = append(options, memoryOptions(s)...)
	} else {
		// Without any window, a queue would know its latest ids until the next restart.
		options = append(options, workpull.WithReliableRecords(historyLimits(s, queue)),
			workpull.WithReliableDeduplicationWindow(max(s.DeduplicationWindow, time.Second)))
	}
	watch := p.queueHealth.Note
	if p.fitness != nil {
		watch = func(err error) {
			p.queueHealth.Note(err)
			p.fitness.note(err)
		}
	}
	return append(options,
		workpull.WithReliableDurableWorkQueue(queue),
		workpull.WithReliableOneCommit(),
		workpull.WithReliableStoredDigests(),
		workpull.WithReliablePagedFailures(),
		workpull.WithReliableAdoption(adoptionTime),
		workpull.WithReliableQueueRetry(s.QueueAttempts, s.QueueBackoff),
		workpull.WithReliableQueueWatch(watch),
	)
}
