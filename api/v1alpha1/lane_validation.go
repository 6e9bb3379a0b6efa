package v1alpha1

import (
	"regexp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const maxLanes, maxKinds, maxKindLength, maxAliases = 128, 256, 200, 16

var laneName = regexp.MustCompile(`^[a-zA-Z0-9][-a-zA-Z0-9._]{0,62}$`)

func (s *ProducerSpec) validateLanes(spec *field.Path) field.ErrorList {
	var errs field.ErrorList
	var names []string
	for i, l := range s.LaneList() {
		errs, names = append(errs, l.validate(spec.Child("lanes").Index(i))...), append(names, l.Name)
	}
	return slices.Concat(errs, validateLaneNames(spec.Child("lanes"), names), validateLaneNames(spec.Child("pausedLanes"), s.PausedLaneList()))
}

func validateLaneNames(path *field.Path, names []string) (errs field.ErrorList) {
	if len(names) > maxLanes {
		return field.ErrorList{field.TooMany(path, len(names), maxLanes)}
	}
	for i, name := range names {
		if !laneName.MatchString(name) {
			errs = append(errs, field.Invalid(path.Index(i), name, "the name of a lane must have 1 to 63 letters, digits, dashes, dots or underscores, beginning with a letter or digit"))
		} else if slices.Contains(names[:i], name) {
			errs = append(errs, field.Duplicate(path.Index(i), name))
		}
	}
	return errs
}

func (l *Lane) validate(path *field.Path) (errs field.ErrorList) {
	if len(l.Kinds) > maxKinds {
		return field.ErrorList{field.TooMany(path.Child("kinds"), len(l.Kinds), maxKinds)}
	}
	for i, kind := range l.Kinds {
		if kind == "" || len([]rune(kind)) > maxKindLength {
			errs = append(errs, field.Invalid(path.Child("kinds").Index(i), kind, "must have 1 to 200 characters"))
		}
	}
	if len(l.Aliases) > maxAliases {
		return field.ErrorList{field.TooMany(path.Child("aliases"), len(l.Aliases), maxAliases)}
	}
	errs = append(errs, validateLaneNames(path.Child("aliases"), l.Aliases)...)
	if l.Concurrency != nil {
		errs = append(errs, between(path.Child("concurrency"), *l.Concurrency, 1, 1_000_000)...)
	}
	if l.MaxAttempts != nil {
		errs = append(errs, between(path.Child("maxAttempts"), *l.MaxAttempts, 1, 1000)...)
	}
	if l.JobTimeout != nil {
		errs = append(errs, within(path.Child("jobTimeout"), l.JobTimeout.Duration, time.Second, 168*time.Hour, "1s and 168h")...)
	}
	return slices.Concat(errs, l.RateLimit.validate(path.Child("rateLimit")), l.Backoff.validate(path.Child("backoff")))
}

// validate accepts nil.
func (b *LaneBackoff) validate(path *field.Path) (errs field.ErrorList) {
	if b == nil {
		return nil
	}
	if b.Initial != nil {
		errs = within(path.Child("initial"), b.Initial.Duration, time.Millisecond, 24*time.Hour, "1ms and 24h")
	}
	if b.Max != nil {
		errs = append(errs, within(path.Child("max"), b.Max.Duration, time.Millisecond, 24*time.Hour, "1ms and 24h")...)
	}
	if b.Initial != nil && b.Max != nil && b.Max.Duration < b.Initial.Duration {
		errs = append(errs, field.Invalid(path.Child("max"), b.Max.Duration.String(), "must not be less than backoff.initial"))
	}
	return errs
}

// validate accepts nil.
func (r *RateLimit) validate(path *field.Path) field.ErrorList {
	if r == nil {
		return nil
	}
	return append(between(path.Child("jobs"), r.Jobs, 1, 1_000_000), within(path.Child("interval"), r.Interval.Duration, 10*time.Millisecond, 24*time.Hour, "10ms and 24h")...)
}
