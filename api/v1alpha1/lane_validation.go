package v1alpha1

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

const maxLanes, maxKinds = lanes.MaxLanes, lanes.MaxKinds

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
		if !job.ValidLane(name) {
			errs = append(errs, field.Invalid(path.Index(i), name, "the name of a lane must have "+job.WantedLane))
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
		if kind == "" || len([]rune(kind)) > job.MaxKindBytes {
			errs = append(errs, field.Invalid(path.Child("kinds").Index(i), kind, "must have 1 to 200 characters"))
		}
	}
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

// laneWarnings names the kinds that look like several, and those that an earlier lane takes.
func (s *ProducerSpec) laneWarnings() (warnings []string) {
	var c lanes.Config
	for _, l := range s.LaneList() {
		c.Lanes = append(c.Lanes, lanes.Lane{Name: l.Name, Kinds: l.Kinds})
	}
	table, err := lanes.New(c)
	for i := 0; err == nil && i < len(c.Lanes); i++ {
		for _, kind := range c.Lanes[i].Kinds {
			// An earlier pattern that matches the text of this one matches all that this one does.
			if first := table.Of(&job.Options{Kind: kind}); first < i {
				warnings = append(warnings, fmt.Sprintf("the lane %s gets no job of the kind %q, because the lane %s comes first and takes them: change their order or their kinds",
					c.Lanes[i].Name, kind, c.Lanes[first].Name))
				break
			} else if strings.Contains(kind, ",") || strings.TrimSpace(kind) != kind {
				warnings = append(warnings, fmt.Sprintf("the lane %s takes the one kind %q, with its commas and spaces: write a list, such as kinds: [ocr, scan]", c.Lanes[i].Name, kind))
				break
			}
		}
	}
	return warnings
}
