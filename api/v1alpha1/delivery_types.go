package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Delivery configures how jobs are limited, retried and deduplicated, and what is kept of finished ones.
type Delivery struct {
	// Maximum number of attempts of a job. An attempt counts if the handler fails, or the worker dies while it runs the
	// job. After the last attempt the job is dead: it is kept, and not retried. A job that crashes its worker can run
	// up to two more times. A client can set another maximum for a job. Defaults to 25.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000",message="maxAttempts must be between 1 and 1000"
	MaxAttempts int32 `json:"maxAttempts,omitempty"`

	// Delay before a failed job is retried. It doubles with each attempt, and varies at random by up to a quarter. It
	// is always between backoff.initial and backoff.max.
	// +optional
	// +kubebuilder:default={}
	Backoff Backoff `json:"backoff,omitzero"`

	// Time limit of one attempt, such as `30s` or `2h`. After it, the handler is told to stop, and the attempt fails
	// unless the handler still completes it. A client can set another limit for a job. Defaults to no limit.
	//
	// If the handler is still running 30 s later, the worker finishes its other jobs and restarts it.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('168h')",message="jobTimeout must be a duration between 1s and 168h, such as 30s or 2h"
	JobTimeout *metav1.Duration `json:"jobTimeout,omitempty"`

	// Limits how many jobs start in an interval, across all workers. A retry counts as a start. Lanes with a rateLimit
	// of their own do not count. Defaults to no limit.
	//
	// Pools grow only as far as this rate needs.
	// +optional
	RateLimit *RateLimit `json:"rateLimit,omitempty"`

	// Maximum number of jobs of one group that run at once in a lane, across all workers. A group is a name, such as a tenant's,
	// that a client gives its jobs. Jobs without a group are not limited. Defaults to no limit.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000000",message="groupConcurrency must be between 1 and 1000000; leave it out for no limit"
	GroupConcurrency *int32 `json:"groupConcurrency,omitempty"`

	// When failures count as an outage. While many different jobs fail and none succeeds, jobs that keep failing
	// wait longer, and pools grow later. Every run still counts as an attempt. The breaker also works without this field.
	// +optional
	CircuitBreaker *CircuitBreaker `json:"circuitBreaker,omitempty"`

	// How long the result of a successful job is kept for clients to fetch, and how large it may be. Results are also
	// kept without this field. A change replaces the producer's pods, so a memory or ephemeral queue loses its jobs and
	// results.
	// +optional
	Results *Results `json:"results,omitempty"`

	// How long the summary of a finished job is kept, such as `24h`. Lookups and the lists of finished jobs read it. A
	// body of up to 16 KiB is kept for as long as results. The history yields its room to jobs, and blocks no id. With
	// `0s`, neither summaries nor bodies are kept. A change replaces the producer's pods. Defaults to 168h.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && (duration(self) >= duration('1s') || duration(self) == duration('0s')) && duration(self) <= duration('168h')",message="history must be a duration between 1s and 168h, such as 24h, or 0s to keep no history"
	History *metav1.Duration `json:"history,omitempty"`

	// How long the id of a finished job stays taken, such as `5m` or `24h`, also across restarts. If a client submits
	// the same id within this time, the job does not run again. It does not apply to queue.memory, which knows the
	// last 10,000 ids for an hour.
	// +optional
	// +kubebuilder:default="5m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('0s') && duration(self) <= duration('168h')",message="deduplicationWindow must be a duration between 0s and 168h, such as 5m or 1h"
	DeduplicationWindow *metav1.Duration `json:"deduplicationWindow,omitempty"`

	// Interval at which the producer resends messages that a worker has not answered, such as `500ms`. The delay
	// before a failed job is retried is delivery.backoff.
	// +optional
	// +kubebuilder:default="500ms"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('10ms') && duration(self) <= duration('1m')",message="retryInterval must be a duration between 10ms and 1m, such as 500ms or 2s"
	RetryInterval metav1.Duration `json:"retryInterval,omitzero"`

	// How a failed queue operation, such as a database write, is retried before the producer stops accepting jobs.
	// +optional
	// +kubebuilder:default={}
	QueueRetry QueueRetry `json:"queueRetry,omitzero"`
}

// CircuitBreaker configures when failures count as an outage.
type CircuitBreaker struct {
	// Number of different jobs that must fail, with no success in between, until the breaker trips.
	// +optional
	// +kubebuilder:default=10
	// +kubebuilder:validation:XValidation:rule="self >= 2 && self <= 1000000",message="circuitBreaker.failedJobs must be between 2 and 1000000"
	FailedJobs int32 `json:"failedJobs,omitempty"`
}

// RateLimit limits how many jobs start in any interval.
type RateLimit struct {
	// Maximum number of jobs that start in any interval. They may all start at once.
	// +required
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000000",message="rateLimit.jobs must be between 1 and 1000000; leave out rateLimit for no limit"
	Jobs int32 `json:"jobs"`

	// Length of the interval, such as `1s` or `1h`.
	// +optional
	// +kubebuilder:default="1s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('10ms') && duration(self) <= duration('24h')",message="rateLimit.interval must be a duration between 10ms and 24h, such as 1s or 1m"
	Interval metav1.Duration `json:"interval,omitzero"`
}

// Results configures how long the results of jobs are kept, and how large they may be.
type Results struct {
	// How long a result is kept after its job has succeeded, such as `1h`. Until then, the job's id cannot be used
	// again. With `0s`, no results are kept. queue.memory keeps only the latest 64 MiB of results.
	// +optional
	// +kubebuilder:default="1h"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && (duration(self) >= duration('1s') || duration(self) == duration('0s')) && duration(self) <= duration('168h')",message="results.retention must be a duration between 1s and 168h, such as 1h or 24h, or 0s to keep no results"
	Retention *metav1.Duration `json:"retention,omitempty"`

	// Maximum size of a result, such as `256Ki` or `1Mi`. A job with a larger result is still done, and a client that
	// asks for the result gets an error. Defaults to 8Mi.
	// +optional
	// +kubebuilder:validation:XValidation:rule="string(self).matches('^[0-9]+$|[0-9][kKM]i?$') && quantity(string(self)).compareTo(quantity('1')) >= 0 && quantity(string(self)).compareTo(quantity('8Mi')) <= 0",message="results.maxBytes must be between 1 and 8Mi, in bytes or with the unit Ki or Mi, such as 256Ki"
	MaxBytes *resource.Quantity `json:"maxBytes,omitempty"`
}

// Backoff is a delay that doubles from Initial up to Max.
//
// +kubebuilder:validation:XValidation:rule="!has(self.initial) || !has(self.max) || !self.initial.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || !self.max.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || duration(self.initial) <= duration(self.max)",message="backoff.max must not be less than backoff.initial"
type Backoff struct {
	// Delay after the first failed attempt, such as `1s`.
	// +optional
	// +kubebuilder:default="1s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('24h')",message="backoff.initial must be a duration between 1ms and 24h, such as 1s"
	Initial metav1.Duration `json:"initial,omitzero"`

	// Maximum delay, such as `10m`. It must be at least backoff.initial. Defaults to 1h, or to backoff.initial if that is
	// longer.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('24h')",message="backoff.max must be a duration between 1ms and 24h, such as 1m"
	Max *metav1.Duration `json:"max,omitempty"`
}

// QueueRetry configures how a failed queue operation is retried.
type QueueRetry struct {
	// Maximum number of attempts of one operation, including the first.
	// +optional
	// +kubebuilder:default=3
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 100",message="queueRetry.attempts must be between 1 and 100"
	Attempts int32 `json:"attempts,omitempty"`

	// Delay between two attempts, such as `100ms`.
	// +optional
	// +kubebuilder:default="100ms"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('1m')",message="queueRetry.backoff must be a duration between 1ms and 1m, such as 100ms"
	Backoff metav1.Duration `json:"backoff,omitzero"`
}
