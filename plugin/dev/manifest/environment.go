package manifest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// maxValueBytes is the size of the largest variable or argument. Linux starts no process with a larger one.
const maxValueBytes = 128 << 10

// Environment returns the variables of a container, as the kubelet resolves them. Overrides win, and the sources of
// overridden variables need not exist. A variable with a resourceFieldRef is left out: processes have no limits.
func (s *Set) Environment(pod *corev1.Pod, c *corev1.Container, overrides map[string]string) (map[string]string, error) {
	env := map[string]string{}
	for _, from := range c.EnvFrom {
		values, err := s.allValues(pod.Namespace, from)
		if err != nil {
			return nil, fmt.Errorf("envFrom: %w", err)
		}
		for name, value := range values {
			env[from.Prefix+name] = value
		}
	}
	maps.Copy(env, overrides)
	for _, variable := range c.Env {
		if _, overridden := overrides[variable.Name]; overridden {
			continue
		}
		value, found, err := s.resolve(pod, variable, env)
		if err != nil {
			return nil, fmt.Errorf("variable %s: %w, or set --env %[1]s=VALUE", variable.Name, err)
		}
		if found {
			env[variable.Name] = value
		}
	}
	return env, nil
}

func (s *Set) resolve(pod *corev1.Pod, variable corev1.EnvVar, env map[string]string) (value string, found bool, err error) {
	switch from := variable.ValueFrom; {
	case from == nil:
		value, err = Expand(variable.Value, env)
		return value, true, err
	case from.FieldRef != nil:
		value, err = podField(pod, from.FieldRef.FieldPath)
		return value, true, err
	case from.SecretKeyRef != nil:
		ref := from.SecretKeyRef
		return s.value(key{secretKind, pod.Namespace, ref.Name}, ref.Key, ref.Optional)
	case from.ConfigMapKeyRef != nil:
		ref := from.ConfigMapKeyRef
		return s.value(key{configMapKind, pod.Namespace, ref.Name}, ref.Key, ref.Optional)
	case from.ResourceFieldRef != nil:
		return "", false, nil
	default:
		return "", false, fmt.Errorf("its valueFrom is not supported: use a field, a %s or a %s", secretKind, configMapKind)
	}
}

func (s *Set) allValues(namespace string, from corev1.EnvFromSource) (map[string]string, error) {
	if ref := from.SecretRef; ref != nil {
		return s.lookUp(key{secretKind, namespace, ref.Name}, ref.Optional)
	}
	if ref := from.ConfigMapRef; ref != nil {
		return s.lookUp(key{configMapKind, namespace, ref.Name}, ref.Optional)
	}
	return nil, nil
}

func (s *Set) value(object key, name string, optional *bool) (value string, found bool, err error) {
	values, err := s.lookUp(object, optional)
	if value, found = values[name]; err == nil && !found && !ptr.Deref(optional, false) {
		err = fmt.Errorf("%s %s has no key %q: add the key", object.kind, object.name, name)
	}
	return value, found, err
}

// lookUp returns the values of a Secret or a ConfigMap. An object without a namespace is in every namespace.
func (s *Set) lookUp(object key, optional *bool) (map[string]string, error) {
	for _, candidate := range slices.Backward(s.values[key{kind: object.kind, name: object.name}]) {
		if candidate.namespace == "" || candidate.namespace == object.namespace {
			return candidate.values, nil
		}
	}
	if !ptr.Deref(optional, false) {
		return nil, fmt.Errorf("the manifests have no %s %s in namespace %s: add its file with -f", object.kind, object.name, object.namespace)
	}
	return nil, nil
}

var subscript = regexp.MustCompile(`^metadata\.(labels|annotations)\['(.*)'\]$`)

// podField implements the downward API.
func podField(pod *corev1.Pod, path string) (string, error) {
	if match := subscript.FindStringSubmatch(path); match != nil {
		if match[1] == "labels" {
			return pod.Labels[match[2]], nil
		}
		return pod.Annotations[match[2]], nil
	}
	switch path {
	case "metadata.name":
		return pod.Name, nil
	case "metadata.namespace":
		return pod.Namespace, nil
	case "metadata.uid":
		return string(pod.UID), nil
	case "spec.nodeName":
		return pod.Spec.NodeName, nil
	case "spec.serviceAccountName":
		return pod.Spec.ServiceAccountName, nil
	case "status.podIP", "status.podIPs", "status.hostIP", "status.hostIPs":
		return pod.Status.PodIP, nil
	}
	return "", fmt.Errorf("fieldPath is %q: use a field of the downward API such as metadata.name", path)
}

var reference = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// Expand replaces $(NAME) with the variable's value and $$ with $, as the kubelet does. It keeps references to unknown
// variables.
func Expand(text string, env map[string]string) (string, error) {
	inserted := 0
	text = reference.ReplaceAllStringFunc(text, func(match string) string {
		if match == "$$" {
			return "$"
		}
		value, known := env[strings.TrimSuffix(match[2:], ")")]
		if !known || inserted > maxValueBytes {
			return match
		}
		inserted += len(value)
		return value
	})
	if len(text) > maxValueBytes {
		return "", fmt.Errorf("the value is too long: use at most %d KiB", maxValueBytes>>10)
	}
	return text, nil
}
