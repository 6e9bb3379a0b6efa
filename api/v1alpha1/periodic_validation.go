package v1alpha1

import (
	"regexp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const maxPeriodic = 256

var periodicName = regexp.MustCompile(`^[a-zA-Z0-9][-a-zA-Z0-9._:]{0,99}$`)

// validatePeriodic has only the rules of the CRD. The producer checks the rest, and a mistake there affects only its entry.
func (s *ProducerSpec) validatePeriodic(path *field.Path) (errs field.ErrorList) {
	entries := s.PeriodicList()
	if len(entries) > maxPeriodic {
		return field.ErrorList{field.TooMany(path, len(entries), maxPeriodic)}
	}
	for i := range entries {
		e := &entries[i]
		if slices.ContainsFunc(entries[:i], func(earlier PeriodicEntry) bool { return earlier.Name == e.Name }) {
			errs = append(errs, field.Duplicate(path.Index(i), e.Name))
		}
		errs = slices.Concat(errs, e.validateChoices(path.Index(i)), e.validateValues(path.Index(i)))
	}
	return errs
}

func (e *PeriodicEntry) validateChoices(path *field.Path) (errs field.ErrorList) {
	if (e.Cron == nil) == (e.Every == nil) {
		errs = append(errs, field.Invalid(path, e.Name, "set exactly one of cron and every, such as cron: '0 2 * * *' or every: 15s"))
	}
	if e.TimeZone != nil && e.Every != nil {
		errs = append(errs, field.Invalid(path, e.Name, "timeZone is only for cron, because every follows real time"))
	}
	if e.JSON != nil && (e.Text != nil || e.Base64 != nil) || e.Text != nil && e.Base64 != nil {
		errs = append(errs, field.Invalid(path, e.Name, "set at most one of json, text and base64"))
	}
	return errs
}

func (e *PeriodicEntry) validateValues(path *field.Path) (errs field.ErrorList) {
	const year = 366 * 24 * time.Hour
	if !periodicName.MatchString(e.Name) {
		errs = append(errs, field.Invalid(path.Child("name"), e.Name, "must have 1 to 100 letters, digits, dashes, dots, colons or underscores, beginning with a letter or digit"))
	}
	if e.Every != nil {
		errs = append(errs, within(path.Child("every"), e.Every.Duration, time.Second, year, "1s and 8784h")...)
	}
	if e.StartBy != nil {
		errs = append(errs, within(path.Child("startBy"), e.StartBy.Duration, time.Second, year, "1s and 8784h")...)
	}
	if e.Deadline != nil {
		errs = append(errs, within(path.Child("deadline"), e.Deadline.Duration, time.Second, year, "1s and 8784h")...)
	}
	if e.Timeout != nil {
		errs = append(errs, within(path.Child("timeout"), e.Timeout.Duration, time.Second, 168*time.Hour, "1s and 168h")...)
	}
	if e.MaxAttempts != nil {
		errs = append(errs, between(path.Child("maxAttempts"), *e.MaxAttempts, 1, 1000)...)
	}
	return errs
}
