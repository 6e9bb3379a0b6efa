package controllers_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// kinds are Producers of each kind of workload, and the object that runs their pods.
var kinds = map[string]struct {
	producer func(ns string) *v1alpha1.Producer
	workload client.Object
}{
	"memory":   {func(ns string) *v1alpha1.Producer { return newProducer(ns, "jobs") }, &appsv1.Deployment{}},
	"embedded": {func(ns string) *v1alpha1.Producer { return onVolume(newProducer(ns, "jobs"), "1Gi") }, &appsv1.StatefulSet{}},
	"postgres": {func(ns string) *v1alpha1.Producer { return inPostgres(newProducer(ns, "jobs"), 2) }, &appsv1.Deployment{}},
}

// templateOf reads the pod template of the workload of Producer jobs, as JSON, and the
// image of the reserved container.
func templateOf(t *testing.T, ns string, kind client.Object) (text, image string) {
	t.Helper()
	live := kind.DeepCopyObject().(client.Object)
	read(t, ns, "jobs-producer", live)
	template := podTemplate(live)
	data, err := json.Marshal(template)
	require.NoError(t, err)
	return string(data), template.Spec.Containers[0].Image
}

func podTemplate(workload client.Object) *corev1.PodTemplateSpec {
	if set, ok := workload.(*appsv1.StatefulSet); ok {
		return &set.Spec.Template
	}
	return &workload.(*appsv1.Deployment).Spec.Template
}

// upgradeOnPurpose is a patch like that of kubectl workpull restart.
const upgradeOnPurpose = `{"spec":{"template":{"metadata":{"annotations":{"upgraded":"2"}}}}}`

// An upgrade of the operator replaces no pod of a producer. A change of the Producer's
// template does, and the new pods have the present image.
func TestUpgradeOfTheOperatorReplacesNoProducer(t *testing.T) {
	t.Parallel()
	for name, kind := range kinds {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			first, stop := operatorOf(t, ns, "example.com/workpull:1")
			p := kind.producer(ns)
			create(t, p)
			waitForCondition(t, p, "Degraded", "False AsExpected")
			live := kind.workload.DeepCopyObject().(client.Object)
			read(t, ns, "jobs-producer", live)
			producerPod(t, ns, "jobs-producer-0", podTemplate(live))
			quiet(t, first)
			before, _ := templateOf(t, ns, kind.workload)
			stop()

			second, _ := operatorOf(t, ns, "example.com/workpull:2")
			require.Zero(t, quiet(t, second), "the upgrade writes nothing")
			after, _ := templateOf(t, ns, kind.workload)
			require.Equal(t, before, after)

			change(t, p, func(p *v1alpha1.Producer) { p.Spec.Intake.Service.Port = 81 })
			quiet(t, second)
			after, _ = templateOf(t, ns, kind.workload)
			require.Equal(t, before, after, "no part of the pods was changed")

			change(t, live, func(o client.Object) { podTemplate(o).Spec.Containers[0].Image = "example.com/other:1" })
			eventually(t, "a change by hand is undone", func(c *complaints) {
				after, _ := templateOf(t, ns, kind.workload)
				assert.Equal(c, before, after)
			})

			require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(upgradeOnPurpose))))
			eventually(t, "the producer is upgraded", func(c *complaints) {
				_, image := templateOf(t, ns, kind.workload)
				assert.Equal(c, "example.com/workpull:2", image)
			})
			eventually(t, "both replacements are announced", func(c *complaints) {
				notes := strings.Join(eventsOf(t, c, p, v1alpha1.EventPodsReplaced), "\n")
				assert.Equal(c, 2, strings.Count(notes, "Warning: "), notes)
				assert.Regexp(c, `replacing pod jobs-producer-0 because of a change to \w+ jobs-producer that the operator reverts;`, notes)
				assert.Contains(c, notes, "replacing pod jobs-producer-0 because of a change to spec.template.metadata.annotations, the operator's stock image")
			})
		})
	}
}

// The template of the newest release stays as well, also where the present operator would render another.
func TestUpgradeFromTheReleaseReplacesNoProducer(t *testing.T) {
	t.Parallel()
	for name, kind := range kinds {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			p := createReleased(t, ns, name)
			before, image := templateOf(t, ns, kind.workload)
			require.Equal(t, "example.com/workpull:1", image)

			for _, next := range []string{"example.com/workpull:2", "example.com/workpull:3"} {
				o, stop := operatorOf(t, ns, next)
				quiet(t, o)
				after, _ := templateOf(t, ns, kind.workload)
				require.Equal(t, before, after, next)
				stop()
			}
			require.Empty(t, eventsOf(t, t, p, v1alpha1.EventPodsReplaced))

			// A change of the spec that is made while no operator runs counts.
			require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(upgradeOnPurpose))))
			operatorOf(t, ns, "example.com/workpull:4")
			eventually(t, "the producer is upgraded", func(c *complaints) {
				_, image := templateOf(t, ns, kind.workload)
				assert.Equal(c, "example.com/workpull:4", image)
			})
		})
	}
}

// A change of the spec that the operator of the newest release did not get to is carried
// out by the next one.
func TestUpgradeFromTheReleaseCarriesOutAChange(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p := createReleased(t, ns, "memory")
	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{
			NodeSelector: map[string]string{"disk": "fast"}, Containers: []corev1.Container{{Name: "producer"}},
		}}
	})
	operatorOf(t, ns, "example.com/workpull:2")
	eventually(t, "the change is applied", func(c *complaints) {
		template, image := templateOf(t, ns, &appsv1.Deployment{})
		assert.Contains(c, template, `"disk":"fast"`)
		assert.Equal(c, "example.com/workpull:2", image)
	})
}

// An upgrade of the operator replaces no worker, although new pods have other probes, variables and annotations.
// The pool, its revision and its pod are as the operator of the newest release left them.
func TestUpgradeFromTheReleaseReplacesNoWorker(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool, revision, pod := &v1alpha1.WorkerPool{}, &appsv1.ControllerRevision{}, &corev1.Pod{}
	readReleased(t, "pool", ns, "", pool)
	status := *pool.Status.DeepCopy()
	createReleased(t, ns, "memory")
	create(t, pool)
	pool.Status = status
	require.NoError(t, api.Status().Update(t.Context(), pool))
	readReleased(t, "revision", ns, pool.UID, revision)
	readReleased(t, "worker", ns, pool.UID, pod)
	create(t, revision, pod)
	report(t, pod, runs(true))
	producer := working(t, ns)
	producer.Hold(string(pod.UID), 0)

	o, _ := operatorOf(t, ns, "example.com/workpull:2")
	waitForActivity(t, o, pool, "0 busy, 1 idle")
	quiet(t, o)
	require.Zero(t, o.podCreates.Load())
	require.Zero(t, o.podDeletes.Load())
	require.Empty(t, producer.Retired())
	require.Equal(t, int32(1), pool.Status.UpdatedReplicas)
	require.Equal(t, pod.Spec, waitForPods(t, ns, "pool", "pool-0")["pool-0"].Spec)
}

// readReleased reads an object of the newest release, and fills in its namespace and owner.
func readReleased(t *testing.T, name, ns string, owner types.UID, object any) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "released", name+".json"))
	require.NoError(t, err)
	// The first pair keeps the names of variables.
	text := strings.NewReplacer("_NAMESPACE", "_NAMESPACE", "NAMESPACE", ns, "OWNER", string(owner)).Replace(string(data))
	require.NoError(t, json.Unmarshal([]byte(text), object))
}

// createReleased makes a Producer and its workload as the newest release stored them.
func createReleased(t *testing.T, ns, name string) *v1alpha1.Producer {
	t.Helper()
	p, workload := &v1alpha1.Producer{}, &unstructured.Unstructured{}
	readReleased(t, name+"-producer", ns, "", p)
	create(t, p)
	readReleased(t, name, ns, p.UID, &workload.Object)
	require.NoError(t, api.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(workload), client.FieldOwner(children.FieldOwner)))
	return p
}
