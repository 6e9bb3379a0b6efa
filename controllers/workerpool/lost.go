package workerpool

import (
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// noteLostFields keeps a warning if a created pod lacks fields that were sent.
func (out *outcome) noteLostFields(pool *v1alpha1.WorkerPool, sent, created *corev1.Pod) {
	if lost := lostFields(&sent.Spec, &created.Spec); len(lost) > 0 {
		out.overridden = append(out.overridden, apply.LostFields(pool, lost))
	}
}

// lostFields returns the paths of the fields that were sent in a pod's spec, and that the created pod lacks. An API server
// drops the fields that it does not know or has disabled. Added and changed values do not count: policies often make those.
func lostFields(sent, created *corev1.PodSpec) []string {
	want, err := runtime.DefaultUnstructuredConverter.ToUnstructured(sent)
	got, also := runtime.DefaultUnstructuredConverter.ToUnstructured(created)
	if err != nil || also != nil {
		return nil
	}
	return missing("spec", want, got)
}

func missing(path string, want, got any) (paths []string) {
	switch want := want.(type) {
	case map[string]any:
		has, _ := got.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(want)) {
			if value, found := has[key]; found {
				paths = append(paths, missing(path+"."+key, want[key], value)...)
			} else {
				paths = append(paths, path+"."+key)
			}
		}
	case []any:
		has, _ := got.([]any)
		for i, item := range want {
			paths = append(paths, missingInItem(path, i, item, has)...)
		}
	}
	return paths
}

// missingInItem compares an item with the most similar one of its name, because policies insert items.
func missingInItem(path string, index int, item any, list []any) []string {
	name := nameOf(item)
	if name == "" {
		path += "[" + strconv.Itoa(index) + "]"
	} else {
		path += "[" + name + "]"
	}
	fewest, found := []string{path}, false
	for _, other := range list {
		if nameOf(other) != name {
			continue
		}
		if paths := missing(path, item, other); !found || len(paths) < len(fewest) {
			fewest, found = paths, true
		}
	}
	return fewest
}

func nameOf(item any) string {
	fields, _ := item.(map[string]any)
	name, _ := fields["name"].(string)
	return name
}
