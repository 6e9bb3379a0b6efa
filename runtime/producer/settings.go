package producer

import (
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/queueurl"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/workpull"
)

// Settings are the settings of a producer's process.
type Settings struct {
	node.Settings

	IntakePort    int           `env:"WORKPULL_INTAKE_PORT" envDefault:"8080" min:"0" max:"65535" from:"operator" usage:"port of the HTTP intake; 0 picks a free port"`
	ControlPort   int           `env:"WORKPULL_CONTROL_PORT" envDefault:"9004" min:"0" max:"65535" usage:"port of the control service, used by the operator and by 'workpull top'; 0 turns it off"`
	AdminPort     int           `env:"WORKPULL_ADMIN_PORT" envDefault:"8082" min:"0" max:"65535" usage:"port on 127.0.0.1 that also lists and repairs jobs; 0 turns it off; it can be the intake's port if that listens on loopback"`
	MaxPending    int           `env:"WORKPULL_MAX_PENDING" envDefault:"1000000" min:"1" max:"10000000" from:"spec.intake.maxPending" usage:"maximum number of waiting jobs; beyond it the intake answers 429"`
	MaxJobBytes   int64         `env:"WORKPULL_MAX_JOB_BYTES" envDefault:"1048576" min:"1" max:"15728640" from:"spec.intake.maxJobBytes" usage:"maximum size of a job in bytes; beyond it the intake answers 413"`
	RetryInterval time.Duration `env:"WORKPULL_RETRY_INTERVAL" envDefault:"500ms" min:"10ms" max:"1m" from:"spec.delivery.retryInterval" usage:"interval at which the producer resends unanswered messages"`
	MaxAttempts   int           `env:"WORKPULL_MAX_ATTEMPTS" envDefault:"25" min:"1" max:"1000" from:"spec.delivery.maxAttempts" usage:"attempts of a job before it is a dead letter"`
	Backoff       time.Duration `env:"WORKPULL_BACKOFF" envDefault:"1s" min:"1ms" max:"24h" from:"spec.delivery.backoff.initial" usage:"delay before the first retry of a job; it doubles with each attempt"`
	BackoffMax    time.Duration `env:"WORKPULL_BACKOFF_MAX" envDefault:"1h" min:"1ms" max:"24h" from:"spec.delivery.backoff.max" usage:"maximum delay before a job is retried"`
	JobTimeout    time.Duration `env:"WORKPULL_JOB_TIMEOUT" envDefault:"0s" min:"0s" max:"168h" from:"spec.delivery.jobTimeout" usage:"time limit of one attempt of a job without its own; at least 1s, or 0s for none"`

	MemoryLimit int `env:"WORKPULL_MEMORY_LIMIT" envDefault:"0" min:"0" max:"1099511627776" usage:"memory in bytes that the producer stays within; 0 is the limit of its container, or else the memory of the machine"`

	IntakeTLSDir string `env:"WORKPULL_INTAKE_TLS_DIR" from:"spec.intake.tls" usage:"folder with tls.crt and tls.key, with which the intake serves HTTPS"`
	CallersFile  string `env:"WORKPULL_CALLERS_FILE" from:"spec.intake.auth" usage:"file with the intake's callers as JSON; it turns on authentication"`
	APIKeysDir   string `env:"WORKPULL_API_KEYS_DIR" from:"spec.intake.auth.apiKeysSecretName" usage:"folder with a file of keys for each caller that has an API key"`

	RateLimitJobs     int           `env:"WORKPULL_RATE_LIMIT_JOBS" envDefault:"0" min:"0" max:"1000000" from:"spec.delivery.rateLimit.jobs" usage:"maximum number of jobs that start in any interval of the rate limit; 0 for no limit"`
	RateLimitInterval time.Duration `env:"WORKPULL_RATE_LIMIT_INTERVAL" envDefault:"1s" min:"10ms" max:"24h" from:"spec.delivery.rateLimit.interval" usage:"interval of the rate limit"`
	GroupConcurrency  int           `env:"WORKPULL_GROUP_CONCURRENCY" envDefault:"0" min:"0" max:"1000000" from:"spec.delivery.groupConcurrency" usage:"maximum number of jobs of one group that run at once; 0 for no limit"`

	BreakerFailedJobs int    `env:"WORKPULL_BREAKER_FAILED_JOBS" envDefault:"10" min:"2" max:"1000000" from:"spec.delivery.circuitBreaker.failedJobs" usage:"number of different jobs that must fail in a row until the circuit breaker trips"`
	LanesFile         string `env:"WORKPULL_LANES_FILE" from:"spec.lanes" usage:"file with the lanes and the pools that serve them, as JSON; a change applies within two seconds"`
	PeriodicFile      string `env:"WORKPULL_PERIODIC_FILE" from:"spec.periodic" usage:"file with the periodic entries, as a JSON array; a change applies within two seconds"`

	ResultRetention time.Duration `env:"WORKPULL_RESULT_RETENTION" envDefault:"1h" min:"0s" max:"168h" from:"spec.delivery.results.retention" usage:"how long the result of a job is kept; 0s keeps none"`
	MaxResultBytes  int           `env:"WORKPULL_MAX_RESULT_BYTES" envDefault:"8388608" min:"1" max:"8388608" from:"spec.delivery.results.maxBytes" usage:"maximum size of a result in bytes; a larger one is not kept, and its job is still confirmed"`
	History         time.Duration `env:"WORKPULL_HISTORY" envDefault:"168h" min:"0s" max:"168h" from:"spec.delivery.history" usage:"how long the summary of a finished job is kept; 0s keeps neither summaries nor bodies"`

	Queue               string        `env:"WORKPULL_QUEUE" envDefault:"memory" oneof:"memory,embedded,postgres" from:"spec.queue" usage:"kind of queue that stores accepted jobs"`
	QueueDir            string        `env:"WORKPULL_QUEUE_DIR" folder:"true" want:"a folder on a disk that outlives this process" from:"operator" usage:"folder of the embedded queue; required with that queue"`
	EphemeralStorage    int64         `env:"WORKPULL_EPHEMERAL_STORAGE" envDefault:"0" min:"0" from:"pod" usage:"bytes of ephemeral storage that the pod may use; set only for an ephemeral queue, which then refuses jobs before its pod is evicted"`
	QueueURL            string        `env:"WORKPULL_QUEUE_URL" want:"postgres://user:password@host:port/database" from:"spec.queue.postgres.urlSecretKeyRef" usage:"URL of the PostgreSQL database; required with that queue, and never logged"`
	QueueURLFile        string        `env:"WORKPULL_QUEUE_URL_FILE" from:"spec.queue.postgres.urlSecretKeyRef" usage:"file with the URL of the PostgreSQL database, from which each new connection takes its user and password; it also stands in for a missing URL"`
	QueueAttempts       int           `env:"WORKPULL_QUEUE_ATTEMPTS" envDefault:"3" min:"1" max:"100" from:"spec.delivery.queueRetry.attempts" usage:"attempts of one queue operation"`
	QueueBackoff        time.Duration `env:"WORKPULL_QUEUE_BACKOFF" envDefault:"100ms" min:"1ms" max:"1m" from:"spec.delivery.queueRetry.backoff" usage:"delay between two attempts of a queue operation"`
	DeduplicationWindow time.Duration `env:"WORKPULL_DEDUPLICATION_WINDOW" envDefault:"5m" min:"0s" max:"168h" from:"spec.delivery.deduplicationWindow" usage:"how long an embedded or PostgreSQL queue knows the id of a finished job"`
	Lease               string        `env:"WORKPULL_LEASE" from:"spec.replicas" usage:"name of the Lease that elects the active producer; set only with standbys"`
	LocalMode           string        `env:"WORKPULL_LOCAL_MODE" usage:"URL at which local mode serves its pools, for the producer's status; set only by local mode"`

	// WorkerLease is how long a worker may be silent before its jobs are requeued. With 0, the default applies. Only
	// tests set it, so it has no environment variable.
	WorkerLease time.Duration
}

// Complete sets derived values and checks the settings that depend
// on each other.
func (s *Settings) Complete() error {
	if err := s.Settings.Complete(); err != nil {
		return err
	}
	// An invalid URL ends the process. The restarted container reads the Secret again, which
	// may have been fixed by then.
	if s.Queue == podenv.QueuePostgres && s.QueueURL+s.QueueURLFile != "" {
		var err error
		if s.QueueURL, err = queueurl.First(s.QueueURL, s.QueueURLFile); err != nil {
			return err
		}
	}
	switch {
	case s.Queue == podenv.QueueEmbedded && s.QueueDir == "":
		return &node.SettingError{Setting: podenv.QueueDir, Want: "a folder on a disk that outlives this process"}
	case s.Queue == podenv.QueuePostgres && s.QueueURL == "":
		return &node.SettingError{Setting: podenv.QueueURL, Want: "postgres://user:password@host:port/database"}
	case s.Lease != "" && s.Queue != podenv.QueuePostgres:
		return &node.SettingError{Setting: podenv.Lease, Value: s.Lease, Want: "no Lease unless the queue is postgres, because a standby must be able to read the stored jobs"}
	case s.APIKeysDir != "" && s.CallersFile == "":
		return &node.SettingError{Setting: podenv.CallersFile, Want: "a file that gives roles to the keys in " + podenv.APIKeysDir}
	case s.JobTimeout > 0 && s.JobTimeout < job.MinTimeout:
		return &node.SettingError{Setting: podenv.JobTimeout, Value: s.JobTimeout.String(), Want: "at least 1s, or 0s for no time-out"}
	case s.BackoffMax < s.Backoff:
		return &node.SettingError{Setting: podenv.BackoffMax, Value: s.BackoffMax.String(), Want: "no less than " + s.Backoff.String() + ", the value of " + podenv.Backoff}
	}
	return s.completeMemoryLimit()
}

// rateLimit returns the zero value if there is no limit.
func (s *Settings) rateLimit() workpull.RateLimit {
	if s.RateLimitJobs == 0 {
		return workpull.RateLimit{}
	}
	return workpull.RateLimit{Jobs: s.RateLimitJobs, Interval: s.RateLimitInterval}
}

func (s *Settings) circuitBreaker() workpull.CircuitBreaker {
	return workpull.CircuitBreaker{FailedJobs: s.BreakerFailedJobs}
}

// flow identifies this producer's jobs in a database that several producers share.
func (s *Settings) flow() string { return s.PodNamespace + "/" + s.Producer }
