package v1alpha1

import (
	"regexp"
	"slices"
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const (
	// mostSources and longestTable are bounds of the schema.
	mostSources, longestTable = 16, 255
	// leastSourceWindow is how long a producer with sources must know the ids of finished jobs. It covers the replacement of a relay
	// on a lost node, after which the last batch is submitted again.
	leastSourceWindow = 5 * time.Minute
)

const sqlIdentifier = `(?:[\pL_][\pL0-9_$]*|"(?:[^"\pC]|"")+")`

var tableName = regexp.MustCompile(`^(` + sqlIdentifier + `\.)?` + sqlIdentifier + `$`)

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
	if s.Postgres == nil {
		return append(errs, field.Required(path, "a source needs its kind, for example postgres: {urlSecretKeyRef: {name: shop-database, key: url}}"))
	}
	if table := s.Postgres.Table; table != "" && (utf8.RuneCountInString(table) > longestTable || !tableName.MatchString(table)) {
		errs = append(errs, field.Invalid(path.Child("postgres", "table"), table, `must be a name as SQL writes it, such as outbox, shop.outbox or "Outbox"`))
	}
	return append(errs, s.Postgres.URLSecretKeyRef.validate(path.Child("postgres", "urlSecretKeyRef"))...)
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
