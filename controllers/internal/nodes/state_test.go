package nodes

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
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

func TestWhichPodsANodeAdmits(t *testing.T) {
	node, err := trim(&corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"kind": "gpu"}},
		Spec:       corev1.NodeSpec{Taints: []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}},
	})
	require.NoError(t, err)
	const tolerant = "tolerations: [{operator: Exists}], "
	const affine = tolerant + "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [%s]}]}}}"
	for spec, want := range map[string]bool{
		"": false, tolerant: true, tolerant + "nodeSelector: {kind: cpu}": false,
		fmt.Sprintf(affine, "{key: kind, operator: In, values: [gpu]}"):    true,
		fmt.Sprintf(affine, "{key: memory, operator: Gt, values: ['40']}"): false,
		fmt.Sprintf(affine, "{key: kind, operator: NotIn, values: [gpu]}"): false,
	} {
		var pod corev1.Pod
		require.NoError(t, yaml.UnmarshalStrict([]byte("{"+spec+"}"), &pod.Spec))
		assert.Equal(t, want, admits(node.(*corev1.Node), &pod), spec)
	}
}

func TestTheManualListsEveryTaint(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/operate/scaling.md")
	require.NoError(t, err)
	for key := range states {
		assert.Contains(t, string(manual), "`"+key+"`")
	}
}
