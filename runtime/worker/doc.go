// Package worker is the Go SDK for workers. Pass a [Handler] to [Main] or [Run],
// and the program can run in a WorkerPool:
//
//	func main() {
//		worker.Main(func(ctx context.Context, job *worker.Job) error {
//			return resize(ctx, job.Body)
//		})
//	}
//
// The operator configures the worker through the pod's environment. Outside
// Kubernetes, set WORKPULL_PRODUCER and WORKPULL_PRODUCER_HOST yourself.
//
// A job is dispatched to one worker at a time. It is done when the handler
// returns nil. If the handler returns an error or panics, the job is retried
// after a backoff, until it runs out of attempts. If a worker dies, its jobs are
// requeued for other workers. The errors [Snooze], [Dead] and [Unavailable] choose
// other outcomes. [SetResult] gives a job a result, which clients can fetch.
// [SetProgress] shows them how far a long job has come.
//
// [JSON] and [JSONWithResult] make a Handler of a function with a typed body, and [Kinds] runs
// several kinds of job in one pool.
//
// A job can therefore run more than once, so handlers should be idempotent.
// [Job.ID] is the same in every run.
//
// Package [github.com/workpull/operator/runtime/worker/workertest] runs a handler in a unit test.
package worker
