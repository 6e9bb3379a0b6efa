package charts_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/programs"
)

// overlay builds a kustomization over some manifests. config/references is in its folder "workpull".
func overlay(t *testing.T, kustomization, manifests string) []byte {
	t.Helper()
	folder := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(folder, "workpull"), os.DirFS("../config/references")))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "mails.yaml"), []byte(manifests), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(folder, "kustomization.yaml"), []byte(kustomization), 0o600))
	out, err := output(t, programs.Path(t, programs.Kustomize), "build", folder)
	require.NoError(t, err)
	return out
}

const jobsAndMailers = `
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: jobs}
spec: {queue: {postgres: {urlSecretKeyRef: {name: database, key: url}}}}
---
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: orders}
spec: {sources: [{name: shop, postgres: {urlSecretKeyRef: {name: database, key: url}}}]}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerBudget
metadata: {name: gpus}
spec: {limit: 8}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: mailers}
spec:
  budget: {name: gpus}
  producerRef: {name: jobs}
  template:
    spec:
      containers: [{name: worker, image: mailer, envFrom: [{configMapRef: {name: settings}}]}]
`

// gitopsExample returns the YAML block of docs/operate/install.md that has a text.
func gitopsExample(t *testing.T, text string) string {
	t.Helper()
	page, err := os.ReadFile("../docs/operate/install.md")
	require.NoError(t, err)
	for _, block := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1) {
		if strings.Contains(block[1], text) {
			return block[1]
		}
	}
	require.FailNow(t, "no example", text)
	return ""
}

func TestKustomizeTransformsProducersAndPools(t *testing.T) {
	const autoscaler = "---\n{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: cpu}, " +
		"spec: {scaleTargetRef: {apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, name: mailers}}}"
	example := gitopsExample(t, "namePrefix") + "nameSuffix: -a\nsecretGenerator: [{name: database, literals: [url=x]}]\n"
	for name, kustomization := range map[string]string{
		"configurations": example + "labels: [{pairs: {team: blue}, includeTemplates: true}]",
		"component": strings.Replace(example, "configurations: [workpull/workpull.yaml]", "components: [workpull]", 1) +
			"labels: [{pairs: {team: blue}, includeSelectors: true}]",
	} {
		t.Run(name, func(t *testing.T) {
			found := decode(t, overlay(t, kustomization, jobsAndMailers+autoscaler))
			producer := named[*v1alpha1.Producer](t, found, "dev-jobs-a").Spec
			pool := named[*v1alpha1.WorkerPool](t, found, "dev-mailers-a").Spec
			require.Equal(t, "dev-jobs-a", pool.ProducerRef.Name)
			require.Equal(t, "dev-gpus-a", pool.Budget.Name)
			require.Equal(t, all[*corev1.Secret](found)[0].Name, producer.Queue.Postgres.URLSecretKeyRef.Name)
			require.Equal(t, all[*corev1.ConfigMap](found)[0].Name, pool.Template.Spec.Containers[0].EnvFrom[0].ConfigMapRef.Name)
			require.Equal(t, "mailer:v2", pool.Template.Spec.Containers[0].Image)
			require.EqualValues(t, 5, *pool.Replicas)
			require.Equal(t, "blue", pool.Template.Labels["team"])
			require.Equal(t, "blue", producer.Template.Labels["team"])
			require.Empty(t, producer.Sources)
			source := named[*v1alpha1.Producer](t, found, "dev-orders-a").Spec.SourceList()[0]
			require.Equal(t, all[*corev1.Secret](found)[0].Name, source.Postgres.URLSecretKeyRef.Name)
			require.Equal(t, "blue", source.Template.Labels["team"])
			require.Equal(t, "dev-mailers-a", all[*autoscalingv2.HorizontalPodAutoscaler](found)[0].Spec.ScaleTargetRef.Name)
		})
	}
}

// referenceFields maps the ends of paths to the kind that they refer to.
var referenceFields = map[string]*regexp.Regexp{
	"Secret":                regexp.MustCompile(`([sS]ecret(s|Ref|KeyRef)?\.name|[sS]ecretName)$`),
	"ConfigMap":             regexp.MustCompile(`configMap(Ref|KeyRef)?\.name$`),
	"ServiceAccount":        regexp.MustCompile(`\.serviceAccount(Name|\.name)?$`),
	"PersistentVolumeClaim": regexp.MustCompile(`\.(claimName|dataSource(Ref)?\.name)$`),
}

// references returns a value of the schema that has only its references, each to an object "old", or "".
func references(schema *apiextensionsv1.JSONSchemaProps, path string) string {
	for kind, field := range referenceFields {
		if field.MatchString(path) && schema.Properties == nil {
			return "old-" + strings.ToLower(kind)
		}
	}
	if schema.Items != nil {
		if item := references(schema.Items.Schema, path); item != "" {
			return "[" + item + "]"
		}
	}
	var fields []string
	for name := range schema.Properties {
		// No pod is created with ephemeral containers.
		if value := references(new(schema.Properties[name]), path+"."+name); value != "" {
			fields = append(fields, name+": "+value)
		}
	}
	if fields == nil {
		return ""
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// The references come from the schemas, so a field of a later Kubernetes is not forgotten.
func TestKustomizeRenamesEveryReference(t *testing.T) {
	var manifests strings.Builder
	for kind := range referenceFields {
		fmt.Fprintf(&manifests, "---\n{apiVersion: v1, kind: %s, metadata: {name: old-%s}}\n", kind, strings.ToLower(kind))
	}
	for _, crd := range all[*apiextensionsv1.CustomResourceDefinition](kustomizeBuild(t, "../config/crd")) {
		if crd.Spec.Names.Kind == v1alpha1.WorkerBudgetKind {
			continue // it has no pod template
		}
		spec := references(new(crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]), "spec")
		require.Contains(t, spec, "secretKeyRef")
		fmt.Fprintf(&manifests, "---\n{apiVersion: workpull.dev/v1alpha1, kind: %s, metadata: {name: x}, spec: %s}\n", crd.Spec.Names.Kind, spec)
	}
	out := string(overlay(t, "{resources: [mails.yaml], components: [workpull], namePrefix: new-}", manifests.String()))
	require.Equal(t, strings.Count(manifests.String(), "old-"), strings.Count(out, "new-old-"), out)
}

func TestOnlyAJSONPatchKeepsTheRestOfAContainer(t *testing.T) {
	worker := func(patches string) corev1.Container {
		found := decode(t, overlay(t, "resources: [mails.yaml]\n"+patches, jobsAndMailers))
		return named[*v1alpha1.WorkerPool](t, found, "mailers").Spec.Template.Spec.Containers[0]
	}
	merged := worker(`patches: [{patch: "{apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, metadata: {name: mailers}, ` +
		`spec: {template: {spec: {containers: [{name: worker, args: [a]}]}}}}"}]`)
	require.Equal(t, corev1.Container{Name: "worker", Args: []string{"a"}}, merged)

	patched := worker(gitopsExample(t, "op: add"))
	require.Equal(t, "mailer", patched.Image)
	require.Equal(t, "1Gi", patched.Resources.Limits.Memory().String())
}
