package v1alpha1

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const (
	// mostSources, longestTable and longestQueueURL are bounds of the schema.
	mostSources, longestTable, longestQueueURL = 16, 255, 1024
	// longestQueue leaves room for the suffix .set-aside in the 255 bytes that AMQP allows for a name.
	longestQueue = 245
	// leastSourceWindow is how long a producer with sources must know the ids of finished jobs. It covers the replacement of a relay
	// on a lost node, after which the last batch is submitted again.
	leastSourceWindow = 5 * time.Minute
)

const sqlIdentifier = `(?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")`

var (
	tableName = regexp.MustCompile(`^(` + sqlIdentifier + `\.)?` + sqlIdentifier + `$`)
	queueURL  = regexp.MustCompile(`^https?://[-.:\w\[\]]+(/[-.\w]+)+$`)
)

// validateSources stops at the first invalid source, so that the errors fit into a condition's message.
func (s *ProducerSpec) validateSources(spec *field.Path) field.ErrorList {
	path := spec.Child("sources")
	switch window := s.Delivery.DeduplicationWindow.Duration; {
	case len(s.SourceList()) == 0:
		return nil
	case len(s.SourceList()) > mostSources:
		return field.ErrorList{field.TooMany(path, len(s.SourceList()), mostSources)}
	case s.Queue.Memory != nil || s.Queue.Embedded != nil && s.Queue.Embedded.Ephemeral:
		return field.ErrorList{field.Forbidden(path, "a source deletes each message that has become a job, and a memory or ephemeral queue "+
			"loses its jobs with the pod; use queue.postgres or queue.embedded.volumeClaimTemplate")}
	case window < leastSourceWindow:
		return field.ErrorList{field.Invalid(spec.Child("delivery", "deduplicationWindow"), window.String(),
			"must be at least 5m with sources, because a relay submits its last messages again after a crash")}
	}
	names := map[string]bool{}
	for i := range s.SourceList() {
		source := &s.SourceList()[i]
		if names[source.Name] {
			return field.ErrorList{field.Duplicate(path.Index(i).Child("name"), source.Name)}
		}
		names[source.Name] = true
		if errs := source.validate(path.Index(i)); len(errs) > 0 {
			return errs
		}
	}
	return nil
}

func (s *Source) validate(path *field.Path) (errs field.ErrorList) {
	if len(s.Name) > 40 || !poolName.MatchString(s.Name) {
		errs = append(errs, field.Invalid(path.Child("name"), s.Name, "must be at most 40 lower-case letters, digits or dashes, such as orders"))
	}
	kinds := 0
	if s.Postgres != nil {
		kinds, errs = kinds+1, append(errs, s.Postgres.validate(path.Child("postgres"))...)
	}
	if s.RabbitMQ != nil {
		kinds, errs = kinds+1, append(errs, s.RabbitMQ.validate(path.Child("rabbitmq"))...)
	}
	if s.SQS != nil {
		kinds, errs = kinds+1, append(errs, s.SQS.validate(path.Child("sqs"))...)
	}
	if kinds != 1 {
		errs = append(errs, field.Invalid(path, field.OmitValueType{}, "set exactly one kind of source, "+
			"for example postgres: {urlSecretKeyRef: {name: shop-database, key: url}}; the kinds are postgres, rabbitmq and sqs"))
	}
	return errs
}

func (s *PostgresSource) validate(path *field.Path) (errs field.ErrorList) {
	if s.Table != "" && (utf8.RuneCountInString(s.Table) > longestTable || !tableName.MatchString(s.Table)) {
		errs = append(errs, field.Invalid(path.Child("table"), s.Table, `must be a name as SQL writes it, such as outbox, shop.outbox or "Outbox"`))
	}
	return append(errs, s.URLSecretKeyRef.validate(path.Child("urlSecretKeyRef"))...)
}

func (s *RabbitMQSource) validate(path *field.Path) (errs field.ErrorList) {
	if s.Queue == "" || len(s.Queue) > longestQueue || strings.ContainsFunc(s.Queue, unicode.IsControl) {
		errs = append(errs, field.Invalid(path.Child("queue"), s.Queue, "must be the name of a queue, such as mails: 1 to 245 bytes without control characters"))
	}
	return append(errs, s.URLSecretKeyRef.validate(path.Child("urlSecretKeyRef"))...)
}

// validate omits the value, because a wrong URL may have a password.
func (s *SQSSource) validate(path *field.Path) field.ErrorList {
	switch path := path.Child("queueURL"); {
	case len(s.QueueURL) > longestQueueURL || !queueURL.MatchString(s.QueueURL):
		return field.ErrorList{field.Invalid(path, field.OmitValueType{},
			"must be the URL of a queue, not its ARN or name, such as https://sqs.eu-west-1.amazonaws.com/123456789012/uploads")}
	case strings.HasSuffix(s.QueueURL, ".fifo"):
		return field.ErrorList{field.Invalid(path, field.OmitValueType{}, "must name a standard queue, because jobs would not keep the order of a FIFO queue")}
	}
	return nil
}

// sourceWarnings finds the likely mistakes in the templates of the sources.
func (s *ProducerSpec) sourceWarnings() (warnings []string) {
	for i, source := range s.SourceList() {
		if source.Template == nil {
			continue
		}
		path, pod := field.NewPath("spec", "sources").Index(i).Child("template", "spec"), &source.Template.Spec
		warnings = slices.Concat(warnings, misnamed(path, pod, RelayContainer), notRestarted(path, pod, RelayContainer), lostUnits(path, pod))
		if s.Intake.Auth != nil && pod.ServiceAccountName == "default" {
			warnings = append(warnings, path.Child("serviceAccountName").String()+
				" is default, so each pod of this namespace that names no account may submit jobs: remove the field")
		}
	}
	return warnings
}
