package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RelayContainer is the reserved container of a source's template.
const RelayContainer = "relay"

// SourceList returns the sources, or nil. The field is a pointer so that specs stay comparable.
func (s *ProducerSpec) SourceList() []Source { return orZero(s.Sources) }

// Source is a place outside Workpull whose messages become jobs. It has exactly one kind.
//
// +kubebuilder:validation:XValidation:rule="(has(self.postgres) ? 1 : 0) + (has(self.rabbitmq) ? 1 : 0) + (has(self.sqs) ? 1 : 0) == 1",message="set exactly one kind of source, for example postgres: {urlSecretKeyRef: {name: shop-database, key: url}}; the kinds are postgres, rabbitmq and sqs"
type Source struct {
	// Name of the source in the status, in metrics and in its jobs' header `relay-source`: at most 40 lower-case letters,
	// digits or dashes. Its relay's Deployment is named `PRODUCER-relay-NAME`.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.size() <= 40 && self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="the name of a source must be at most 40 lower-case letters, digits or dashes, such as orders"
	Name string `json:"name"`

	// An outbox: a table in your application's PostgreSQL database. Each committed row becomes a job.
	// +optional
	Postgres *PostgresSource `json:"postgres,omitempty"`

	// A queue of a RabbitMQ broker. Each message becomes a job.
	// +optional
	RabbitMQ *RabbitMQSource `json:"rabbitmq,omitempty"`

	// A standard queue of Amazon SQS. Each message becomes a job. The relay gets its credentials from the template:
	// a ServiceAccount with an IAM role, or variables such as `AWS_ACCESS_KEY_ID` in the container "relay".
	// +optional
	SQS *SQSSource `json:"sqs,omitempty"`

	// Template of the relay's pod. The operator completes the container named "relay", or adds it. If the template
	// names a ServiceAccount, all pods with that account may submit jobs to this Producer. Volumes may be of the kinds
	// `secret`, `configMap`, `projected`, `downwardAPI`, `emptyDir`, `csi` and `hostPath`.
	// +optional
	Template *corev1.PodTemplateSpec `json:"template,omitempty"`
}

// PostgresSource names an outbox.
type PostgresSource struct {
	// Key of a Secret, in the same namespace, that holds the database URL in the form
	// postgres://user:password@host:port/database. A change of the Secret replaces no pod.
	// +required
	URLSecretKeyRef SecretKeyRef `json:"urlSecretKeyRef"`

	// Name of the table as SQL writes it, such as `outbox` or `shop.outbox`. Capitals count only inside double
	// quotes. If unset, it is `workpull_outbox`.
	// +optional
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule=`size(self) == 0 || self.matches(r'^((?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")\.)?(?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")$')`,message=`table must be a name as SQL writes it, such as outbox, shop.outbox or "Outbox"`
	Table string `json:"table,omitempty"`
}

// RabbitMQSource names a broker and one of its queues.
type RabbitMQSource struct {
	// Key of a Secret, in the same namespace, that holds the broker's URL in the form
	// amqp://user:password@host:port/vhost, or with amqps for TLS. A change of the Secret replaces no pod.
	// +required
	URLSecretKeyRef SecretKeyRef `json:"urlSecretKeyRef"`

	// Name of a classic or quorum queue that exists: at most 245 bytes. Refused messages are moved to the queue
	// `NAME.set-aside`, which the relay creates.
	// +required
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule=`size(bytes(self)) <= 245 && self.matches(r'^\P{Cc}+$')`,message="queue must be the name of a queue, such as mails: 1 to 245 bytes without control characters"
	Queue string `json:"queue"`
}

// SQSSource names a queue of Amazon SQS.
type SQSSource struct {
	// URL of the queue, such as `https://sqs.eu-west-1.amazonaws.com/123456789012/uploads`. Refused messages are moved
	// to the dead-letter queue of its redrive policy. Without one, they stay in the queue.
	// +required
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^https?://[-.:\w\[\]]+(/[-.\w]+)+$')`,message="queueURL must be the URL of a queue, not its ARN or name, such as https://sqs.eu-west-1.amazonaws.com/123456789012/uploads"
	// +kubebuilder:validation:XValidation:rule="!self.endsWith('.fifo')",message="queueURL must name a standard queue, because jobs would not keep the order of a FIFO queue"
	QueueURL string `json:"queueURL"`
}

// SourceState says whether a source's messages become jobs.
type SourceState string

// States of a source.
const (
	// SourceStarting: The relay does not run yet, or has not finished its first attempt.
	SourceStarting SourceState = "Starting"
	// SourceWorking: The relay passes on each message as it comes.
	SourceWorking SourceState = "Working"
	// SourceProducerFull: Messages wait in the source until the producer's backlog has room.
	SourceProducerFull SourceState = "ProducerFull"
	// SourceFailing: Messages wait in the source because of a fault.
	SourceFailing SourceState = "Failing"
	// SourceUnknown: The relay runs, but does not answer the operator.
	SourceUnknown SourceState = "Unknown"
)

// SourceStatus is the state of one source.
type SourceStatus struct {
	// Name of the source in spec.sources.
	// +required
	Name string `json:"name"`

	// `Working` means that the relay passes on each message as it comes. Messages wait in the source while the state
	// is `Starting`, `ProducerFull` or `Failing`. `Unknown` means that the relay runs, but does not answer the operator.
	// +required
	State SourceState `json:"state"`

	// The cause of the state, for people. It never has a password.
	// +optional
	Message string `json:"message,omitempty"`

	// When the state last changed.
	// +optional
	LastTransitionTime metav1.Time `json:"lastTransitionTime,omitzero"`

	// Messages in the source that have not become jobs yet. The count stops at 100,000. Absent while the relay
	// cannot count them.
	// +optional
	Waiting *int64 `json:"waiting,omitempty"`

	// Messages that were refused, and are kept for you to correct or delete: in an outbox's table, in RabbitMQ's queue
	// `NAME.set-aside`, or in SQS's dead-letter queue. The count stops at 100,000. Absent while the relay cannot
	// count them.
	// +optional
	SetAside *int64 `json:"setAside,omitempty"`
}
