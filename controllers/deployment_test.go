package controllers_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// exported is the template of testdata/deployment.yaml, a Deployment as
// `kubectl get -o yaml` prints it.
func exported(t *testing.T) map[string]any {
	t.Helper()
	text, err := os.ReadFile("testdata/deployment.yaml")
	require.NoError(t, err)
	var deployment map[string]any
	require.NoError(t, yaml.Unmarshal(text, &deployment))
	template, found, err := unstructured.NestedMap(deployment, "spec", "template")
	require.NoError(t, err)
	require.True(t, found)
	return template
}

// pasted is a manifest with a template that was copied from elsewhere.
func pasted(t *testing.T, ns, text string, template map[string]any) *unstructured.Unstructured {
	t.Helper()
	object := manifest(t, ns, text)
	require.NoError(t, unstructured.SetNestedMap(object.Object, template, "spec", "template"))
	return object
}

// requireTaken creates an object as `kubectl create` and `kubectl apply --server-side`
// do, without storing it.
func requireTaken(t *testing.T, object *unstructured.Unstructured) {
	t.Helper()
	require.NoError(t, api.Create(t.Context(), object.DeepCopy(), client.DryRunAll, client.FieldValidation("Strict")))
	require.NoError(t, api.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(object.DeepCopy()),
		client.DryRunAll, client.FieldOwner("kubectl"), client.ForceOwnership))
}

// nameContainer renames the first container of a template.
func nameContainer(template map[string]any, name string) {
	containers := template["spec"].(map[string]any)["containers"].([]any)
	containers[0].(map[string]any)["name"] = name
}

const (
	poolOfMails     = poolHead + "metadata: {name: pool}\nspec: {producerRef: {name: jobs}}"
	producerOfMails = producerHead + "metadata: {name: jobs}\nspec: {queue: {memory: {}}}"
)

// The template of a running Deployment becomes that of a WorkerPool or a Producer by
// one change, which the refusal names.
func TestTemplateOfADeploymentIsTaken(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	template := exported(t)
	err := api.Create(t.Context(), pasted(t, ns, poolOfMails, template), client.DryRunAll, client.FieldValidation("Strict"))
	require.ErrorContains(t, err, `rename the container that runs the jobs to "worker"`)

	nameContainer(template, "worker")
	pool := pasted(t, ns, poolOfMails, template)
	requireTaken(t, pool)
	nameContainer(template, "producer")
	producer := pasted(t, ns, producerOfMails, template)
	requireTaken(t, producer)

	// And pods can be made of it.
	create(t, producer, pool)
	pod := waitForPods(t, ns, "pool", "pool-0")["pool-0"]
	require.Equal(t, int64(3605), *pod.Spec.TerminationGracePeriodSeconds, "drain.timeout and 5 s are more than the template's 30 s")
	eventually(t, "the producer's Deployment", func(c *complaints) {
		assert.NoError(c, api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "jobs-producer"}, &appsv1.Deployment{}))
	})
}

// What a Deployment takes in a template, a WorkerPool takes too.
func TestTemplatesAreWrittenAsForADeployment(t *testing.T) {
	ns := namespace(t)
	for name, pod := range map[string]string{
		"fraction without quotes":  "{containers: [{name: worker, image: x, resources: {limits: {cpu: 0.5, memory: 1e9}}}]}",
		"empty values of a chart":  "{nodeSelector: null, affinity: null, tolerations: null, volumes: null, containers: [{name: worker, image: x, args: null, resources: null, env: [{name: A, value: null}]}]}",
		"empty restart policy":     "{restartPolicy: '', containers: [{name: worker, image: x}]}",
		"short grace period":       "{terminationGracePeriodSeconds: 0, containers: [{name: worker, image: x}]}",
		"grace period of the pool": "{terminationGracePeriodSeconds: 35, containers: [{name: worker, image: x}]}",
		"no grace period":          "{terminationGracePeriodSeconds: null, containers: [{name: worker, image: x}]}",
	} {
		t.Run(name, func(t *testing.T) {
			var spec map[string]any
			require.NoError(t, yaml.Unmarshal([]byte(pod), &spec))
			labels := map[string]any{"app": "mails"}
			template := map[string]any{"metadata": map[string]any{"labels": labels}, "spec": spec}
			deployment := pasted(t, ns, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: mails}, spec: {selector: {matchLabels: {app: mails}}}}", template)
			requireTaken(t, deployment)
			requireTaken(t, pasted(t, ns, poolOfMails, template))
		})
	}
}
