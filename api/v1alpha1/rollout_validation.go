package v1alpha1

import (
	"regexp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

var (
	percentage = regexp.MustCompile(`^(100|[0-9]{1,2})%$`)
	noWorkers  = regexp.MustCompile(`^0+%?$`)
)

// validateRollout checks the fields that say when and how workers are replaced.
func validateRollout(path *field.Path, spec *WorkerPoolSpec) field.ErrorList {
	deadline := *spec.ProgressDeadlineSeconds
	errs := slices.Concat(
		between(path.Child("minReadySeconds"), spec.MinReadySeconds, 0, 86_400),
		between(path.Child("progressDeadlineSeconds"), deadline, 1, 86_400),
		spec.Strategy.validate(path.Child("strategy")))
	if spec.MinReadySeconds >= deadline {
		errs = append(errs, field.Invalid(path.Child("progressDeadlineSeconds"), deadline, "must be greater than minReadySeconds"))
	}
	if jobs := spec.Recycle.MaxJobs; jobs != nil {
		errs = append(errs, between(path.Child("recycle", "maxJobs"), *jobs, 1, 1_000_000_000)...)
	}
	if age := spec.Recycle.MaxAge; age != nil {
		errs = append(errs, within(path.Child("recycle", "maxAge"), age.Duration, time.Minute, 8760*time.Hour, "1m and 8760h")...)
	}
	return errs
}

func (s *RolloutStrategy) validate(path *field.Path) field.ErrorList {
	rolling, surge, unavailable := path.Child("rollingUpdate"), s.RollingUpdate.MaxSurge, s.RollingUpdate.MaxUnavailable
	errs := append(workersOrPercentage(rolling.Child("maxSurge"), surge), workersOrPercentage(rolling.Child("maxUnavailable"), unavailable)...)
	if s.Type != "" && s.Type != "RollingUpdate" {
		errs = append(errs, field.Invalid(path.Child("type"), s.Type,
			"must be RollingUpdate; to replace all workers at once, set strategy.rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}"))
	}
	if surge != nil && unavailable != nil && noWorkers.MatchString(surge.String()) && noWorkers.MatchString(unavailable.String()) {
		errs = append(errs, field.Forbidden(rolling, "maxSurge and maxUnavailable must not both be 0"))
	}
	return errs
}

func workersOrPercentage(path *field.Path, v *intstr.IntOrString) field.ErrorList {
	if v == nil || v.Type == intstr.Int && v.IntVal >= 0 && v.IntVal <= 1000 || percentage.MatchString(v.StrVal) {
		return nil
	}
	return field.ErrorList{field.Invalid(path, v.String(),
		"must be a number from 0 to 1000 or a percentage from 0% to 100%, such as 1 (without quotes) or 25%")}
}
