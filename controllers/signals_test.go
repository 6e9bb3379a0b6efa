package controllers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control/controltest"
)

// waitForJobs lets time pass until the status of a Producer has these counts.
func waitForJobs(t *testing.T, o *running, producer *v1alpha1.Producer, want *v1alpha1.JobCounts) {
	t.Helper()
	eventually(t, "the counts of jobs", func(c *complaints) {
		o.pass(countInterval)
		var now v1alpha1.Producer
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(producer), &now))
		assert.Equal(c, want, now.Status.Jobs)
	})
}

// waitForEvent waits until an object has one event of a reason, and returns its type and note.
func waitForEvent(t *testing.T, object client.Object, reason string) (event string) {
	t.Helper()
	eventually(t, "an event "+reason, func(c *complaints) {
		if all := eventsOf(t, c, object, reason); assert.Len(c, all, 1) {
			event = all[0]
		}
	})
	return event
}

func TestProducerWithoutPoolsCountsItsJobs(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	producer, program := newProducer(ns, "jobs"), controltest.New()
	port, stop := program.Serve(t)
	program.Wait(3)
	create(t, producer)
	activeProducer(t, ns, "jobs-0", port)
	waitForJobs(t, o, producer, &v1alpha1.JobCounts{Waiting: 3})

	// On a stalled machine the producer counts as silent, and that takes the one write that is due. The check then starts again.
	dead := 0
	eventually(t, "a write of the new counts", func(c *complaints) {
		before := quiet(t, o)
		dead++
		program.SetDead(dead)
		await.True(t, "a write without an event of the API server", func() bool { return o.all.Load() > before })
		reconcileAll(t, o)
		read(t, ns, "jobs", producer)
		assert.Equal(c, &v1alpha1.JobCounts{Waiting: 3, Dead: int64(dead)}, producer.Status.Jobs)
	})
	writes, asked := o.statuses.Load(), program.Asked()
	program.Wait(4)
	eventually(t, "further answers", func(c *complaints) { assert.Greater(c, program.Asked(), asked+1) })
	reconcileAll(t, o)
	require.Equal(t, writes, o.statuses.Load(), "the operator's clock stands still")

	stop()
	waitForJobs(t, o, producer, nil)
}

func TestEndOfAVolatileQueueIsAWarning(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		queue v1alpha1.Queue
		jobs  int
		end   func(*testing.T, *corev1.Pod)
		want  string
	}{
		"evicted": {v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}, 49, evictByAPI,
			"Warning: pod jobs-0 was evicted; the queue is on an ephemeral volume, so its unfinished jobs are lost (49 at the last count)"},
		"crashed": {v1alpha1.Queue{Memory: &v1alpha1.MemoryQueue{}}, 2, restartContainer,
			"Warning: pod jobs-0 has restarted; the queue is in memory, so its unfinished jobs are lost (2 at the last count)"},
		"crashed with a volume": {v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}, 2, restartContainer, ""},
		"evicted without jobs":  {v1alpha1.Queue{Memory: &v1alpha1.MemoryQueue{}}, 0, evictByAPI, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ns := namespace(t)
			producer, program := newProducer(ns, "jobs"), controltest.New()
			producer.Spec.Queue = c.queue
			program.Wait(c.jobs)
			port, _ := program.Serve(t)
			create(t, producer)
			pod := activeProducer(t, ns, "jobs-0", port)
			o, _ := operator(t, ns)
			waitForJobs(t, o, producer, &v1alpha1.JobCounts{Waiting: int64(c.jobs)})
			c.end(t, pod)
			if c.want != "" {
				require.Equal(t, c.want, waitForEvent(t, producer, v1alpha1.EventJobsLost))
				return
			}
			reconcileAll(t, o)
			change(t, producer, func(p *v1alpha1.Producer) { p.Spec.Intake.MaxJobBytes = 1 })
			waitForEvent(t, producer, v1alpha1.EventSuspiciousValue) // a later event has arrived
			require.Empty(t, eventsOf(t, t, producer, v1alpha1.EventJobsLost))
		})
	}
}

// The kubelet may report a restart only after the new process has answered.
func TestJobsAreLostAlsoIfThePodsStatusLags(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	producer, program := newProducer(ns, "jobs"), controltest.New()
	program.Wait(3)
	port, _ := program.Serve(t)
	create(t, producer)
	pod := activeProducer(t, ns, "jobs-0", port)
	o, _ := operator(t, ns)
	waitForJobs(t, o, producer, &v1alpha1.JobCounts{Waiting: 3})
	program.Restart()
	program.Wait(0)
	waitForJobs(t, o, producer, &v1alpha1.JobCounts{})
	restartContainer(t, pod)
	require.Contains(t, waitForEvent(t, producer, v1alpha1.EventJobsLost), "(3 at the last count)")
}

func TestScheduledJobsAreCountedAndCanBeLost(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	producer, program := newProducer(ns, "jobs"), controltest.New()
	program.SetScheduled(3)
	port, _ := program.Serve(t)
	create(t, producer)
	pod := activeProducer(t, ns, "jobs-0", port)
	o, _ := operator(t, ns)
	waitForJobs(t, o, producer, &v1alpha1.JobCounts{Scheduled: 3})
	restartContainer(t, pod)
	require.Contains(t, waitForEvent(t, producer, v1alpha1.EventJobsLost), "(3 at the last count)")
}

func evictByAPI(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	report(t, pod, func(s *corev1.PodStatus) {
		s.Conditions = append(s.Conditions, corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "EvictionByEvictionAPI"})
	})
	require.NoError(t, api.Delete(t.Context(), pod))
}

func restartContainer(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	report(t, pod, func(s *corev1.PodStatus) { s.ContainerStatuses[0].RestartCount++ })
}

func TestRolloutNamesTheJobThatItWaitsFor(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, old := held(t, ns, 1, 1)
	for _, pod := range old {
		producer.Run(string(pod.UID), "export\n7", 90*time.Minute)
	}
	setImage(t, pool, "example.com/worker:2")
	start(t, producer, waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2"), "pool-2", 0)
	retiredOne(t, producer)
	quiet(t, o)
	const want = `; waiting for job "export\\n7" on pod pool-[01], which has run for 9\dm$`
	require.Regexp(t, want, requireCondition(t, pool, "Ready", "False RollingOut"))

	scale(t, pool, 1) // the new worker is enough, and both old ones finish
	retired(t, producer, old["pool-0"], old["pool-1"])
	quiet(t, o)
	require.Regexp(t, want, requireCondition(t, pool, "Progressing", "True Scaling"))
	require.Regexp(t, want, requireCondition(t, pool, "Ready", "True Ready"))
}

func TestNewPoolScalesToItsMinimumWithoutBlamingTheProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool := autoscaled(ns, 2, 5)
	create(t, newProducer(ns, "jobs"), pool)
	operator(t, ns)
	require.Equal(t, "Normal: scaled from 0 to 2: The producer has not reported its jobs yet. The minimum is 2 workers.",
		waitForEvent(t, pool, v1alpha1.EventScaled))
}

func TestOtherWritersOfReplicasAreToldThatTheyAreIgnored(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	create(t, newProducer(ns, "jobs"))
	o, _ := operator(t, ns)
	write := func(metadata, replicas string, serverSide bool) client.Object {
		object := manifest(t, ns, poolHead+"metadata: {"+metadata+"}\nspec: {producerRef: {name: jobs}, autoscaling: {maxReplicas: 3}, "+replicas+worker+"}")
		if serverSide {
			require.NoError(t, api.Patch(t.Context(), object, client.RawPatch(types.ApplyPatchType, asJSON(t, object)), client.FieldOwner("helm")))
		} else {
			require.NoError(t, api.Create(t.Context(), object, client.FieldOwner("helm")))
		}
		return object
	}
	right := []client.Object{write("name: applied", "", true), write("name: created", "", false)}
	for _, wrong := range []client.Object{
		write("name: a", "replicas: 1, ", true),
		write("name: b", "replicas: 2, ", false),
		write(`name: c, annotations: {kubectl.kubernetes.io/last-applied-configuration: '{"spec": {"replicas": 1}}'}`, "replicas: 1, ", false),
	} {
		require.Contains(t, waitForEvent(t, wrong, v1alpha1.EventReplicasIgnored), `remove it from the manifest that "helm" applies`)
	}
	pool := newPool(ns, "applied", "jobs", 0)
	waitForDecision(t, o, pool, 0, "ProducerUnknown")
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Autoscaling.MaxReplicas = 4 }) // the operator owns spec.replicas now
	reconcileAll(t, o)
	for _, object := range right {
		require.Empty(t, eventsOf(t, t, object, v1alpha1.EventReplicasIgnored), object.GetName())
	}
	scale(t, pool, 1)
	require.Contains(t, waitForEvent(t, pool, v1alpha1.EventReplicasIgnored), "set to 1; change minReplicas and maxReplicas instead")
}

func TestClaimIsProtectedFromPruning(t *testing.T) {
	t.Parallel()
	s := newStored(t, nil, nil)
	s.ready(t)
	change(t, s.claim, func(claim *corev1.PersistentVolumeClaim) {
		require.Empty(t, claim.Annotations, "a user has made this claim")
		claim.Labels = s.pod.Labels
		claim.Annotations = map[string]string{"argocd.argoproj.io/compare-options": "mine"}
	})
	s.ready(t)
	read(t, s.Namespace, queueClaim, s.claim)
	require.Equal(t, map[string]string{
		"argocd.argoproj.io/compare-options": "mine", "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
	}, s.claim.Annotations)
}

func TestEventNamesTheJobOfAWorkerThatRanOutOfMemory(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := staffed(t, o, ns, 1)
	producer.Run(string(pods["pool-0"].UID), "huge", 0)
	report(t, pods["pool-0"], func(s *corev1.PodStatus) {
		s.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled", FinishedAt: metav1.NewTime(o.clock.Now())}
	})
	eventually(t, "the Event", func(c *complaints) {
		assert.Equal(c, []string{`Warning: pod pool-0, which ran job "huge": out of memory: container worker was OOMKilled: the node ran out of memory`},
			eventsOf(t, c, pool, v1alpha1.EventOutOfMemory))
	})
}
