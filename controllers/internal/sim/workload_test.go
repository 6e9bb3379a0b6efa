package sim

import (
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// workload creates the producer's pods. It is a StatefulSet until the first standby or rollout, and then a Deployment.
type workload struct {
	size     int  // of a pod, in workers
	pinned   bool // standbys fit no node for a reason that the operator cannot see
	replicas int32
	surges   int      // pods that the rollout has yet to start
	missing  []string // the roles of the pods to create
	refusal  string   // the first one in a row
	refusals int
	syncs    int
}

func (pr *producer) createProducer() { pr.addProducerPod(v1alpha1.RoleActive) }

func (pr *producer) addStandby() {
	pr.replicas = max(pr.replicas, 1) + 1
	pr.addProducerPod(v1alpha1.RoleStandby)
}

// rollOutProducer starts two surge pods, one after the other. Each also stands for the old pod that it replaces.
func (pr *producer) rollOutProducer() {
	pr.w.logf("the producer rolls out")
	pr.replicas, pr.surges = max(pr.replicas, 1), 2
	pr.addProducerPod(v1alpha1.RoleStandby)
}

func (pr *producer) addProducerPod(role string) {
	pr.missing = append(pr.missing, role)
	slices.Sort(pr.missing) // any pod could become the active one, so that comes first
	pr.syncWorkload()
}

// syncWorkload creates the missing pods. After a refusal it has the backoff of Kubernetes' controllers.
func (pr *producer) syncWorkload() {
	pr.syncs++
	for len(pr.missing) > 0 {
		labels := children.ProducerSelector(pr.name)
		labels[v1alpha1.LabelRole] = pr.missing[0]
		err := pr.w.createPod(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint(pr.name, "-", pr.w.version), Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: v1alpha1.ProducerContainer, Image: string(healthy), Resources: requests(pr.size)}}},
		})
		if err != nil {
			pr.refused(err)
			break
		}
		pr.missing, pr.refusal, pr.refusals = pr.missing[1:], "", 0
	}
	pr.reportWorkload()
}

func (pr *producer) refused(err error) {
	if pr.refusals++; pr.refusal == "" {
		pr.refusal = err.Error()
	}
	if pr.missing[0] == v1alpha1.RoleActive {
		pr.reportProducer(v1alpha1.ReasonPodNotReady, "the producer has no ready pod: "+pr.refusal)
	}
	last := pr.syncs
	pr.w.after(min(5*time.Millisecond<<min(pr.refusals, 20), 1000*time.Second), func() {
		if pr.syncs == last {
			pr.syncWorkload()
		}
	})
}

func (pr *producer) reportWorkload() {
	if pr.replicas == 0 {
		return
	}
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: children.ProducerName(pr.name)}}
	if d.Spec.Replicas = new(pr.replicas); pr.surges == 0 {
		d.Status.UpdatedReplicas = pr.replicas
	}
	if pr.refusal != "" {
		d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue, Message: pr.refusal}}
	}
	pr.w.write(d, true)
}

func (pr *producer) startStandby(p *pod) {
	pr.w.setReady(p, true)
	if pr.surges == 0 {
		return
	}
	pr.w.deletePod(p)
	if pr.surges--; pr.surges > 0 {
		pr.w.after(3*time.Second, func() { pr.addProducerPod(v1alpha1.RoleStandby) })
	}
	pr.reportWorkload()
}

func (pr *producer) hasStandby() bool {
	return slices.ContainsFunc(pr.pods(), func(p *pod) bool { return p.isStandby() && p.ready() })
}
