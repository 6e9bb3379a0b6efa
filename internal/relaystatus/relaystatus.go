// Package relaystatus has what a relay reports about itself, and how the operator configures one. An upgrade of the operator
// replaces no relay, so it must also read the reports of the last release.
package relaystatus

// Routes of a relay's health address.
const (
	// LivenessPath answers 200 while the program runs. A failing source is no reason for a restart.
	LivenessPath = "/healthz"
	// Path answers with a Report as JSON.
	Path = "/status"
)

// EnvPrefix starts the variable of each flag. The flag's name follows, in capitals and with underscores.
const EnvPrefix = "WORKPULL_RELAY_"

// Variables that the operator sets.
const (
	EnvProducer        = "WORKPULL_RELAY_PRODUCER"
	EnvName            = "WORKPULL_RELAY_NAME"
	EnvTokenFile       = "WORKPULL_RELAY_TOKEN_FILE"
	EnvCertificateDir  = "WORKPULL_RELAY_CERTIFICATE_DIR"
	EnvHealthAddress   = "WORKPULL_RELAY_HEALTH_ADDRESS"
	EnvDatabaseURLFile = "WORKPULL_RELAY_DATABASE_URL_FILE"
	EnvTable           = "WORKPULL_RELAY_TABLE"
	EnvBrokerURLFile   = "WORKPULL_RELAY_BROKER_URL_FILE"
	EnvQueue           = "WORKPULL_RELAY_QUEUE"
	EnvQueueURL        = "WORKPULL_RELAY_QUEUE_URL"
)

// The relay's commands for the kinds of source.
const (
	CommandPostgres = "postgres"
	CommandRabbitMQ = "rabbitmq"
	CommandSQS      = "sqs"
)

// State says whether messages become jobs.
type State string

// States of a relay.
const (
	// Starting lasts until the first attempt has succeeded or failed.
	Starting State = "Starting"
	// Working means that the relay passes on each message as it comes.
	Working State = "Working"
	// ProducerFull means that messages wait until the producer's backlog has room.
	ProducerFull State = "ProducerFull"
	// Failing means that messages wait because of the fault in Report.Message.
	Failing State = "Failing"
)

// MaxCount is the number at which a source may stop counting. A higher count is reported as this one.
const MaxCount = 100_000

// Report is the state of a relay.
type Report struct {
	State State `json:"state"`
	// Message is the cause of the state. It never has a password.
	Message string `json:"message,omitempty"`
	// Waiting and SetAside count the messages in the source. They are nil while the relay cannot count them.
	Waiting  *int64 `json:"waiting,omitempty"`
	SetAside *int64 `json:"setAside,omitempty"`
	// Relayed counts the messages that have been removed from the source since the relay started. It is the sum of
	// Created and Repeated.
	Relayed int64 `json:"relayed"`
	*Totals
}

// Totals count what has become of the messages since the relay started.
type Totals struct {
	// Created messages have become new jobs.
	Created int64 `json:"created"`
	// Repeated messages were shown to be the same work as an earlier job.
	Repeated int64 `json:"repeated"`
	// Refused messages were set aside.
	Refused int64 `json:"refused"`
}
