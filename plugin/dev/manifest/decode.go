package manifest

import (
	"encoding/json"
	"errors"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"
	strictjson "sigs.k8s.io/json"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/controllers/workerpool"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/internal/wanted"
)

// workload is a Producer, a WorkerPool or a WorkerBudget.
type workload interface {
	client.Object
	SetDefaults()
	Validate() field.ErrorList
}

// decode reads an object into its type. It refuses unknown fields.
func decode(object map[string]any, into client.Object) error {
	dropNulls(object)
	delete(object, "status")
	unreadable, err := untyped.Decode(object, into)
	if err != nil {
		return err
	}
	_, secret := into.(*corev1.Secret)
	for _, e := range unreadable {
		if e.Detail == "must be a string" {
			e.Detail += ": put it in quotes, because YAML reads words such as on, off, yes and no as booleans, and digits as numbers"
		}
		if secret {
			e.BadValue = field.OmitValueType{}
		}
	}
	if len(unreadable) > 0 {
		return unreadable.ToAggregate()
	}
	text, err := json.Marshal(object)
	if err != nil {
		return err
	}
	unknown, err := strictjson.UnmarshalStrict(text, into)
	return errors.Join(append(unknown, err)...)
}

// dropNulls removes the fields without a value, as the API server does.
func dropNulls(object map[string]any) {
	for name, value := range object {
		switch value := value.(type) {
		case nil:
			delete(object, name)
		case map[string]any:
			dropNulls(value)
		}
	}
}

// decodeValid decodes an object, sets its defaults and validates it.
func decodeValid(object map[string]any, into workload) error {
	if err := checkShape(object, into); err != nil {
		return err
	}
	if err := decode(object, into); err != nil {
		return err
	}
	into.SetDefaults()
	// SetDefaults also replaces a zero that the user wrote. Restore it, so that it is refused as in a cluster.
	if err := decode(object, into); err != nil {
		return err
	}
	errs := into.Validate()
	if namespace := into.GetNamespace(); namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0 {
		errs = append(errs, field.Invalid(field.NewPath("metadata", "namespace"), namespace, "must be at most 63 lower-case letters, digits or dashes"))
	}
	return errs.ToAggregate()
}

// decodeProducer gives a spec without a queue the default of the CRD. SetDefaults cannot tell that from an empty queue,
// which is a mistake.
func decodeProducer(object map[string]any, producer *v1alpha1.Producer) error {
	if spec, ok := object["spec"].(map[string]any); ok && spec["queue"] == nil {
		delete(spec, "queue") // it may be null
		err := unstructured.SetNestedField(spec, "10Gi", "queue", "embedded", "volumeClaimTemplate", "spec", "resources", "requests", "storage")
		if err != nil {
			return err
		}
	}
	return decodeValid(object, producer)
}

func decodeBudget(object map[string]any, budget *v1alpha1.WorkerBudget) error {
	if err := decodeValid(object, budget); err != nil {
		return err
	}
	path := field.NewPath("spec", "limit")
	limit, _, _ := unstructured.NestedFieldNoCopy(object, "spec", "limit")
	if limit == nil {
		return field.Required(path, "set how much the pools may use together, such as limit: 4")
	}
	if number, ok := limit.(float64); ok && number != math.Trunc(number) { // as the API server does
		return field.Invalid(path, number, "must be "+wanted.At(path.String(), wanted.Quantity))
	}
	return nil
}

// localDrainTimeout is the default of drain.timeout in local mode, where a person waits for each restart.
const localDrainTimeout = 30 * time.Second

func decodePool(object map[string]any, pool *v1alpha1.WorkerPool) error {
	if err := decodeValid(object, pool); err != nil {
		return err
	}
	if _, found, _ := unstructured.NestedFieldNoCopy(object, "spec", "drain", "timeout"); !found {
		pool.Spec.Drain.Timeout.Duration = localDrainTimeout
	}
	if pool.Spec.Autoscaling == nil {
		return nil
	}
	if _, found, _ := unstructured.NestedFieldNoCopy(object, "spec", "autoscaling", "maxReplicas"); !found {
		return field.Required(field.NewPath("spec", "autoscaling", "maxReplicas"), "set the maximum number of workers, such as maxReplicas: 10")
	}
	if _, found, _ := unstructured.NestedFieldNoCopy(object, "spec", "autoscaling", "idleTimeoutSeconds"); !found {
		pool.Spec.Autoscaling.IdleTimeoutSeconds = nil // the scaler chooses it
	}
	_, errs := workerpool.AutoscalingOf(pool.Spec.Autoscaling)
	return append(errs, checkSteps(pool.Spec.Autoscaling.Schedules)...).ToAggregate()
}

// checkSteps refuses a step that its field cannot hold, as the CRD does.
func checkSteps(schedules []v1alpha1.ScalingSchedule) (errs field.ErrorList) {
	for i, s := range schedules {
		for _, expression := range []string{s.Start, s.End} {
			if c, _ := recurrence.ParseCron(expression); c.Fault != nil { // AutoscalingOf reports an error
				errs = append(errs, field.Invalid(field.NewPath("spec", "autoscaling", "schedules").Index(i), s.Name, c.Fault.Error()))
			}
		}
	}
	return errs
}
