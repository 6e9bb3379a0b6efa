//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// The node with the leading operator and an active producer crashes. A job is accepted, and pools leave zero.
func TestDefaultInstallationOutlastsTheOperatorsNode(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "operator-node")
	w.database()
	in, other := w.start(w.producer("jobs", inPostgres(2))), w.start(w.producer("other", onSafeNode))
	active := w.activeOffSafeNode()
	node := active.Spec.NodeName
	// The scheduler still uses a crashed node until Kubernetes gives it up. The second pool has that bad luck.
	w.create(w.pool("workers", "jobs", 0, autoscaled(1, 30), onNodes(safeNode)), w.pool("unlucky", "other", 0, autoscaled(1, 30), preferring(node)))
	w.awaitPool("workers")
	w.awaitPool("unlucky")
	standby := w.leadFrom(node)

	crashed := time.Now()
	defer w.crash(node)()
	other.submit("unlucky", work{})
	w.eventually("the Service leads to the standby", func() error {
		if w.producerPod("jobs").UID == active.UID {
			return fmt.Errorf("pod %s has the label", active.Name)
		}
		_, err := in.briefStatus()
		return err
	})
	in.submit("first", work{})
	t.Logf("a job is accepted after %.1f s", time.Since(crashed).Seconds())
	for _, id := range []string{"first", "unlucky"} {
		t.Logf("job %s runs after %.1f s", id, time.Unix(0, w.awaitRun(id, 1).Time).Sub(crashed).Seconds())
	}
	w.wantLeader(standby)
}

func preferring(node string) func(*v1alpha1.WorkerPool) {
	return func(p *v1alpha1.WorkerPool) {
		term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: hostname, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}}}
		p.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{Weight: 100, Preference: term}},
		}}
	}
}

func TestDefaultInstallationRunsAndDrainsOnOneNode(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "one-node")
	w.installDefaultsOn("node2")
	w.cordon("node2")
	w.kubectl("drain", "node2", "--pod-selector="+v1alpha1.LabelComponent+"="+v1alpha1.ComponentOperator, patience)
	w.eventually("both replacements wait for the node", func() error {
		pods, err := operatorPods(w.ctx)
		if err == nil && (len(pods) != 2 || pods[0].Spec.NodeName+pods[1].Spec.NodeName != "") {
			err = fmt.Errorf("there are %d pods, or one has a node", len(pods))
		}
		return err
	})
}

// activeOffSafeNode returns the active pod of Producer jobs. If that is on the safe node, its standby takes over first.
func (w *world) activeOffSafeNode() *corev1.Pod {
	w.Helper()
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
	active := w.producerPod("jobs")
	if active.Spec.NodeName == safeNode {
		w.must(env.api.Delete(w.ctx, active), "delete pod "+active.Name)
		w.awaitTakeOver("jobs", active.Name, time.Now())
		w.kubectl("rollout", "status", "deployment/jobs-producer", patience)
		w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
		active = w.producerPod("jobs")
	}
	require.NotEqual(w, safeNode, active.Spec.NodeName, "both producer pods were on one node")
	return active
}

// installDefaultsOn gives the operator the chart's defaults until the test ends, as in a cluster that has only these nodes.
func (w *world) installDefaultsOn(nodes ...string) {
	w.Helper()
	const term = "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0]."
	w.Cleanup(func() {
		installChart(context.WithoutCancel(w.ctx), w)
		w.awaitOperators(1)
	})
	installChartWith(w.ctx, w, env.root, env.tag, []string{term + "key=" + hostname, term + "operator=In", term + "values={" + strings.Join(nodes, ",") + "}"})
	w.awaitOperators(2)
}

// leadFrom installs the chart's defaults, and makes the operator on a node the leader. It returns the other one.
func (w *world) leadFrom(node string) (standby *corev1.Pod) {
	w.Helper()
	w.installDefaultsOn(safeNode, node)
	w.eventually("the leading operator on "+node, func() error {
		pods := w.awaitOperators(2)
		require.NotEqual(w, pods[0].Spec.NodeName, pods[1].Spec.NodeName, "both operators are on one node")
		if standby = &pods[1]; pods[0].Spec.NodeName == node {
			return nil
		}
		w.must(env.api.Delete(w.ctx, &pods[0]), "delete the leading operator")
		return fmt.Errorf("it was on %s", pods[0].Spec.NodeName)
	})
	return standby
}

// awaitOperators waits until the operator has n pods, all are ready and one leads. The leader is the first.
func (w *world) awaitOperators(n int) (pods []corev1.Pod) {
	w.Helper()
	w.eventually(fmt.Sprintf("%d ready operators with a leader", n), func() error {
		leader, err := w.leadingOperator()
		if err != nil {
			return err
		}
		if pods, err = operatorPods(w.ctx); err != nil {
			return err
		}
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Name == leader })
		if i < 0 || len(pods) != n || slices.ContainsFunc(pods, func(p corev1.Pod) bool { return !isReady(&p) || !stays(&p) }) {
			return fmt.Errorf("there are %d pods, and the leader is %q", len(pods), leader)
		}
		pods[0], pods[i] = pods[i], pods[0]
		return nil
	})
	return pods
}

// leadingOperator returns the name of the pod that holds the operator's Lease.
func (w *world) leadingOperator() (string, error) {
	lease := &coordinationv1.Lease{}
	err := env.api.Get(w.ctx, client.ObjectKey{Namespace: operatorNamespace, Name: "operator.workpull.dev"}, lease)
	name, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
	return name, err
}

func (w *world) wantLeader(pod *corev1.Pod) {
	w.Helper()
	leader, err := w.leadingOperator()
	w.must(err, "read the operator's Lease")
	require.Equal(w, pod.Name, leader, "the leading operator")
}
