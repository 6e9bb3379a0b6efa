package children

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// TemplateChanges names the fields by which the pod template of a live workload differs
// from that which it should have, in order. The names are those of the Producer's fields,
// such as spec.intake.maxPending, and StockImageField.
func TemplateChanges(p *v1alpha1.Producer, workload Child, live client.Object) ([]string, error) {
	owned, err := workload.extract(live)
	if err != nil {
		return nil, fmt.Errorf("extract the managed fields of %s %s: %w", workload.Kind, workload.Name, err)
	}
	return templateChanges(p, podTemplate(owned), podTemplate(workload.Config))
}

func templateChanges(p *v1alpha1.Producer, owned, wanted *corev1ac.PodTemplateSpecApplyConfiguration) ([]string, error) {
	have, err := asValue(owned)
	if err != nil {
		return nil, err
	}
	want, err := asValue(wanted)
	if err != nil {
		return nil, err
	}
	names := map[string]bool{}
	for _, path := range differences(nil, have, want) {
		names[fieldOf(p, path)] = true
	}
	if names["spec.replicas"] {
		maps.DeleteFunc(names, func(name string, _ bool) bool { return ofStandbys.MatchString(name) })
	}
	return slices.Sorted(maps.Keys(names)), nil
}

// ofStandbys matches the fields of the template that the operator sets for standbys.
var ofStandbys = regexp.MustCompile(`\.(topologySpreadConstraints|affinity|livenessProbe)\b`)

// podTemplate is the template of an apply configuration of a workload, or nil.
func podTemplate(config any) *corev1ac.PodTemplateSpecApplyConfiguration {
	switch c := config.(type) {
	case *appsv1ac.DeploymentApplyConfiguration:
		if c.Spec != nil {
			return c.Spec.Template
		}
	case *appsv1ac.StatefulSetApplyConfiguration:
		if c.Spec != nil {
			return c.Spec.Template
		}
	}
	return nil
}

// differences returns the paths at which two values differ. Items of a list are
// told apart by their names where all have one.
func differences(path []string, have, want any) [][]string {
	if reflect.DeepEqual(have, want) {
		return nil
	}
	a, b := members(have), members(want)
	if a == nil || b == nil {
		return [][]string{path}
	}
	keys := maps.Clone(a)
	maps.Copy(keys, b)
	var all [][]string
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		all = append(all, differences(append(slices.Clone(path), key), a[key], b[key])...)
	}
	if all == nil { // the order of a list
		return [][]string{path}
	}
	return all
}

// members are the fields of an object, or the items of a list by name; nil for any
// other value.
func members(value any) map[string]any {
	switch v := value.(type) {
	case map[string]any:
		return v
	case []any:
		items := make(map[string]any, len(v))
		for _, item := range v {
			object, _ := item.(map[string]any)
			name, ok := object["name"].(string)
			if !ok {
				return nil
			}
			items["["+name+"]"] = item
		}
		return items
	}
	return nil
}

// Overridden returns the paths of values that are wanted of an object and that it does
// not have. What it has beyond them does not count.
func Overridden(want, got any) []string {
	return overridden("", want, got)
}

func overridden(path string, want, got any) []string {
	var all []string
	switch w := want.(type) {
	case map[string]any:
		if g, ok := got.(map[string]any); ok {
			for _, key := range slices.Sorted(maps.Keys(w)) {
				all = append(all, overridden(strings.TrimPrefix(path+"."+key, "."), w[key], g[key])...)
			}
			return all
		}
	case []any:
		named, has := members(w), members(got)
		if named != nil && has != nil {
			for _, key := range slices.Sorted(maps.Keys(named)) {
				all = append(all, overridden(path+key, named[key], has[key])...)
			}
			return all
		}
		if g, ok := got.([]any); ok && len(g) >= len(w) {
			for i := range w {
				all = append(all, overridden(fmt.Sprintf("%s[%d]", path, i), w[i], g[i])...)
			}
			return all
		}
	}
	if reflect.DeepEqual(want, got) {
		return nil
	}
	return []string{path}
}

// StockImageField stands for the stock intake image, which is no field of a
// Producer: it comes with the operator.
const StockImageField = "the operator's stock image"

// envFields are the fields that the program in the reserved container gets by its
// environment.
var envFields = map[string]string{
	podenv.MaxPending:          "spec.intake.maxPending",
	podenv.MaxJobBytes:         "spec.intake.maxJobBytes",
	podenv.RetryInterval:       "spec.delivery.retryInterval",
	podenv.MaxAttempts:         "spec.delivery.maxAttempts",
	podenv.Backoff:             "spec.delivery.backoff.initial",
	podenv.BackoffMax:          "spec.delivery.backoff.max",
	podenv.JobTimeout:          "spec.delivery.jobTimeout",
	podenv.RateLimitJobs:       "spec.delivery.rateLimit.jobs",
	podenv.RateLimitInterval:   "spec.delivery.rateLimit.interval",
	podenv.GroupConcurrency:    "spec.delivery.groupConcurrency",
	podenv.BreakerFailedJobs:   "spec.delivery.circuitBreaker.failedJobs",
	podenv.ResultRetention:     "spec.delivery.results.retention",
	podenv.MaxResultBytes:      "spec.delivery.results.maxBytes",
	podenv.History:             "spec.delivery.history",
	podenv.DeduplicationWindow: "spec.delivery.deduplicationWindow",
	podenv.QueueAttempts:       "spec.delivery.queueRetry.attempts",
	podenv.QueueBackoff:        "spec.delivery.queueRetry.backoff",
	podenv.QueueURL:            "spec.queue.postgres.urlSecretKeyRef",
	podenv.Lease:               "spec.replicas",
}

// fieldOf returns the field that a path of the pod template comes from.
func fieldOf(p *v1alpha1.Producer, path []string) string {
	at := strings.ReplaceAll(strings.Join(path, "."), ".[", "[")
	main := "spec.containers[" + podenv.ProducerContainer + "]"
	if variable, ok := strings.CutPrefix(at, main+".env["); ok {
		variable, _, _ = strings.Cut(variable, "]")
		if field := envFields[variable]; field != "" {
			return field
		}
	}
	switch {
	case strings.HasPrefix(at, "spec.volumes["+queueURLVolume+"]"):
		return envFields[podenv.QueueURL]
	case at == "metadata.labels."+v1alpha1.LabelRole:
		return "spec.replicas"
	case at == main+".image" && !ownImage(p):
		return StockImageField
	}
	return "spec.template." + at
}
