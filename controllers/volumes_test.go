package controllers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/workpull/operator/controllers/internal/nodes"
)

// watchNodes watches the nodes with the operator's permissions.
func watchNodes(t *testing.T) *nodes.Watch {
	t.Helper()
	asOperator := rest.CopyConfig(apiConfig)
	asOperator.Impersonate = rest.ImpersonationConfig{UserName: operatorUser}
	mgr, err := ctrl.NewManager(asOperator, ctrl.Options{Scheme: newScheme(), Metrics: metricsserver.Options{BindAddress: "0"}})
	require.NoError(t, err)
	watch, err := nodes.NewWatch(t.Context(), mgr)
	require.NoError(t, err)
	pools := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[ctrl.Request]())
	t.Cleanup(pools.ShutDown)
	require.NoError(t, watch.Start(t.Context(), pools))
	require.NoError(t, watch.WaitForSync(t.Context()))
	return watch
}

func TestNodeAdmitsAPodOnlyIfItCanUseItsVolumes(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	all := []string{ns + "-a", ns + "-b", ns + "-c"}
	for i, zone := range []string{"east", "east", "west"} {
		create(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: all[i], Labels: map[string]string{corev1.LabelHostname: all[i], corev1.LabelTopologyZone: zone}}})
	}
	watch, now := watchNodes(t), time.Now()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns}, Spec: corev1.PodSpec{Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}}}
	usable := func(claims ...string) (names []string) {
		pod.Spec.Volumes = nil
		for _, name := range claims {
			pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{VolumeSource: corev1.VolumeSource{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name}}})
		}
		watch.ReadVolumes(t.Context(), pod, now)
		for _, name := range all {
			if watch.Admits(name, pod) {
				names = append(names, name)
			}
		}
		return names
	}
	bind := func(claim, key, value string, labels map[string]string) {
		size, modes := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
		volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: ns + "-" + claim, Labels: labels}, Spec: corev1.PersistentVolumeSpec{
			Capacity: size, AccessModes: modes, PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/data"}}}}
		if key != "" {
			volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value}}}}}}}
		}
		create(t, volume, &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: claim}, Spec: corev1.PersistentVolumeClaimSpec{
			VolumeName: volume.Name, AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: size}}})
	}
	bind("zonal", corev1.LabelTopologyZone, "east", nil)
	bind("labeled", "", "", map[string]string{corev1.LabelFailureDomainBetaZone: "north__west"})
	bind("shared", "", "", nil)
	require.Equal(t, all[:2], usable("zonal", "shared"))
	require.Equal(t, all[2:], usable("labeled"))
	require.Empty(t, usable("zonal", "labeled"))

	require.Equal(t, all, usable("local"))
	bind("local", corev1.LabelHostname, all[1], nil)
	require.Equal(t, all, usable("local"), "a claim is not read at each reconcile")
	now = now.Add(time.Minute)
	require.Equal(t, all[1:2], usable("local"))
}
