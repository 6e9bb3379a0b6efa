package charts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/workpull/operator/internal/testing/programs"
)

// umbrella makes a chart that depends on both charts, packed as a parent has them.
// The arguments are what each dependency says besides its name and place.
func umbrella(t *testing.T, crds, operator string) string {
	t.Helper()
	charts, err := filepath.Abs(".")
	require.NoError(t, err)
	parent := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(parent, "Chart.yaml"), fmt.Appendf(nil, `
apiVersion: v2
name: platform
version: 1.0.0
dependencies:
  - {name: %s, version: ">=0.0.0-0", repository: "file://%s", %s}
  - {name: %s, version: ">=0.0.0-0", repository: "file://%s", %s}
`, crdChart, filepath.Join(charts, crdChart), crds, operatorChart, filepath.Join(charts, operatorChart), operator), 0o600))
	_, err = output(t, programs.Path(t, programs.Helm), "dependency", "update", "--skip-refresh", parent)
	require.NoError(t, err)
	return parent
}

func TestUmbrellaChartSwitchesTheChartsOnAndOff(t *testing.T) {
	if testing.Short() {
		t.Skip("it renders the CRDs many times: make test-long runs it")
	}
	parent := umbrella(t, "condition: workpull-crds.enabled, tags: [queues]", "condition: workpull.enabled, tags: [queues]")
	for name, test := range map[string]struct {
		values         string
		crds, operator int
	}{
		"by default":               {"", 3, 1},
		"both on":                  {"{workpull-crds: {enabled: true}, workpull: {enabled: true}}", 3, 1},
		"both off":                 {"{workpull-crds: {enabled: false}, workpull: {enabled: false}}", 0, 0},
		"CRDs only":                {"{workpull-crds: {enabled: true}, workpull: {enabled: false}}", 3, 0},
		"operator only":            {"{workpull-crds: {enabled: false}, workpull: {enabled: true}}", 0, 1},
		"off by a tag":             {"tags: {queues: false}", 0, 0},
		"on in spite of a tag":     {"{tags: {queues: false}, workpull: {enabled: true}}", 0, 1},
		"with nulls":               {"{workpull-crds: {keep: }, workpull: {metrics: , podLabels: {a: }, resources: , tolerations: }}", 3, 1},
		"with globals of any kind": {"global: {a: {b: [1]}, imageRegistry: {}, imagePullSecrets: {x: y}, enabled: [no]}", 3, 1},
	} {
		t.Run(name, func(t *testing.T) {
			rendered := mustTemplate(t, parent, test.values)
			require.Len(t, all[*apiextensionsv1.CustomResourceDefinition](rendered), test.crds)
			require.Len(t, all[*appsv1.Deployment](rendered), test.operator)
		})
	}

	for _, values := range []string{"workpull: {enabeld: true}", "workpull-crds: {enabeld: true}"} {
		_, err := helmTemplate(t, parent, values)
		require.ErrorContains(t, err, "'enabeld' not allowed")
	}
}

// Templates reach values by a name without a dash, so an alias often has a capital or
// an underscore. Neither may be part of an object's name.
func TestUmbrellaChartGivesTheChartsAnAlias(t *testing.T) {
	if testing.Short() {
		t.Skip("it renders the CRDs many times: make test-long runs it")
	}
	for alias, want := range map[string]string{
		"workPull": "workpull-operator",
		"my_Queue": "workpull-my-queue-operator",
	} {
		t.Run(alias, func(t *testing.T) {
			parent := umbrella(t, "alias: crds, condition: crds.enabled", fmt.Sprintf("alias: %s, condition: %[1]s.enabled", alias))
			rendered := mustTemplate(t, parent, fmt.Sprintf("{crds: {enabled: true, keep: false}, %s: {enabled: true, replicas: 3}}", alias))
			require.EqualValues(t, 3, *named[*appsv1.Deployment](t, rendered, want).Spec.Replicas)
			require.Len(t, all[*apiextensionsv1.CustomResourceDefinition](rendered), 3)
			for _, object := range rendered {
				require.Empty(t, validation.IsDNS1123Subdomain(object.GetName()), "%T", object)
			}
		})
	}
}

func TestUmbrellaChartImportsValues(t *testing.T) {
	parent := umbrella(t, "import-values: [{child: exports, parent: shown}]", "import-values: [shared, {child: image, parent: operatorImage}]")
	require.NoError(t, os.Mkdir(filepath.Join(parent, "templates"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(parent, "templates", "values.yaml"), []byte(`
apiVersion: v1
kind: ConfigMap
metadata: {name: imported}
data: {image: "{{ .Values.operatorImage.repository }}", team: "{{ .Values.team }}", shown: "{{ .Values.shown.x }}"}
`), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(parent, "values.yaml"), []byte(`
workpull: {exports: {shared: {team: blue}}}
workpull-crds: {exports: {x: z}}
`), 0o600))
	rendered := mustTemplate(t, parent, "")
	require.Equal(t, map[string]string{"image": "workpull/operator", "team": "blue", "shown": "z"},
		named[*corev1.ConfigMap](t, rendered, "imported").Data)
}

// A value of the chart itself wins over a global one.
func TestGlobalsReachTheOperator(t *testing.T) {
	parent := umbrella(t, "", "")
	pod := deployment(t, mustTemplate(t, parent, `
global: {imageRegistry: mirror.example.com/, imagePullSecrets: [mirror, {name: both}]}
workpull: {imagePullSecrets: [both, {name: own}], workpullImage: {registry: example.com}}
`)).Spec.Template.Spec
	require.Equal(t, []corev1.LocalObjectReference{{Name: "mirror"}, {Name: "both"}, {Name: "own"}}, pod.ImagePullSecrets)
	require.Equal(t, "mirror.example.com/workpull/operator:v0.7.0-dev", pod.Containers[0].Image)
	require.Contains(t, pod.Containers[0].Args, "--producer-image=example.com/workpull/workpull:v0.7.0-dev")
	require.Contains(t, pod.Containers[0].Args, "--image-pull-secrets=mirror,both,own")
}
