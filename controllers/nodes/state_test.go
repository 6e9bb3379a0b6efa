package nodes

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestStateOfANodeForAPod(t *testing.T) {
	const spot = "aws-node-termination-handler/spot-itn"
	tainted := func(key string, effects ...corev1.TaintEffect) (taints []corev1.Taint) {
		for _, effect := range effects {
			taints = append(taints, corev1.Taint{Key: key, Value: "1", Effect: effect})
		}
		return taints
	}
	tolerates := func(key string, effect corev1.TaintEffect) []corev1.Toleration {
		return []corev1.Toleration{{Key: key, Operator: corev1.TolerationOpExists, Effect: effect}}
	}
	for name, test := range map[string]struct {
		cordoned, deleted bool
		taints            []corev1.Taint
		tolerations       []corev1.Toleration
		want              State
	}{
		"another taint":           {taints: tainted("nvidia.com/gpu", "NoSchedule"), want: Usable},
		"cordoned":                {cordoned: true, want: Cordoned},
		"spot notice":             {cordoned: true, taints: tainted(spot, "NoSchedule"), want: Ending},
		"takes new pods":          {taints: tainted(spot, "PreferNoSchedule"), want: Usable},
		"deleted, takes new pods": {deleted: true, want: Usable},
		"deleted by Karpenter":    {deleted: true, taints: tainted("karpenter.sh/disrupted", "NoSchedule"), want: Ending},
		"one taint is tolerated":  {cordoned: true, taints: tainted(spot, "NoSchedule"), tolerations: tolerates(spot, ""), want: Cordoned},
		"all are tolerated":       {cordoned: true, taints: tainted(spot, "NoSchedule"), tolerations: tolerates("", ""), want: Usable},
		"default toleration": {taints: tainted(corev1.TaintNodeUnreachable, "NoSchedule", "NoExecute"),
			tolerations: tolerates(corev1.TaintNodeUnreachable, "NoExecute"), want: Unreachable},
	} {
		node := &corev1.Node{Spec: corev1.NodeSpec{Unschedulable: test.cordoned, Taints: test.taints}}
		if test.deleted {
			node.DeletionTimestamp = &metav1.Time{}
		}
		trimmed, err := trim(node)
		require.NoError(t, err)
		pod := &corev1.Pod{Spec: corev1.PodSpec{Tolerations: test.tolerations}}
		assert.Equal(t, test.want, stateOf(signalsOf(trimmed.(*corev1.Node)), pod), name)
	}
}

func TestTheManualListsEveryTaint(t *testing.T) {
	manual, err := os.ReadFile("../../docs/guides/nodes.md")
	require.NoError(t, err)
	for key := range states {
		assert.Contains(t, string(manual), "`"+key+"`")
	}
}
