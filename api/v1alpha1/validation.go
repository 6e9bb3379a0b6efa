package v1alpha1

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// ProducerContainer and WorkerContainer are the reserved containers of the
// templates.
const (
	ProducerContainer = "producer"
	WorkerContainer   = "worker"
)

// Defaults of absent fields. Where the schema has a default, it is the same. The schema has none for the values that
// decide whether work is lost: the API server would store them in each object, where no better default could reach them.
const (
	DefaultReplicas                int32 = 1
	DefaultMaxPending              int32 = 1_000_000
	DefaultMaxJobBytes             int32 = 1 << 20
	DefaultServicePort             int32 = 80
	DefaultRetryInterval                 = 500 * time.Millisecond
	DefaultProducerReplicas        int32 = 1
	DefaultMaxAttempts             int32 = 25
	DefaultBackoffInitial                = time.Second
	DefaultBackoffMax                    = time.Hour
	DefaultDeduplicationWindow           = 5 * time.Minute
	DefaultResultRetention               = time.Hour
	DefaultHistory                       = 168 * time.Hour
	DefaultRateInterval                  = time.Second
	DefaultBreakerFailedJobs             = 10
	DefaultMaxResultBytes                = 8 << 20
	DefaultQueueAttempts           int32 = 3
	DefaultQueueBackoff                  = 100 * time.Millisecond
	DefaultConcurrency             int32 = 1
	DefaultFlowControlWindow       int32 = 50
	DefaultDrainTimeout                  = time.Hour
	DefaultRevisionHistoryLimit    int32 = 10
	DefaultStartupDeadlineSeconds  int32 = 600
	DefaultProgressDeadlineSeconds int32 = 600
	DefaultTargetDrainSeconds      int32 = 30
	DefaultIdleTimeoutSeconds      int32 = 60
)

// GraceBeyondDrain is the time that a worker's pod gets, after its drain timeout, to shut down.
const GraceBeyondDrain = 5 * time.Second

const maxDrainTimeout = 24 * time.Hour

var (
	producerName = regexp.MustCompile(`^[a-z]([-a-z0-9]*[a-z0-9])?$`)
	poolName     = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`)
)

// SetDefaults sets absent fields to their defaults, in memory only.
func (p *Producer) SetDefaults() {
	spec := &p.Spec
	fillPointer(&spec.Replicas, DefaultProducerReplicas)
	fill(&spec.Intake.MaxPending, DefaultMaxPending)
	fill(&spec.Intake.MaxJobBytes, DefaultMaxJobBytes)
	fill(&spec.Intake.Service.Type, corev1.ServiceTypeClusterIP)
	fill(&spec.Intake.Service.Port, DefaultServicePort)
	delivery := &spec.Delivery
	fill(&delivery.MaxAttempts, DefaultMaxAttempts)
	fill(&delivery.Backoff.Initial.Duration, DefaultBackoffInitial)
	fillPointer(&delivery.Backoff.Max, metav1.Duration{Duration: max(DefaultBackoffMax, delivery.Backoff.Initial.Duration)})
	fillPointer(&delivery.DeduplicationWindow, metav1.Duration{Duration: DefaultDeduplicationWindow})
	fill(&delivery.RetryInterval.Duration, DefaultRetryInterval)
	fill(&delivery.QueueRetry.Attempts, DefaultQueueAttempts)
	fill(&delivery.QueueRetry.Backoff.Duration, DefaultQueueBackoff)
	if limit := delivery.RateLimit; limit != nil {
		fill(&limit.Interval.Duration, DefaultRateInterval)
	}
	for _, lane := range spec.LaneList() {
		if limit := lane.RateLimit; limit != nil {
			fill(&limit.Interval.Duration, DefaultRateInterval)
		}
	}
	fillPointer(&delivery.CircuitBreaker, CircuitBreaker{})
	fill(&delivery.CircuitBreaker.FailedJobs, DefaultBreakerFailedJobs)
	fillPointer(&delivery.Results, Results{})
	fillPointer(&delivery.Results.Retention, metav1.Duration{Duration: DefaultResultRetention})
	fillPointer(&delivery.Results.MaxBytes, *resource.NewQuantity(DefaultMaxResultBytes, resource.BinarySI))
	fillPointer(&delivery.History, metav1.Duration{Duration: DefaultHistory})
	if embedded := spec.Queue.Embedded; embedded != nil && embedded.PersistentVolumeClaimRetentionPolicy != nil {
		fill(&embedded.PersistentVolumeClaimRetentionPolicy.WhenDeleted, appsv1.RetainPersistentVolumeClaimRetentionPolicyType)
	}
}

// SetDefaults sets absent fields to their defaults, in memory only. That includes the idle timeout, which the operator
// would choose by itself.
func (w *WorkerPool) SetDefaults() {
	spec := &w.Spec
	fillPointer(&spec.Replicas, DefaultReplicas)
	fillPointer(&spec.RevisionHistoryLimit, DefaultRevisionHistoryLimit)
	fillPointer(&spec.StartupDeadlineSeconds, DefaultStartupDeadlineSeconds)
	fillPointer(&spec.ProgressDeadlineSeconds, DefaultProgressDeadlineSeconds)
	fill(&spec.Worker.Concurrency, DefaultConcurrency)
	fill(&spec.Worker.FlowControlWindow, DefaultFlowControlWindow)
	fill(&spec.Worker.Membership, MembershipAttached)
	spec.Worker.Handler.setDefaults()
	w.SetDefaultDrainTimeout(0)
	if a := spec.Autoscaling; a != nil {
		fillPointer(&a.MinReplicas, 0)
		if a.TargetJobsPerSlot == nil {
			fillPointer(&a.TargetDrainSeconds, DefaultTargetDrainSeconds)
		}
		fillPointer(&a.IdleTimeoutSeconds, DefaultIdleTimeoutSeconds)
	}
	if spec.Budget != nil {
		fill(&spec.Budget.Share, 1)
	}
}

// SetDefaultDrainTimeout sets an absent drain.timeout, in memory only. It is long enough for the given time-out of the
// Producer's jobs, and for the template's grace period. SetDefaults does the same for a Producer without a time-out.
func (w *WorkerPool) SetDefaultDrainTimeout(jobTimeout time.Duration) {
	if w.Spec.Drain.Timeout == nil && selectsSpot(&w.Spec.Template.Spec) {
		w.Spec.Eviction.Safe = w.Spec.EvictionSafe() // its default depends on the absence
	}
	grace := min(orZero(w.Spec.Template.Spec.TerminationGracePeriodSeconds), int64(maxDrainTimeout/time.Second))
	longest := max(DefaultDrainTimeout, min(jobTimeout, maxDrainTimeout), time.Duration(grace)*time.Second)
	fillPointer(&w.Spec.Drain.Timeout, metav1.Duration{Duration: longest})
}

func fill[T comparable](v *T, value T) {
	var zero T
	if *v == zero {
		*v = value
	}
}

func fillPointer[T any](v **T, value T) {
	if *v == nil {
		*v = &value
	}
}

// Validate repeats the rules of the CRD, for objects that were stored before a
// rule existed. It expects defaults to be set. Each error names the field and
// its allowed values.
func (w *WorkerPool) Validate() field.ErrorList {
	var errs field.ErrorList
	spec := field.NewPath("spec")
	if len(w.Name) > 50 || !poolName.MatchString(w.Name) {
		errs = append(errs, field.Invalid(field.NewPath("metadata", "name"), w.Name,
			"must be at most 50 lower-case letters, digits or dashes, such as mail-workers"))
	}
	if name := w.Spec.ProducerRef.Name; len(name) > 40 || !producerName.MatchString(name) {
		errs = append(errs, field.Invalid(spec.Child("producerRef", "name"), name,
			"must be the lower-case name of a Producer in the same namespace, 1 to 40 characters, such as jobs, without a namespace or a kind"))
	}
	errs = append(errs, between(spec.Child("replicas"), *w.Spec.Replicas, 0, 1000)...)
	errs = append(errs, between(spec.Child("revisionHistoryLimit"), *w.Spec.RevisionHistoryLimit, 0, 1000)...)
	errs = append(errs, between(spec.Child("startupDeadlineSeconds"), *w.Spec.StartupDeadlineSeconds, 1, 86_400)...)
	errs = append(errs, between(spec.Child("worker", "concurrency"), w.Spec.Worker.Concurrency, 1, 2000)...)
	errs = append(errs, between(spec.Child("worker", "flowControlWindow"), w.Spec.Worker.FlowControlWindow, 1, 10_000)...)
	if m := w.Spec.Worker.Membership; m != MembershipAttached && m != MembershipMember {
		errs = append(errs, field.NotSupported(spec.Child("worker", "membership"), m,
			[]Membership{MembershipAttached, MembershipMember}))
	}
	if d := w.Spec.Drain.Timeout.Duration; d < 0 || d > maxDrainTimeout {
		errs = append(errs, field.Invalid(spec.Child("drain", "timeout"), d.String(), "must be between 0s and 24h"))
	}
	if all := []EvictionSafe{EvictionSafeAlways, EvictionSafeOnUpgrade, EvictionSafeNever}; w.Spec.Eviction.Safe != "" && !slices.Contains(all, w.Spec.Eviction.Safe) {
		errs = append(errs, field.NotSupported(spec.Child("eviction", "safe"), w.Spec.Eviction.Safe, all))
	}
	errs = append(errs, between(spec.Child("weight"), w.Spec.Weight, 0, 1000)...)
	errs = append(errs, validateLaneNames(spec.Child("lanes"), w.Spec.Lanes)...)
	errs = append(errs, validateRollout(spec, &w.Spec)...)
	errs = append(errs, validateBudget(spec, &w.Spec)...)
	if w.Spec.Worker.Handler != nil {
		errs = append(errs, validateHandler(spec, &w.Spec)...)
	}
	if w.Spec.Autoscaling != nil {
		errs = append(errs, w.Spec.Autoscaling.validate(spec.Child("autoscaling"))...)
	}
	return append(errs, validateWorkerTemplate(spec.Child("template", "spec"), w.Spec.Template.Spec, w.Spec.Drain.Timeout.Duration)...)
}

func validateWorkerTemplate(path *field.Path, pod corev1.PodSpec, drain time.Duration) field.ErrorList {
	var errs field.ErrorList
	found := false
	for _, c := range pod.Containers {
		found = found || c.Name == WorkerContainer
	}
	if !found {
		errs = append(errs, field.Required(path.Child("containers"), `must have a container named "worker": rename the container that runs the jobs to "worker"`))
	}
	// Kubernetes fills in 30 s, so that value does not show that the user asked for it.
	longest := max(corev1.DefaultTerminationGracePeriodSeconds, int64((drain+GraceBeyondDrain)/time.Second))
	if grace := pod.TerminationGracePeriodSeconds; grace != nil && *grace > longest {
		errs = append(errs, field.Invalid(path.Child("terminationGracePeriodSeconds"), *grace,
			fmt.Sprintf("running jobs are interrupted after drain.timeout (%s): set drain.timeout: %ds", drain, *grace)))
	}
	if p := pod.RestartPolicy; p != "" && p != corev1.RestartPolicyAlways {
		errs = append(errs, field.Invalid(path.Child("restartPolicy"), p, "must be absent or Always"))
	}
	return errs
}

func between(path *field.Path, value, low, high int32) field.ErrorList {
	if value >= low && value <= high {
		return nil
	}
	return field.ErrorList{field.Invalid(path, value, fmt.Sprintf("must be between %d and %d", low, high))}
}
