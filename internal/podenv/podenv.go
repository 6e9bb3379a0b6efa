// Package podenv is the contract between the operator, which writes pod
// templates, and the programs that run in those pods: the names of the
// environment variables, the ports and the well-known paths. It imports
// nothing, so that both sides may import it.
//
// This package is the operator's own, and is not meant for other programs.
package podenv

// Environment variables that the operator sets on the reserved container of a
// producer pod ("producer") and of a worker pod ("worker", or else its agent).
const (
	// System is the name of the GoAkt actor system, one per producer.
	System = "WORKPULL_SYSTEM"
	// Producer is the name of the Producer object, which is also the name of
	// the producer endpoint in its actor system.
	Producer = "WORKPULL_PRODUCER"
	// Pool is the name of the WorkerPool; unset in producer pods.
	Pool = "WORKPULL_POOL"
	// Revision names the template from which a worker's pod was made.
	Revision = "WORKPULL_REVISION"

	// PodName, PodNamespace, PodUID, PodIP and NodeName come from the
	// downward API.
	PodName      = "WORKPULL_POD_NAME"
	PodNamespace = "WORKPULL_POD_NAMESPACE"
	PodUID       = "WORKPULL_POD_UID"
	PodIP        = "WORKPULL_POD_IP"
	NodeName     = "WORKPULL_NODE_NAME"
	// PodIPs lists the pod's address of each IP family, separated by commas. It comes
	// from the downward API too.
	PodIPs = "WORKPULL_POD_IPS"

	// Membership is MembershipAttached or MembershipMember.
	Membership = "WORKPULL_MEMBERSHIP"
	// ProducerHost is the DNS name that resolves to the addresses of the
	// producer's pods (a headless Service). Set in worker pods.
	ProducerHost = "WORKPULL_PRODUCER_HOST"

	// RemotingPort, GossipPort and PeersPort are GoAkt's ports; LinkPort is
	// where the producer listens for the connection that every worker holds
	// open; IntakePort serves jobs; HealthPort serves probes and metrics.
	RemotingPort = "WORKPULL_REMOTING_PORT"
	GossipPort   = "WORKPULL_GOSSIP_PORT"
	PeersPort    = "WORKPULL_PEERS_PORT"
	LinkPort     = "WORKPULL_LINK_PORT"
	IntakePort   = "WORKPULL_INTAKE_PORT"
	HealthPort   = "WORKPULL_HEALTH_PORT"
	// ControlPort is where a producer serves the control service. The operator sets it only
	// if another container has the default port.
	ControlPort = "WORKPULL_CONTROL_PORT"
	// AdminPort is where a producer serves the routes that read or change many jobs. The operator
	// sets it only if another container has the default port.
	AdminPort = "WORKPULL_ADMIN_PORT"
	// TLSDir is the folder with the keys for mutual TLS. Without it, connections are plain.
	TLSDir = "WORKPULL_TLS_DIR"
	// IntakeTLSDir is the folder with the intake's certificate. Without it, the intake serves plain HTTP.
	IntakeTLSDir = "WORKPULL_INTAKE_TLS_DIR"
	// CallersFile lists the clients of the intake. Without it, the intake needs no credentials.
	CallersFile = "WORKPULL_CALLERS_FILE"
	// APIKeysDir is the folder with the API keys of those clients.
	APIKeysDir = "WORKPULL_API_KEYS_DIR"
	// LocalMode is the URL at which local mode serves its pools. The operator does not set it.
	LocalMode = "WORKPULL_LOCAL_MODE"

	// Concurrency is the number of worker endpoints in a pod, each with one
	// job in flight.
	Concurrency = "WORKPULL_CONCURRENCY"
	// FlowControlWindow is the demand that an endpoint grants, 1 to 10,000.
	FlowControlWindow = "WORKPULL_FLOW_CONTROL_WINDOW"
	// Weight orders the workers of a producer: those of a greater weight get jobs first.
	Weight = "WORKPULL_WEIGHT"
	// DrainTimeout is how long running jobs may continue after SIGTERM,
	// as a Go duration.
	DrainTimeout = "WORKPULL_DRAIN_TIMEOUT"
	// Handler is the kind of handler beside an agent: HandlerHTTP or HandlerPull. Unset, it means HandlerHTTP.
	Handler = "WORKPULL_HANDLER"
	// PullPort is where the agent serves a pull handler, on 127.0.0.1.
	PullPort = "WORKPULL_PULL_PORT"
	// ServeFile is a file that the Python or TypeScript package creates if its program uses serve. The agent then posts
	// jobs only to ServePort, on 127.0.0.1, where serve listens instead of on Port.
	ServeFile = "WORKPULL_SERVE_FILE"
	ServePort = "WORKPULL_SERVE_PORT"
	// HungFile is where the agent records a hung handler, for its next start in the same pod.
	HungFile = "WORKPULL_HUNG_FILE"
	// HandlerPort and HandlerPath tell the agent where to post jobs.
	HandlerPort = "WORKPULL_HANDLER_PORT"
	HandlerPath = "WORKPULL_HANDLER_PATH"
	// HandlerKeepAlive is "true" if the agent uses a connection for several jobs.
	HandlerKeepAlive = "WORKPULL_HANDLER_KEEP_ALIVE"
	// HandlerConfirmOnClose is "true" if a 2xx without a length is complete even if its server ends with it.
	HandlerConfirmOnClose = "WORKPULL_HANDLER_CONFIRM_ON_CLOSE"
	// HandlerStopsOnClose is "true" if the agent closes its side of a canceled job's connection.
	HandlerStopsOnClose = "WORKPULL_HANDLER_STOPS_ON_CLOSE"
	// HandlerIgnoresCancellation is "true" if the agent waits for the answer to a canceled job, and sends no signal.
	HandlerIgnoresCancellation = "WORKPULL_HANDLER_IGNORES_CANCELLATION"
	// HandlerReadyPath is the path that must answer 2xx before the agent posts a job.
	HandlerReadyPath = "WORKPULL_HANDLER_READY_PATH"
	// HandlerUnavailableOn, HandlerFailOn and HandlerHeaders are the fields of an HTTP handler with those names, in JSON.
	HandlerUnavailableOn = "WORKPULL_HANDLER_UNAVAILABLE_ON"
	HandlerFailOn        = "WORKPULL_HANDLER_FAIL_ON"
	HandlerHeaders       = "WORKPULL_HANDLER_HEADERS"

	// MaxPending is the number of accepted jobs that may wait before the
	// intake answers 429.
	MaxPending = "WORKPULL_MAX_PENDING"
	// MaxJobBytes is the size of the largest job body in bytes.
	MaxJobBytes = "WORKPULL_MAX_JOB_BYTES"
	// RetryInterval is the producer controller's tick, as a Go duration.
	RetryInterval = "WORKPULL_RETRY_INTERVAL"
	// Queue is the kind of queue behind the intake: QueueMemory, QueueEmbedded
	// or QueuePostgres.
	Queue = "WORKPULL_QUEUE"
	// QueueDir is the folder of an embedded queue.
	QueueDir = "WORKPULL_QUEUE_DIR"
	// EphemeralStorage is the container's ephemeral-storage limit in bytes, or else what its node
	// can allocate. It is set only if QueueDir is in an emptyDir.
	EphemeralStorage = "WORKPULL_EPHEMERAL_STORAGE"
	// QueueURL is the URL of a PostgreSQL database. It holds a password.
	QueueURL = "WORKPULL_QUEUE_URL"
	// QueueURLFile is a file with QueueURL, whose user and password may change while the program runs.
	QueueURLFile = "WORKPULL_QUEUE_URL_FILE"
	// MemoryLimit is the memory that a producer stays within, in bytes.
	MemoryLimit = "WORKPULL_MEMORY_LIMIT"
	// QueueAttempts is how often an operation of the queue is tried, and
	// QueueBackoff the pause between, as a Go duration.
	QueueAttempts = "WORKPULL_QUEUE_ATTEMPTS"
	QueueBackoff  = "WORKPULL_QUEUE_BACKOFF"
	// MaxAttempts is how often a job is tried before it is a dead letter.
	MaxAttempts = "WORKPULL_MAX_ATTEMPTS"
	// Backoff is the first pause before a job is tried again, and BackoffMax
	// the longest, as Go durations.
	Backoff    = "WORKPULL_BACKOFF"
	BackoffMax = "WORKPULL_BACKOFF_MAX"
	// JobTimeout bounds one attempt of a job, as a Go duration. 0s is no time-out.
	JobTimeout = "WORKPULL_JOB_TIMEOUT"
	// RateLimitJobs is how many jobs may start in any RateLimitInterval, which is a Go duration. 0 is no limit.
	RateLimitJobs     = "WORKPULL_RATE_LIMIT_JOBS"
	RateLimitInterval = "WORKPULL_RATE_LIMIT_INTERVAL"
	// GroupConcurrency is how many jobs of one group may run at once. 0 is no limit.
	GroupConcurrency = "WORKPULL_GROUP_CONCURRENCY"
	// BreakerFailedJobs is how many different jobs must fail in a row until the circuit breaker trips.
	BreakerFailedJobs = "WORKPULL_BREAKER_FAILED_JOBS"
	// LanesFile has the lanes of a producer and the pools that serve them, as the JSON of a lanes.Config. It may change.
	LanesFile = "WORKPULL_LANES_FILE"
	// PeriodicFile has the periodic entries of a producer, as a JSON array of what PUT /v1/periodic/{name} takes. It may change.
	PeriodicFile = "WORKPULL_PERIODIC_FILE"
	// ResultRetention is how long a job's result is kept, as a Go duration. 0s keeps none.
	// MaxResultBytes bounds a result.
	ResultRetention = "WORKPULL_RESULT_RETENTION"
	MaxResultBytes  = "WORKPULL_MAX_RESULT_BYTES"
	// History is how long the summary of a finished job is kept, as a Go duration. 0s keeps none.
	History = "WORKPULL_HISTORY"
	// DeduplicationWindow is how long a finished job's id is known, as a
	// Go duration.
	DeduplicationWindow = "WORKPULL_DEDUPLICATION_WINDOW"
	// Lease is the name of the Lease by which the active producer is elected,
	// in the pod's namespace; unset without standbys.
	Lease = "WORKPULL_LEASE"
)

// SettingsAnnotation is the annotation by which the operator gives a producer's pod
// new settings while it runs: a JSON object of environment variables and their
// values. They override the container's environment. The program lists the variables that
// it supports under "settings" in its response to GET /v1/status.
const SettingsAnnotation = "workpull.dev/settings"

// Port tells an HTTP handler where to listen. Many servers and hosting platforms use this name.
const Port = "PORT"

// AgentURL tells a pull handler where to ask for jobs. Its value has no path.
const AgentURL = "WORKPULL_AGENT_URL"

// JobPrefix begins the variables that describe a job to the process of an exec handler.
const JobPrefix = "WORKPULL_JOB_"

// Values of Handler. An exec handler has none, because its agent is started with a command.
const (
	HandlerHTTP = "http"
	HandlerPull = "pull"
)

// Values of Membership.
const (
	MembershipAttached = "Attached"
	MembershipMember   = "Member"
)

// Kinds of queues.
const (
	// QueueMemory keeps accepted jobs in the producer's memory only.
	QueueMemory = "memory"
	// QueueEmbedded keeps them in a database in QueueDir.
	QueueEmbedded = "embedded"
	// QueuePostgres keeps them in the database at QueueURL.
	QueuePostgres = "postgres"
)

// DefaultQueueDir is where the volume of an embedded queue is mounted; the
// queue has a folder in it, since the root of a volume may hold lost+found.
const (
	QueueMountPath  = "/var/lib/workpull"
	DefaultQueueDir = QueueMountPath + "/queue"
)

// Identity of a producer pod in its Lease.
func Identity(podName, podUID string) string { return podName + "_" + podUID }

// Default ports. docs/reference/pods.md has a row for each.
const (
	// DefaultIntakePort: HTTP on the producer. Clients submit jobs here.
	DefaultIntakePort = 8080
	// DefaultHealthPort: HTTP on producers and workers: /healthz, /readyz and /metrics. A producer also serves /summary, for the operator.
	DefaultHealthPort = 8081
	// DefaultAdminPort: HTTP on the producer, on 127.0.0.1 only. It serves the intake's routes, and those that list and repair jobs.
	DefaultAdminPort = 8082
	// DefaultPullPort: HTTP on the agent of a pull handler, on 127.0.0.1 only. The handler asks for jobs here.
	DefaultPullPort = 8082
	// DefaultServePort: HTTP on a program that calls serve, on 127.0.0.1 only. The agent posts jobs here.
	DefaultServePort = 8082
	// DefaultRemotingPort: GoAkt remoting on producers and workers. Jobs and confirmations are sent here.
	DefaultRemotingPort = 9000
	// DefaultGossipPort: Gossip of the GoAkt cluster, TCP and UDP, on producers and Member workers.
	DefaultGossipPort = 9001
	// DefaultPeersPort: Registry of the GoAkt cluster, on producers and Member workers.
	DefaultPeersPort = 9002
	// DefaultLinkPort: On the producer. Every worker keeps a connection to it open, so that the producer
	// notices when a worker dies.
	DefaultLinkPort = 9003
	// DefaultControlPort: The producer's gRPC control service. The operator, `workpull top` and `workpull retire` use it.
	DefaultControlPort = 9004
)

// Names under which the container lists its ports.
const (
	RemotingPortName = "remoting"
	GossipPortName   = "gossip"
	PeersPortName    = "peers"
	LinkPortName     = "link"
	IntakePortName   = "intake"
	HealthPortName   = "health"
)

// Paths on the health port.
const (
	LivenessPath  = "/healthz"
	ReadinessPath = "/readyz"
	MetricsPath   = "/metrics"
	// SummaryPath has a producer's counts and settings. The operator reads them there, because it is no caller of the intake.
	SummaryPath = "/summary"
	// NoProducerPath is followed by the pod's UID. A POST tells a draining worker that no producer will come.
	NoProducerPath = "/no-producer/"
)

// StartupQuery is a query parameter of LivenessPath, with a duration such as 10s. The program delays its answer until it
// is ready, for that long at most. The kubelet holds the readiness probe back meanwhile, and so records no Warning for an
// ordinary start.
const StartupQuery = "startup"

// Draining is the body of a worker's response on ReadinessPath from SIGTERM until it exits.
const Draining = "draining"

// Hung begins the body of a worker's response on ReadinessPath while it waits for the kill of a hung handler.
// The operator then deletes the pod, whose preStop hook kills the handler.
const Hung = "the handler is hung"

// Broken is like Hung, for a handler that has no job and must be restarted.
const Broken = "the handler needs a restart"

// KillSocket is the name of a Unix socket in the directory of HungFile. The agent listens on it while it waits for
// that kill. A client connects, kills the handler and closes the connection. If it fails, it writes the cause first.
const KillSocket = "kill.sock"

// CannotTakeOver begins the body of a standby's response on ReadinessPath while it could not become the active producer.
const CannotTakeOver = "this standby cannot take over"

// QueueUnavailable begins the body of a producer's response on ReadinessPath while its queue fails.
const QueueUnavailable = "the queue is unavailable"

// Names of the reserved containers.
const (
	ProducerContainer = "producer"
	WorkerContainer   = "worker"
	// InstallContainer is in the pods of a pool with a handler. So is AgentContainer, unless it is an exec handler.
	AgentContainer   = "workpull-agent"
	InstallContainer = "workpull-install"
)

// Commands of the stock image's program in the pods of a pool with a handler.
const (
	// AgentCommand pulls jobs and passes them to the handler. The command of an exec handler follows it, after "--".
	AgentCommand = "worker"
	// InstallCommand copies the program into a folder, as InstalledProgram.
	InstallCommand = "install"
	// DrainedCommand is the preStop hook of the handler's container.
	DrainedCommand = "drained"
)

// InstallDir is the folder in the handler's container that has InstalledProgram.
const (
	InstallDir       = "/var/run/workpull"
	InstalledProgram = "workpull"
)

// PoolOf returns the name of the pool of a worker's pod. The pod's name is that of its pool, a dash and a number.
func PoolOf(podName string) string {
	for i := len(podName) - 1; i > 0; i-- {
		if podName[i] == '-' {
			return podName[:i]
		}
	}
	return podName
}

// WorkerSelector is the label selector of the pods of a producer's pools.
func WorkerSelector(producer string) string {
	return "app.kubernetes.io/component=worker,workpull.dev/producer=" + producer
}

// ProducerSelector is the label selector of a producer's own pods.
func ProducerSelector(producer string) string {
	return "app.kubernetes.io/component=producer,workpull.dev/producer=" + producer
}
