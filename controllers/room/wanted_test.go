package room

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

// cluster has nodes that admit every pod.
type cluster map[string]*corev1.Node

func (c cluster) Node(name string) *corev1.Node { return c[name] }
func (cluster) Admits(string, *corev1.Pod) bool { return true }

func (c cluster) Allocatable() map[string]corev1.ResourceList {
	all := map[string]corev1.ResourceList{}
	for name, node := range c {
		all[name] = node.Status.Allocatable
	}
	return all
}

// threeNodes returns the nodes a and b in one zone, and c in another. Only c lists a device.
func threeNodes(t *testing.T) (c cluster) {
	t.Helper()
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
a: {metadata: {labels: {zone: east}}, status: {allocatable: {cpu: 4, pods: 9}}}
b: {metadata: {labels: {zone: east}}, status: {allocatable: {cpu: 4, pods: 9}}}
c: {metadata: {labels: {zone: west}}, status: {allocatable: {cpu: 2, pods: 9, example.com/fpga: 1}}}`), &c))
	return c
}

// podOf returns a pod of an application. It is unschedulable if it has a message.
func podOf(t *testing.T, app, spec, node, message string) *corev1.Pod {
	t.Helper()
	var pod corev1.Pod
	require.NoError(t, yaml.UnmarshalStrict([]byte("{"+spec+"}"), &pod.Spec))
	pod.Namespace, pod.Labels, pod.Spec.NodeName = "shop", map[string]string{"app": app}, node
	if message != "" {
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: message}}
	}
	return &pod
}

func requesting(resources string) string {
	return "containers: [{resources: {requests: {" + resources + "}}}], "
}

func avoiding(app, key string) string {
	return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: " + app + "}}, topologyKey: " + key + "}]}}"
}

const (
	noNode    = "0/3 nodes are available: 3 "
	noCPU     = noNode + "Insufficient cpu."
	noClaims  = noNode + "cannot allocate all claims."
	repelled  = noNode + "node(s) didn't match pod anti-affinity rules."
	withClaim = "resourceClaims: [{name: gpu}]"
)

func TestWhatOtherPodsKeepFromAPod(t *testing.T) {
	for name, test := range map[string]struct {
		requests, message string
		want              Lack
	}{
		"it fits an empty node":          {"cpu: 4", noCPU, OnNodes},
		"it is too large":                {"cpu: 5", noCPU, OfLargerNode},
		"no one node has all":            {"cpu: 3, example.com/fpga: 1", noCPU, OfLargerNode},
		"no node has the device":         {"nvidia.com/gpu: 1", noNode + "Insufficient nvidia.com/gpu.", OfLargerNode},
		"DRA may have the device":        {"nvidia.com/gpu: 1", noClaims, OnNodes},
		"full nodes hide DRA":            {"cpu: 1, nvidia.com/gpu: 1", noCPU, OnNodes},
		"DRA beside a device plug-in":    {"example.com/fpga: 2", noClaims, OnNodes},
		"huge pages are always listed":   {"hugepages-2Mi: 2Mi", noClaims, OfLargerNode},
		"another obstacle":               {"cpu: 1", noNode + "node(s) didn't match pod affinity rules.", None},
		"unknown words":                  {"cpu: 1", "pod group is not ready", Unclear},
		"unknown words, too large":       {"example.com/fpga: 2", "pod group is not ready", OfLargerNode},
		"unknown words, a missing claim": {"cpu: 1", `persistentvolumeclaim "models" not found`, None},
	} {
		lack, _ := NewMakers(threeNodes(t), nil).ForPod(podOf(t, "new", requesting(test.requests), "", test.message), nil)
		assert.Equal(t, test.want, lack, name)
	}
}

func TestWhichWarmWorkersGiveWay(t *testing.T) {
	cpu, gpu := requesting("cpu: 1"), requesting("cpu: 1, nvidia.com/gpu: 1")
	const port = "containers: [{ports: [{containerPort: 80, hostPort: 80}], resources: {requests: {cpu: 1}}}]"
	const volume = "volumes: [{name: v, persistentVolumeClaim: {claimName: models}}]"
	for name, test := range map[string]struct {
		waits, message string
		sibling        string // its node
		warm           string // on node a
		want           int
	}{
		"the same resource":                   {cpu, noCPU, "", cpu, 1},
		"the same resource from DRA":          {gpu, noClaims, "", gpu, 1},
		"a claim for a resource from DRA":     {gpu, noClaims, "", cpu + withClaim, 1},
		"a claim for a claim":                 {cpu + withClaim, noClaims, "", cpu + withClaim, 1},
		"no device for a claim":               {cpu + withClaim, noClaims, "", cpu, 0},
		"no device, and full nodes":           {gpu, noNode + "cannot allocate all claims, 1 Insufficient cpu.", "", cpu, 0},
		"its own anti-affinity":               {cpu + avoiding("new", corev1.LabelHostname), repelled, "a", cpu, 0},
		"a full node hides its anti-affinity": {cpu + avoiding("new", corev1.LabelHostname), noCPU, "a", cpu, 0},
		"its sibling is on another node":      {cpu + avoiding("new", corev1.LabelHostname), noCPU, "b", cpu, 1},
		"its sibling is in the zone":          {cpu + avoiding("new", "zone"), noCPU, "b", cpu, 0},
		"its sibling is in another zone":      {cpu + avoiding("new", "zone"), noCPU, "c", cpu, 1},
		"a full node hides its host port":     {port, noCPU, "a", cpu, 0},
		"it avoids the warm worker":           {cpu + avoiding("warm", corev1.LabelHostname), repelled, "", cpu, 1},
		"the warm worker avoids it":           {cpu, repelled, "", cpu + avoiding("new", corev1.LabelHostname), 1},
		"it avoids another program":           {cpu + avoiding("db", corev1.LabelHostname), repelled, "", cpu, 0},
		"the warm worker has its port":        {port, noNode + "node(s) didn't have free ports.", "", port, 1},
		"another program has its port":        {port, noNode + "node(s) didn't have free ports.", "", cpu, 0},
		"the warm worker has its volume":      {volume, noNode + "ReadWriteOncePod", "", volume, 1},
		"another program has its volume":      {volume, noNode + "ReadWriteOncePod", "", cpu, 0},
	} {
		m, now := NewMakers(threeNodes(t), func(types.NamespacedName) {}), time.Now()
		keeper := types.NamespacedName{Namespace: "shop", Name: "warm"}
		m.Observe(keeper, Pool{KeepsIdle: true, Workers: []Worker{{Pod: podOf(t, "warm", test.warm, "a", "")}}}, now)
		var siblings []*corev1.Pod
		if test.sibling != "" {
			siblings = append(siblings, podOf(t, "new", test.waits, test.sibling, ""))
		}
		_, claim := m.ForPod(podOf(t, "new", test.waits, "", test.message), siblings)
		m.Observe(types.NamespacedName{Namespace: "shop", Name: "new"}, Pool{Claim: claim}, now)
		got, _ := m.Wanted(keeper)
		assert.Equal(t, test.want, got, name)
	}
}

func TestWhichOldWorkersARolloutGainsFrom(t *testing.T) {
	cpu := requesting("cpu: 1")
	for name, test := range map[string]struct {
		waits, message, old, node string
		want                      bool
	}{
		"its node is large enough":      {requesting("cpu: 3"), noCPU, cpu, "a", true},
		"its node is too small":         {requesting("cpu: 3"), noCPU, cpu, "c", false},
		"it keeps the pod off the zone": {requesting("cpu: 3") + avoiding("new", "zone"), noCPU, cpu, "c", true},
		"it has a device":               {withClaim, noClaims, withClaim, "a", true},
		"it has no device":              {withClaim, noClaims, cpu, "a", false},
	} {
		old := podOf(t, "new", test.old, test.node, "")
		_, claim := NewMakers(threeNodes(t), nil).ForPod(podOf(t, "new", test.waits, "", test.message), []*corev1.Pod{old})
		assert.Equal(t, test.want, claim.GainsFrom(old), name)
	}
}
