package manifest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/workpull/operator/api/v1alpha1"
)

const secretKind, configMapKind = "Secret", "ConfigMap"

// Set is the objects of some manifests, in the order in which they were read.
type Set struct {
	Producers []*v1alpha1.Producer
	Pools     []*v1alpha1.WorkerPool
	// Ignored names the objects of other kinds, such as "Service web".
	Ignored []string

	origins map[key]string   // where each Producer and WorkerPool was read; without namespaces
	values  map[key][]source // Secrets and ConfigMaps in the order of reading; without namespaces
}

type key struct{ kind, namespace, name string }

// source is a Secret or a ConfigMap.
type source struct {
	namespace string
	values    map[string]string
}

// add adds a document, or the items of a list.
func (s *Set) add(origin string, document any) error {
	if document == nil {
		return nil
	}
	fields, _ := document.(map[string]any)
	object := &unstructured.Unstructured{Object: fields}
	if object.GetKind() == "" || object.GetAPIVersion() == "" {
		return errors.New("not a manifest: want an object with apiVersion and kind")
	}
	if items, isList := fields["items"].([]any); isList {
		for _, item := range items {
			if err := s.add(origin, item); err != nil {
				return err
			}
		}
		return nil
	}
	var err error
	kind, version := object.GetKind(), object.GetAPIVersion()
	title := strings.TrimSpace(kind + " " + object.GetName())
	group, _, _ := strings.Cut(version, "/")
	switch {
	case version == "v1" && (kind == secretKind || kind == configMapKind):
		err = s.addValues(object)
	case group == v1alpha1.GroupVersion.Group:
		err = s.addWorkload(origin, object)
	case kind == v1alpha1.ProducerKind, kind == v1alpha1.WorkerPoolKind: // of another operator, or mistyped
		s.Ignored = append(s.Ignored, title+" of "+version)
	default:
		s.Ignored = append(s.Ignored, title)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", title, err)
	}
	return nil
}

func (s *Set) addWorkload(origin string, object *unstructured.Unstructured) error {
	if version := object.GetAPIVersion(); version != v1alpha1.GroupVersion.String() {
		return fmt.Errorf("apiVersion is %q: want %s", version, v1alpha1.GroupVersion)
	}
	k := key{kind: object.GetKind(), name: object.GetName()}
	if first, twice := s.origins[k]; twice {
		return fmt.Errorf("the name is already used in %s", first)
	}
	s.origins[k] = origin
	switch k.kind {
	case v1alpha1.ProducerKind:
		producer := new(v1alpha1.Producer)
		s.Producers = append(s.Producers, producer)
		return decodeValid(object.Object, producer)
	case v1alpha1.WorkerPoolKind:
		pool := new(v1alpha1.WorkerPool)
		s.Pools = append(s.Pools, pool)
		return decodePool(object.Object, pool)
	default:
		return errors.New("unknown kind: want Producer or WorkerPool")
	}
}

// addValues adds a Secret or a ConfigMap. It replaces an earlier one of the same name.
func (s *Set) addValues(object *unstructured.Unstructured) error {
	values := map[string]string{}
	k := key{kind: object.GetKind(), name: object.GetName()}
	s.values[k] = append(s.values[k], source{object.GetNamespace(), values})
	if object.GetKind() == configMapKind {
		var config corev1.ConfigMap
		err := decode(object.Object, &config)
		maps.Copy(values, config.Data)
		return err
	}
	var secret corev1.Secret
	err := decode(object.Object, &secret)
	for name, value := range secret.Data {
		values[name] = string(value)
	}
	maps.Copy(values, secret.StringData)
	return err
}

// setNamespace puts all Producers and WorkerPools in the one namespace that any of them names.
func (s *Set) setNamespace() error {
	var objects []metav1.Object
	for _, producer := range s.Producers {
		objects = append(objects, producer)
	}
	for _, pool := range s.Pools {
		objects = append(objects, pool)
	}
	namespace := ""
	for _, object := range objects {
		own := object.GetNamespace()
		if namespace = cmp.Or(namespace, own); own != "" && own != namespace {
			return fmt.Errorf("the Producers and WorkerPools are in the namespaces %s and %s: want one namespace", namespace, own)
		}
	}
	for _, object := range objects {
		object.SetNamespace(cmp.Or(namespace, metav1.NamespaceDefault))
	}
	return nil
}

func (s *Set) checkReferences() error {
	var names []string
	for _, producer := range s.Producers {
		names = append(names, producer.Name)
	}
	for _, pool := range s.Pools {
		if name := pool.Spec.ProducerRef.Name; !slices.Contains(names, name) {
			return fmt.Errorf("%s: WorkerPool %s: spec.producerRef.name is %q, but the manifests have no such Producer (found: %s)",
				s.origins[key{kind: v1alpha1.WorkerPoolKind, name: pool.Name}], pool.Name, name, cmp.Or(strings.Join(names, ", "), "none"))
		}
	}
	return nil
}
