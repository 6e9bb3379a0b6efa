// Package charts_test renders the charts with the real helm, and config/ with
// the real kustomize, and looks at the objects that come out.
package charts_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
)

const (
	operatorChart = "workpull"
	crdChart      = "workpull-crds"
)

// templated has helm's output by chart and values. Many tests render the same.
var templated sync.Map

// helmTemplate renders a chart as release "workpull" in namespace "system".
func helmTemplate(t *testing.T, chart, values string) (objects, error) {
	t.Helper()
	key := [2]string{chart, values}
	if out, ok := templated.Load(key); ok {
		return decode(t, out.([]byte)), nil
	}
	file := filepath.Join(t.TempDir(), "values.yaml")
	require.NoError(t, os.WriteFile(file, []byte(values), 0o600))
	out, err := output(t, programs.Path(t, programs.Helm), "template", "workpull", chart,
		"--namespace", "system", "--values", file)
	if err != nil {
		return nil, err
	}
	templated.Store(key, out)
	return decode(t, out), nil
}

func mustTemplate(t *testing.T, chart, values string) objects {
	t.Helper()
	rendered, err := helmTemplate(t, chart, values)
	require.NoError(t, err)
	return rendered
}

func kustomizeBuild(t *testing.T, folder string) objects {
	t.Helper()
	out, err := output(t, programs.Path(t, programs.Kustomize), "build", folder)
	require.NoError(t, err)
	return decode(t, out)
}

func output(t *testing.T, name string, args ...string) ([]byte, error) {
	var stdout, stderr bytes.Buffer
	command := exec.CommandContext(await.Context(t), name, args...)
	testchild.EndWithParent(command)
	command.Stdout, command.Stderr = &stdout, &stderr
	if err := command.Run(); err != nil {
		return nil, fmt.Errorf("%s: %w: %s", filepath.Base(name), err, stderr.String())
	}
	return stdout.Bytes(), nil
}

// objects are what was rendered, in its order.
type objects []client.Object

var strictDecoder = sync.OnceValues(func() (runtime.Decoder, error) {
	kinds := runtime.NewScheme()
	err := errors.Join(scheme.AddToScheme(kinds), apiextensionsv1.AddToScheme(kinds), v1alpha1.AddToScheme(kinds), monitoringv1.AddToScheme(kinds))
	return serializer.NewCodecFactory(kinds, serializer.EnableStrict).UniversalDeserializer(), err
})

// decoded has the objects by their text. Most values change few objects, and the CRDs are large.
var decoded sync.Map

// decode refuses fields that the kinds do not have.
func decode(t *testing.T, rendered []byte) objects {
	t.Helper()
	decoder, err := strictDecoder()
	require.NoError(t, err)

	var found objects
	documents := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(rendered)))
	for {
		document, err := documents.Read()
		if errors.Is(err, io.EOF) {
			return found
		}
		require.NoError(t, err)
		if known, ok := decoded.Load(string(document)); ok {
			found = append(found, known.(client.Object).DeepCopyObject().(client.Object))
			continue
		}
		var empty any
		require.NoError(t, yaml.Unmarshal(document, &empty))
		if empty == nil {
			continue
		}
		object, _, err := decoder.Decode(document, nil, nil)
		require.NoError(t, err, "%s", document)
		decoded.Store(string(document), object.DeepCopyObject())
		found = append(found, object.(client.Object))
	}
}

// all returns the objects of one kind.
func all[T client.Object](found objects) []T {
	var of []T
	for _, object := range found {
		if typed, ok := object.(T); ok {
			of = append(of, typed)
		}
	}
	return of
}

// named returns the one object of its kind and name.
func named[T client.Object](t *testing.T, found objects, name string) T {
	t.Helper()
	var names []string
	for _, object := range all[T](found) {
		if object.GetName() == name {
			return object
		}
		names = append(names, object.GetName())
	}
	var none T
	require.Failf(t, "no such object", "want %T %s, got %v", none, name, names)
	return none
}

func deployment(t *testing.T, found objects) *appsv1.Deployment {
	t.Helper()
	return named[*appsv1.Deployment](t, found, "workpull-operator")
}

// generatedRules are those that controller-gen wrote from the markers.
func generatedRules(t *testing.T) []rbacv1.PolicyRule {
	t.Helper()
	content, err := os.ReadFile("../config/rbac/role.yaml")
	require.NoError(t, err)
	return named[*rbacv1.ClusterRole](t, decode(t, content), "workpull-operator").Rules
}
