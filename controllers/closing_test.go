package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// An open Producer of the newest release, with a busy worker, is closed by one replacement of its pods.
func TestRestartClosesAReleasedProducer(t *testing.T) {
	t.Parallel()
	restart := func(t *testing.T, p *v1alpha1.Producer) {
		require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(upgradeOnPurpose))))
	}
	for name, c := range map[string]struct {
		kind   string
		change func(*testing.T, *v1alpha1.Producer)
	}{
		"memory":   {"memory", restart},
		"embedded": {"embedded", restart},
		"auth": {"postgres", func(t *testing.T, p *v1alpha1.Producer) {
			change(t, p, func(p *v1alpha1.Producer) { p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{} })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			p, producer, pool := createReleased(t, ns, c.kind), working(t, ns), newPool(ns, "pool", "jobs", 1)
			workload := kinds[c.kind].workload.DeepCopyObject().(client.Object)
			read(t, ns, "jobs-producer", workload)
			released := podTemplate(workload).DeepCopy()
			o, stop := operator(t, ns)
			create(t, pool)
			pods := waitForPods(t, ns, "pool", "pool-0")
			busy := pods["pool-0"]
			require.Equal(t, plain, children.TransportOf(&busy.Spec), "a new worker suits its producer")
			producer.Hold(string(busy.UID), 1)
			makeReady(t, pods, "pool-0")
			now := func() (*corev1.PodTemplateSpec, int64) {
				quiet(t, o)
				read(t, ns, "jobs-producer", workload)
				return podTemplate(workload).DeepCopy(), workload.GetGeneration()
			}

			// The first step of the upgrade changes only settings.
			change(t, p, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts, p.Spec.Intake.MaxPending = 0, 0 })
			require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionSecured, "False NotConfigured"), "kubectl workpull restart jobs")
			template, generation := now()
			require.Equal(t, released, template)

			c.change(t, p)
			retired(t, producer, busy)
			if template, _ = now(); c.kind == "memory" {
				require.Equal(t, mutualTLS, children.TransportOf(&template.Spec), "jobs that arrived during a wait would be lost")
			} else {
				require.Equal(t, released, template, "the worker keeps its producer")
			}

			stop()
			o, _ = operator(t, ns)
			producer.Hold(string(busy.UID), 0)
			waitForPods(t, ns, "pool", "pool-0!")
			end(t, busy)
			require.Equal(t, mutualTLS, children.TransportOf(&waitForPods(t, ns, "pool", "pool-0")["pool-0"].Spec))
			template, last := now()
			require.Equal(t, mutualTLS, children.TransportOf(&template.Spec))
			require.True(t, children.HasCallers(&template.Spec))
			require.Equal(t, generation+1, last, "the workload was changed once")
		})
	}
}

// The revision of the newest release has no settings, so its pod tells which ones the pool had.
func TestNewDrainTimeoutReachesAReleasedPool(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool, revision, pod := &v1alpha1.WorkerPool{}, &appsv1.ControllerRevision{}, &corev1.Pod{}
	readReleased(t, "pool", ns, "", pool)
	pool.Spec.Drain.Timeout = nil
	createReleased(t, ns, "memory")
	create(t, pool)
	readReleased(t, "revision", ns, pool.UID, revision)
	readReleased(t, "worker", ns, pool.UID, pod)
	create(t, revision, pod)
	report(t, pod, runs(true))
	producer := working(t, ns)
	producer.Hold(string(pod.UID), 1)

	operator(t, ns)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	require.EqualValues(t, 3605, *pods["pool-1"].Spec.TerminationGracePeriodSeconds)
	makeReady(t, pods, "pool-1")
	retired(t, producer, pod)
}
