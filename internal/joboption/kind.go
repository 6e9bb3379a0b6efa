package joboption

import (
	"cmp"
	"strings"

	"github.com/workpull/operator/job"
)

// KindHeader is the job's header that names its kind.
const KindHeader = "kind"

// QueueHeader is the job's header with the queue_name of a Django task. It chooses the lane of that name. Unlike the
// option, it may name a lane that does not exist, because an application can have queues that its Producer lacks.
const QueueHeader = "django-queue"

// celeryQueueHeader is the same for the queue of a Celery task.
const celeryQueueHeader = "celery-queue"

// WithHeaders returns the options with what they take from the job's headers.
func WithHeaders(o job.Options, header map[string]string) job.Options {
	o.Kind = Kind(header[KindHeader])
	if queue := cmp.Or(header[QueueHeader], header[celeryQueueHeader]); o.Lane == "" && queue != job.DefaultLane && job.ValidLane(queue) {
		o.Lane = strings.Clone(queue)
	}
	return o
}

// Kind returns the job.Options.Kind for the value of a header, or for a kind in a selection.
func Kind(header string) string {
	kind := strings.Map(func(r rune) rune {
		if unprintable(r) {
			return '-'
		}
		return r
	}, header)
	return strings.Clone(strings.ToValidUTF8(kind[:min(len(kind), job.MaxKindBytes)], "")) // it may be a small part of a large string
}
