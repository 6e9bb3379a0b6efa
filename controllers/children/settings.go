package children

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// Settings are what a producer's program takes up while it runs, by environment
// variable (docs/decisions/009-settings-of-a-running-producer.md).
type Settings map[string]string

// settingsOf returns those that a Producer should have.
func settingsOf(p *v1alpha1.Producer) Settings {
	names := []string{podenv.MaxPending, podenv.MaxJobBytes, podenv.RetryInterval, podenv.MaxAttempts, podenv.Backoff, podenv.BackoffMax,
		podenv.BreakerFailedJobs}
	if p.Spec.Queue.Memory != nil { // which goes by none of these
		names = append(names, podenv.DeduplicationWindow, podenv.QueueAttempts, podenv.QueueBackoff)
	}
	// Without these fields there is no variable, but a running program must learn of their removal.
	s := Settings{podenv.JobTimeout: "0s", podenv.RateLimitJobs: "0", podenv.RateLimitInterval: "1s", podenv.GroupConcurrency: "0"}
	names = slices.AppendSeq(names, maps.Keys(s))
	for _, e := range producerEnv(p) {
		if slices.Contains(names, e.Name) {
			s[e.Name] = e.Value
		}
	}
	return s
}

// MissingSettings returns the settings that a Producer should have and its pod does not
// go by, which come from the container's environment and the annotation. For variables
// that came with a later operator, it goes by what the pod was rendered from.
func (r *Rendering) MissingSettings(p *v1alpha1.Producer, pod *corev1.Pod) Settings {
	has := settingsOf(r.producer(p))
	if main := container(&pod.Spec, podenv.ProducerContainer); main != nil {
		for _, e := range main.Env {
			has[e.Name] = e.Value
		}
	}
	var written Settings
	// An annotation that is not valid JSON is replaced.
	if json.Unmarshal([]byte(pod.Annotations[podenv.SettingsAnnotation]), &written) == nil {
		maps.Copy(has, written)
	}
	missing := settingsOf(p)
	maps.DeleteFunc(missing, func(name, value string) bool { return has[name] == value })
	return missing
}

// SettingsAnnotation is the value of podenv.SettingsAnnotation for the pods of a
// Producer.
func SettingsAnnotation(p *v1alpha1.Producer) (string, error) {
	text, err := json.Marshal(settingsOf(p))
	if err != nil {
		return "", fmt.Errorf("encode the settings of Producer %s: %w", p.Name, err)
	}
	return string(text), nil
}

// Fields names the fields that settings come from, in order.
func (s Settings) Fields() []string {
	fields := make([]string, 0, len(s))
	for name := range s {
		fields = append(fields, envFields[name])
	}
	slices.Sort(fields)
	return fields
}
