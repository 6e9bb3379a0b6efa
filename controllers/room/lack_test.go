package room

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestRoomIsMadeWhenOtherPodsUseUpTheNodes(t *testing.T) {
	const memory = "Insufficient memory. preemption: 0/3 nodes are available: "
	for _, message := range []string{
		"Insufficient nvidia.com/gpu.",
		memory + "3 No preemption victims found for incoming pod.",
		memory + "1 No preemption victims found for incoming pod, 2 Preemption is not helpful for scheduling.",
		memory + "1 Preemption is not helpful for scheduling, 2 No preemption victims found for incoming pod.",
		"Too many pods.",
		"node(s) didn't match pod anti-affinity rules.",
		"node(s) didn't satisfy existing pods anti-affinity rules.",
		"node(s) didn't have free ports for the requested pod ports.",
		"node(s) didn't match pod topology spread constraints.",
		"node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod.",
		"cannot allocate all claims.",
	} {
		assert.Equal(t, OnNodes, Of(message), message)
	}
	for _, message := range []string{
		memory + "3 Preemption is not helpful for scheduling.",
		"node(s) didn't match Pod's node affinity/selector.",
		"node(s) didn't match pod affinity rules.",
		"node(s) didn't match pod topology spread constraints (missing required label).",
		`persistentvolumeclaim "models" not found.`,
	} {
		assert.Equal(t, None, Of(message), message)
	}
}

func TestRoomIsMadeWhenOtherPodsUseUpAQuota(t *testing.T) {
	assert.Equal(t, InQuota, Of("exceeded quota: q, requested: cpu=1500m,pods=1, used: cpu=1,pods=1, limited: cpu=2,pods=1"))
	assert.Equal(t, None, Of("exceeded quota: q, requested: cpu=1,memory=640Gi, used: cpu=2,memory=1Gi, limited: cpu=2,memory=8Gi"))
	assert.Equal(t, None, Of("failed quota: q: must specify limits.cpu for: worker"))
}

func TestWhatAPodStillNeedsWhenAWorkerHasLeft(t *testing.T) {
	sized := func(cpu, memory, message string) *corev1.Pod {
		c := corev1.Container{Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)},
			Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(memory)},
		}}
		return &corev1.Pod{
			Spec:   corev1.PodSpec{Containers: []corev1.Container{c, c}, InitContainers: []corev1.Container{c}},
			Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: message}}},
		}
	}
	onNodes := func(message string, hosts ...string) *Claim {
		var siblings []*corev1.Pod
		for _, host := range hosts {
			siblings = append(siblings, &corev1.Pod{Spec: corev1.PodSpec{NodeName: host}})
		}
		_, claim := NewMakers(nil, nil).ForPod(sized("500m", "256Mi", message), siblings)
		return claim
	}
	const quota, apart = "exceeded quota: q, requested: ", "0/2 nodes are available: 2 node(s) didn't match pod anti-affinity rules."
	for name, test := range map[string]struct {
		claim *Claim
		left  amounts // nil if no worker is to leave
	}{
		"pods": {ForRefusal(quota + "count/pods=1, used: count/pods=5, limited: count/pods=5"), amounts{}},
		"amounts": {ForRefusal(quota + "limits.memory=512Mi,requests.cpu=1, used: limits.memory=768Mi,requests.cpu=3100m, limited: limits.memory=1Gi,requests.cpu=4"),
			amounts{"limits.memory": 1000 * 128 << 20}},
		"too small a quota": {ForRefusal(quota + "cpu=2, used: cpu=1, limited: cpu=1"), nil},
		"a full node":       {onNodes("0/2 nodes are available: 1 Too many pods, 2 Insufficient cpu. preemption: none", "a"), amounts{"cpu": 800}},
		"its other pod":     {onNodes(apart, "a"), nil},
		"no other pod":      {onNodes(apart), amounts{}},
	} {
		var left amounts
		if c := test.claim; c != nil && c.inQuota() {
			left = c.missing.minus(sizeOf(sized("100m", "64Mi", "")))
		} else if c != nil {
			left = c.needs.minus(sizeOf(sized("100m", "64Mi", "")))
		}
		assert.Equal(t, test.left, left, name)
	}
}
