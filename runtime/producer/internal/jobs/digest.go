package jobs

import (
	"github.com/cespare/xxhash/v2"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/runtime/internal/jobpb"
)

// kindHeaders say what kind of work a body is for: in Workpull, RabbitMQ, Celery, Spring, CloudEvents and by common use.
// Any other header may change when its sender retries, as a trace context or a time stamp does.
var kindHeaders = [...]string{"kind", "amqp-type", "amqp-routing-key", "task", "__typeid__", "ce-type", "type", "event-type", "event_type", joboption.RowKindHeader}

// digestOf returns a hash of a job's body and kind. It is never 0, which stands for no digest. Queues store it, so it
// must never change. Only jobs with one id are compared, so 63 bits are enough however many jobs there are.
func digestOf(payload *jobpb.Job) uint64 {
	hash := xxhash.New()
	for _, name := range kindHeaders {
		if value := payload.GetHeader()[name]; value != "" {
			_, _ = hash.WriteString(name + ":" + value + "\n") // a hash returns no error
		}
	}
	_, _ = hash.WriteString("\n") // no header has a line break
	_, _ = hash.Write(payload.GetBody())
	return hash.Sum64() | 1
}
