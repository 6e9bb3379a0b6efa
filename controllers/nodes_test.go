package controllers_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

// ownNode creates a node for one test.
func ownNode(t *testing.T, ns string) *corev1.Node {
	t.Helper()
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: ns}}
	create(t, node)
	return node
}

// heldOn is held with all workers on a node.
func heldOn(t *testing.T, ns string, node *corev1.Node, jobs ...int) (*v1alpha1.WorkerPool, *controltest.Producer, map[string]*corev1.Pod) {
	t.Helper()
	producer, pool := working(t, ns), newPool(ns, "pool", "jobs", int32(len(jobs)))
	create(t, newProducer(ns, "jobs"), pool)
	var names []string
	for i := range jobs {
		names = append(names, fmt.Sprint("pool-", i))
	}
	pods := waitForPods(t, ns, "pool", names...)
	for i, name := range names {
		scheduleOn(t, pods[name], node.Name)
		start(t, producer, pods, name, jobs[i])
	}
	return pool, producer, pods
}

func cordon(t *testing.T, node *corev1.Node, on bool) {
	t.Helper()
	change(t, node, func(n *corev1.Node) { n.Spec.Unschedulable = on })
}

func TestCordonMovesTheIdleWorkerFirstAndStopsNoJob(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	node := ownNode(t, ns)
	pool, producer, old := heldOn(t, ns, node, 0, 1)
	waitForActivity(t, o, pool, "1 busy, 1 idle")
	cordon(t, node, true)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	quiet(t, o)
	require.Equal(t, "pods pool-0, pool-1 are on cordoned nodes and keep accepting jobs until they can be replaced",
		waitForCondition(t, pool, "Progressing", "True Scaling"))
	waitForCondition(t, pool, "Ready", "True Ready")
	require.Empty(t, producer.Retired())

	stop()
	o, _ = operator(t, ns) // it does not take the replacement for surplus
	quiet(t, o)
	start(t, producer, pods, "pool-2", 0)
	pods = waitForPods(t, ns, "pool", "pool-0!", "pool-1", "pool-2", "pool-3")
	start(t, producer, pods, "pool-3", 0)
	retired(t, producer, old["pool-0"], old["pool-1"])
	quiet(t, o)
	require.Equal(t, int64(1), o.podDeletes.Load())
	producer.Hold(string(old["pool-1"].UID), 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1!", "pool-2", "pool-3")
}

func TestUncordonKeepsTheBusyWorker(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	node := ownNode(t, ns)
	_, producer, old := heldOn(t, ns, node, 1)
	cordon(t, node, true)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	start(t, producer, pods, "pool-1", 0)
	retired(t, producer, old["pool-0"])
	cordon(t, node, false)
	waitForPods(t, ns, "pool", "pool-0", "pool-1!")
	retired(t, producer, pods["pool-1"])
}

// kubectl drain repeats an eviction by the name of the pod.
func TestNameOfAMovedWorkerIsNotUsedAgainDuringTheCordon(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	node := ownNode(t, ns)
	pool, producer, old := heldOn(t, ns, node, 0)
	cordon(t, node, true)
	start(t, producer, waitForPods(t, ns, "pool", "pool-0", "pool-1"), "pool-1", 0)
	waitForPods(t, ns, "pool", "pool-0!", "pool-1")
	end(t, old["pool-0"])
	quiet(t, o)
	scale(t, pool, 2)
	waitForPods(t, ns, "pool", "pool-1", "pool-2")
}

func TestSpotNoticeRetiresAllWorkersAtOnce(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	node := ownNode(t, ns)
	_, producer, old := heldOn(t, ns, node, 0, 1, 1)
	change(t, node, func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: "aws-node-termination-handler/spot-itn", Effect: corev1.TaintEffectNoSchedule}}
	})
	waitForPods(t, ns, "pool", "pool-0!", "pool-1", "pool-2", "pool-3", "pool-4", "pool-5")
	require.NoError(t, api.Delete(t.Context(), node)) // its pods exist a little longer
	quiet(t, o)
	retired(t, producer, old["pool-0"], old["pool-1"], old["pool-2"])
	require.Equal(t, int64(1), o.podDeletes.Load())
}

// restrictedOperator runs an operator that lacks the permissions for some resources.
func restrictedOperator(t *testing.T, ns string, lacks ...string) *running {
	t.Helper()
	var role rbacv1.ClusterRole
	read(t, "", "workpull-operator", &role)
	role.Rules = slices.DeleteFunc(role.Rules, func(r rbacv1.PolicyRule) bool {
		return slices.ContainsFunc(r.Resources, func(resource string) bool { return slices.Contains(lacks, resource) })
	})
	for i, rule := range role.Rules {
		if slices.Contains(rule.Resources, "poddisruptionbudgets") || slices.Contains(rule.Resources, "deployments") {
			role.Rules[i].Verbs = slices.DeleteFunc(rule.Verbs, func(verb string) bool { return verb == "delete" })
		}
	}
	role.Rules = append(role.Rules, rbacv1.PolicyRule{APIGroups: []string{"apps"}, Resources: []string{"controllerrevisions", "statefulsets"}, Verbs: []string{"delete"}})
	name := metav1.ObjectMeta{Namespace: ns, Name: "operator"}
	create(t, &rbacv1.Role{ObjectMeta: name, Rules: role.Rules}, &rbacv1.RoleBinding{ // a Role grants no nodes
		ObjectMeta: name,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: ns}},
	})
	o, _ := operatorAs(t, ns, ns, controllers.CacheOptions([]string{ns}), stock)
	return o
}

func TestOperatorWorksWithoutPermissionForNodes(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	node := ownNode(t, ns)
	cordon(t, node, true)
	o := restrictedOperator(t, ns)
	pool, _, _ := heldOn(t, ns, node, 1)
	waitForActivity(t, o, pool, "1 busy, 0 idle")
	waitForPods(t, ns, "pool", "pool-0")
}

// S27, S28: the producer is told of pods that have failed or are gone, and not of those that still finish their jobs.
func TestEndOfAPodIsReported(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	pool, producer, pods := held(t, ns, 1, 1, 1)
	waitForActivity(t, o, pool, "3 busy, 0 idle")
	require.NoError(t, api.Delete(t.Context(), pods["pool-0"]))
	end(t, pods["pool-1"])
	change(t, pods["pool-2"], func(p *corev1.Pod) { p.Finalizers = []string{"example.com/keep"} })
	report(t, pods["pool-2"], func(s *corev1.PodStatus) { s.Phase = corev1.PodFailed })
	eventually(t, "only the terminating worker registered", func(c *complaints) {
		s, err := producer.Inspect(t.Context())
		require.NoError(t, err)
		assert.Len(c, s.Workers, 1)
		assert.True(c, slices.ContainsFunc(s.Workers, func(w control.Worker) bool { return w.Pod == string(pods["pool-0"].UID) }))
	})
}
