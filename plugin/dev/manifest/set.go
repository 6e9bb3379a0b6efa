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
	Budgets   []*v1alpha1.WorkerBudget
	// Ignored names the objects of other kinds, such as "Service web".
	Ignored []string
	// Warnings are sentences about text that is valid and almost certainly a mistake.
	Warnings []string
	// Files are the paths of the files that were read.
	Files []string

	origins map[key]string   // where each Producer, WorkerPool and WorkerBudget was read; without namespaces
	values  map[key][]source // Secrets and ConfigMaps in the order of reading; without namespaces
}

func newSet() *Set { return &Set{origins: map[key]string{}, values: map[key][]source{}} }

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
	case kind == v1alpha1.ProducerKind, kind == v1alpha1.WorkerPoolKind, kind == v1alpha1.WorkerBudgetKind: // of another operator, or mistyped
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
		return decodeProducer(object.Object, producer)
	case v1alpha1.WorkerPoolKind:
		pool := new(v1alpha1.WorkerPool)
		s.Pools = append(s.Pools, pool)
		return decodePool(object.Object, pool)
	case v1alpha1.WorkerBudgetKind:
		budget := new(v1alpha1.WorkerBudget)
		s.Budgets = append(s.Budgets, budget)
		return decodeBudget(object.Object, budget)
	default:
		return errors.New("unknown kind: want Producer, WorkerPool or WorkerBudget")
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

// setNamespace puts all Producers, WorkerPools and WorkerBudgets in the one namespace that any of them names.
func (s *Set) setNamespace() error {
	var objects []metav1.Object
	for _, producer := range s.Producers {
		objects = append(objects, producer)
	}
	for _, pool := range s.Pools {
		objects = append(objects, pool)
	}
	for _, budget := range s.Budgets {
		objects = append(objects, budget)
	}
	namespace := ""
	for _, object := range objects {
		own := object.GetNamespace()
		if namespace = cmp.Or(namespace, own); own != "" && own != namespace {
			return fmt.Errorf("the Producers, WorkerPools and WorkerBudgets are in the namespaces %s and %s: want one namespace", namespace, own)
		}
	}
	for _, object := range objects {
		object.SetNamespace(cmp.Or(namespace, metav1.NamespaceDefault))
	}
	return nil
}

func (s *Set) checkReferences() error {
	for _, pool := range s.Pools {
		err := s.checkReference(pool, "spec.producerRef.name", key{kind: v1alpha1.ProducerKind, name: pool.Spec.ProducerRef.Name})
		if budget := pool.Spec.Budget; err == nil && budget != nil {
			err = s.checkReference(pool, "spec.budget.name", key{kind: v1alpha1.WorkerBudgetKind, name: budget.Name})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkReference returns an error if the manifests lack the object that a field of a pool names.
func (s *Set) checkReference(pool *v1alpha1.WorkerPool, path string, target key) error {
	if _, found := s.origins[target]; found {
		return nil
	}
	var names []string
	for k := range s.origins {
		if k.kind == target.kind {
			names = append(names, k.name)
		}
	}
	slices.Sort(names)
	return fmt.Errorf("%s: WorkerPool %s: %s is %q, but the manifests have no such %s (found: %s)",
		s.origins[key{kind: v1alpha1.WorkerPoolKind, name: pool.Name}], pool.Name, path, target.name, target.kind, cmp.Or(strings.Join(names, ", "), "none"))
}
