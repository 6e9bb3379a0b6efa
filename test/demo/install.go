package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// Names in the cluster.
const (
	systemNamespace = "workpull-system"
	demoNamespace   = "workpull-demo"
	operatorName    = "workpull-operator"
	producerName    = "thumbnails"
	poolName        = "thumbnailer"

	// demoLabel marks the demo's objects. Others are never changed or deleted.
	demoLabel = "workpull.dev/demo"

	namespaceKind = "Namespace"
)

// waitingInterval is the time between two reports of what the demo waits for.
const waitingInterval = 20 * time.Second

type object = *unstructured.Unstructured

func title(o object) string { return o.GetKind() + " " + o.GetName() }

// deploy installs the operator and the example, and waits until they work.
func (m *machine) deploy(ctx context.Context) (*demo, error) {
	c, err := m.connect(ctx)
	if err != nil {
		return nil, err
	}
	objects, err := m.manifests()
	if err != nil {
		return nil, err
	}
	if err := c.checkFree(ctx, objects); err != nil {
		return nil, err
	}
	if err := c.install(ctx, objects); err != nil {
		return nil, errors.Join(err, c.close())
	}
	address, err := c.startPage(ctx)
	if err != nil {
		return nil, errors.Join(err, c.close())
	}
	producer, err := c.services(ctx)
	if err != nil {
		return nil, errors.Join(err, c.close())
	}
	return &demo{machine: m, platform: c, services: producer, page: address}, nil
}

func (c *cluster) install(ctx context.Context, objects []object) error {
	done := c.out.step("apply config/ and " + exampleManifests + ", and wait for them")
	for _, o := range objects {
		if err := c.apply(ctx, o); err != nil {
			return fmt.Errorf("apply %s: %w", title(o), err)
		}
	}
	reported := time.Now()
	err := poll(ctx, "the operator and the example", func(ctx context.Context) (string, error) {
		missing, err := c.deployed(ctx)
		if missing != "" && time.Since(reported) >= waitingInterval {
			reported = time.Now()
			c.out.say("  %s", missing)
		}
		return missing, err
	})
	if err == nil {
		done()
	}
	return err
}

// manifests returns the objects of the operator and the example, namespaces first. The very first is the example's.
func (m *machine) manifests() ([]object, error) {
	namespace := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": namespaceKind}}
	namespace.SetName(demoNamespace)
	namespaces, others := []object{namespace}, []object(nil)
	for _, folder := range []string{"config/crd/bases", "config/rbac", "config/manager", exampleManifests} {
		objects, err := m.readFolder(folder)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", folder, err)
		}
		for _, o := range objects {
			if folder == exampleManifests {
				o.SetNamespace(demoNamespace)
			}
			if o.GetKind() == namespaceKind {
				namespaces = append(namespaces, o)
			} else {
				others = append(others, o)
			}
		}
	}
	all := slices.Concat(namespaces, others)
	for _, o := range all {
		o.SetLabels(labels.Merge(o.GetLabels(), labels.Set{demoLabel: "true"}))
	}
	return all, nil
}

// releasedImage matches the image of a container, and the stock image in the operator's environment.
var releasedImage = regexp.MustCompile(`(?m)\b(image|value): workpull/([a-z-]+)(:\S+)?\r?$`)

// readFolder returns the objects of a folder, with the demo's images.
func (m *machine) readFolder(folder string) (objects []object, err error) {
	files, err := os.ReadDir(m.path(folder))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		if filepath.Ext(file.Name()) != ".yaml" || file.Name() == "kustomization.yaml" {
			continue
		}
		text, err := os.ReadFile(filepath.Join(m.path(folder), file.Name()))
		if err != nil {
			return nil, err
		}
		text = releasedImage.ReplaceAll(text, []byte("${1}: "+m.prefix+"/${2}:"+m.tag))
		for documents := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
			o := new(unstructured.Unstructured)
			if err := documents.Decode(&o.Object); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				return nil, fmt.Errorf("%s: %w", file.Name(), err)
			}
			if len(o.Object) > 0 {
				objects = append(objects, o)
			}
		}
	}
	return objects, nil
}

// checkFree refuses a cluster that has another installation of Workpull.
func (c *cluster) checkFree(ctx context.Context, objects []object) error {
	var operators appsv1.DeploymentList
	if err := c.objects.List(ctx, &operators, client.MatchingLabels{"app.kubernetes.io/name": "workpull", "app.kubernetes.io/component": "operator"}); err != nil {
		return fmt.Errorf("look for an operator: %w", err)
	}
	for _, d := range operators.Items {
		if d.Namespace != systemNamespace {
			return fmt.Errorf("an operator is already installed in namespace %s: want a cluster without one", d.Namespace)
		}
	}
	for _, o := range objects {
		if o.GetNamespace() != "" {
			continue
		}
		if exists, ours, err := c.lookUp(ctx, o); err != nil {
			return err
		} else if exists && !ours {
			return fmt.Errorf("%s exists and is not the demo's: want a cluster without it", title(o))
		}
	}
	return nil
}

// lookUp reports whether the cluster has an object, and whether it is the demo's. A later `kubectl apply` makes it the
// user's, although the label stays.
func (c *cluster) lookUp(ctx context.Context, o object) (exists, ours bool, err error) {
	found := new(metav1.PartialObjectMetadata)
	found.SetGroupVersionKind(o.GroupVersionKind())
	if err := c.objects.Get(ctx, client.ObjectKeyFromObject(o), found); apierrors.IsNotFound(err) {
		return false, false, nil
	} else if err != nil {
		return false, false, fmt.Errorf("look for %s: %w", title(o), err)
	}
	return true, found.Labels[demoLabel] != "" && found.Annotations[corev1.LastAppliedConfigAnnotation] == "", nil
}

// apply waits for the object's kind, because a new CRD is served only after a moment.
func (c *cluster) apply(ctx context.Context, o object) error {
	var err error
	waited := poll(ctx, "the kind "+o.GetKind(), func(ctx context.Context) (string, error) {
		err = c.objects.Apply(ctx, client.ApplyConfigurationFromUnstructured(o.DeepCopy()), client.FieldOwner("workpull-demo"), client.ForceOwnership)
		if unknownKind(err) {
			return "the API server does not serve it", err
		}
		return "", nil
	})
	if waited != nil {
		return waited
	}
	return err
}

func unknownKind(err error) bool { return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) }

// deployed returns what is still missing, or "".
func (c *cluster) deployed(ctx context.Context) (string, error) {
	key := client.ObjectKey{Namespace: systemNamespace, Name: operatorName}
	var operator appsv1.Deployment
	if err := c.objects.Get(ctx, key, &operator); err != nil || !rolledOut(&operator) {
		return fmt.Sprintf("Deployment %s is not ready (can the nodes pull the images in %s?)", key, c.prefix), err
	}
	var producer v1alpha1.Producer
	var pool v1alpha1.WorkerPool
	if err := errors.Join(
		c.objects.Get(ctx, client.ObjectKey{Namespace: demoNamespace, Name: producerName}, &producer),
		c.objects.Get(ctx, client.ObjectKey{Namespace: demoNamespace, Name: poolName}, &pool),
	); err != nil {
		return "", err
	}
	if missing := unavailable("the Producer", producer.Status.Conditions); missing != "" {
		return missing, nil
	}
	return unavailable("the WorkerPool", pool.Status.Conditions), nil
}

func rolledOut(d *appsv1.Deployment) bool {
	s := &d.Status
	return s.ObservedGeneration == d.Generation && s.AvailableReplicas > 0 && s.UpdatedReplicas == s.Replicas && s.AvailableReplicas == s.Replicas
}

func unavailable(what string, conditions []metav1.Condition) string {
	switch c := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable); {
	case c == nil:
		return what + " has no status"
	case c.Status != metav1.ConditionTrue:
		return what + " is not available: " + c.Message
	}
	return ""
}
