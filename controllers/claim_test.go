package controllers_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/producer"
)

const queueClaim = "workpull-queue-jobs-producer-0"

// stored is a Producer with a volume, and the claim and the pod that its StatefulSet's controller makes.
type stored struct {
	*v1alpha1.Producer
	r     *producer.Reconciler
	now   *clocktesting.FakePassiveClock
	claim *corev1.PersistentVolumeClaim
	pod   *corev1.Pod
}

// newStored makes them. The functions change the Producer's template of the claim, and the claim. They may be nil.
func newStored(t *testing.T, asks func(*v1alpha1.ClaimSpec), has func(*corev1.PersistentVolumeClaimSpec)) *stored {
	t.Helper()
	ns := namespace(t)
	s := &stored{Producer: onVolume(newProducer(ns, "jobs"), "2Gi"), now: stopped()}
	if asks != nil {
		asks(&s.Spec.Queue.Embedded.VolumeClaimTemplate.Spec)
	}
	create(t, s.Producer)
	s.r = producerReconciler(api, s.now)
	s.ready(t)
	var set appsv1.StatefulSet
	read(t, ns, "jobs-producer", &set)
	s.claim = &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: queueClaim}, Spec: set.Spec.VolumeClaimTemplates[0].Spec}
	if has != nil {
		has(&s.claim.Spec)
	}
	s.pod = &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-producer-0", Labels: set.Spec.Template.Labels},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "producer", Image: "x"}}, Volumes: []corev1.Volume{{
			Name: "queue", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: queueClaim}},
		}}},
	}
	create(t, s.claim, s.pod)
	return s
}

// ready reconciles once, and returns the condition that kubectl get shows.
func (s *stored) ready(t *testing.T) *metav1.Condition {
	t.Helper()
	_, err := s.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(s.Producer)})
	require.NoError(t, err)
	read(t, s.Namespace, s.Name, s.Producer)
	return meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
}

// after reconciles when the pod has an age.
func (s *stored) after(t *testing.T, age time.Duration) *metav1.Condition {
	t.Helper()
	read(t, s.Namespace, s.pod.Name, s.pod)
	since := s.pod.CreationTimestamp.Time
	for _, c := range s.pod.Status.Conditions {
		since = c.LastTransitionTime.Time
	}
	s.now.SetTime(since.Add(age))
	return s.ready(t)
}

// notScheduled writes what the scheduler says. With WaitForFirstConsumer, it says nothing while it waits for the volume.
func (s *stored) notScheduled(t *testing.T, reason, message string) {
	t.Helper()
	report(t, s.pod, func(status *corev1.PodStatus) {
		status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse,
			Reason: reason, Message: message, LastTransitionTime: s.pod.CreationTimestamp}}
	})
}

// complainOf records an Event as the controllers of volumes do.
func complainOf(t *testing.T, kind string, object client.Object, reason, message string) {
	t.Helper()
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: object.GetNamespace(), GenerateName: "e-"},
		InvolvedObject: corev1.ObjectReference{Kind: kind, Namespace: object.GetNamespace(), Name: object.GetName(), UID: object.GetUID()},
		Type:           corev1.EventTypeWarning, Reason: reason, Message: message, LastTimestamp: metav1.Now(),
	}
	if reason == "FailedBinding" {
		event.Type = corev1.EventTypeNormal
	}
	create(t, event)
}

const (
	provisioning  = `failed to provision volume with StorageClass "standard": `
	onlyOnce      = provisioning + "Only support ReadWriteOnce access mode"
	unboundClaims = "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims."
	noClass       = "no persistent volumes available for this claim and no storage class is set"
	useOnce       = "delete the Producer and the claim, and create the Producer with accessModes: [ReadWriteOnce]"
	refusedMode   = "access mode ReadWriteOncePod of PersistentVolumeClaim " + queueClaim + " is not supported; " + useOnce
	maybeMode     = "if the storage lacks the access mode ReadWriteOncePod, " + useOnce
)

func TestClaimWithoutAVolumeHasCauseAndRemedy(t *testing.T) {
	t.Parallel()
	const csi = provisioning + "rpc error: code = InvalidArgument desc = "
	tests := map[string]struct {
		scheduler, says string // reason and message of PodScheduled
		reason, event   string // of the claim's Event
		want            string // empty where the access mode is not the cause
	}{
		"local-path, first consumer": {"", "", "ProvisioningFailed", onlyOnce, refusedMode},
		"local-path, scheduler gave up": {"SchedulerError", `running PreBind plugin "VolumeBinding": binding volumes: provisioning failed for PVC "` + queueClaim + `"`,
			"ProvisioningFailed", onlyOnce, refusedMode},
		"CSI, capabilities": {"Unschedulable", unboundClaims, "ProvisioningFailed", csi + "Volume capabilities not supported. Only SINGLE_NODE_WRITER supported.", refusedMode},
		"CSI, index":        {"", "", "ProvisioningFailed", csi + "capability at index 0 is not supported", refusedMode},
		"in-tree":           {"Unschedulable", unboundClaims, "ProvisioningFailed", provisioning + "invalid AccessModes [ReadWriteOncePod]: only AccessModes [ReadWriteOnce] are supported", refusedMode},
		"named volume":      {"Unschedulable", unboundClaims, "VolumeMismatch", `Cannot bind to requested volume "disk": incompatible accessMode`, refusedMode},
		"static, no class":  {"Unschedulable", unboundClaims, "FailedBinding", noClass, maybeMode},
		"static, manual":    {"Unschedulable", unboundClaims, "ProvisioningFailed", `storageclass.storage.k8s.io "manual" not found`, maybeMode},
		"static, local":     {"Unschedulable", "0/3 nodes are available: 3 node(s) didn't find available persistent volumes to bind.", "", "", maybeMode},
		"silent":            {"Unschedulable", unboundClaims, "", "", maybeMode},
		"silent, waiting":   {"", "", "", "", maybeMode},
		"quota":             {"", "", "ProvisioningFailed", provisioning + "disk quota exceeded", ""},
		"no room":           {"Unschedulable", "0/3 nodes are available: 3 Insufficient cpu.", "", "", ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := newStored(t, nil, func(c *corev1.PersistentVolumeClaimSpec) {
				if c.StorageClassName = new("standard"); tt.event == noClass {
					c.StorageClassName = new("")
				}
			})
			if tt.scheduler != "" {
				s.notScheduled(t, tt.scheduler, tt.says)
			}
			if tt.event != "" {
				complainOf(t, "PersistentVolumeClaim", s.claim, tt.reason, tt.event)
			}
			require.NotContains(t, s.after(t, time.Second).Message, useOnce, "each new claim waits for a moment")
			ready := s.after(t, 2*time.Minute)
			require.Contains(t, ready.Message, tt.event[max(len(tt.event)-20, 0):])
			if tt.want == "" {
				require.NotContains(t, ready.Message, "accessModes")
				return
			}
			require.Contains(t, ready.Message, tt.want)
			require.Equal(t, v1alpha1.ReasonUnschedulable, ready.Reason)
			require.Equal(t, tt.event != "", meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionDegraded))
		})
	}
}

func TestClusterWithoutADefaultStorageClassIsNamed(t *testing.T) {
	t.Parallel()
	for _, event := range []string{noClass, "other words", ""} {
		s := newStored(t, nil, nil)
		s.notScheduled(t, "Unschedulable", unboundClaims)
		if event != "" {
			complainOf(t, "PersistentVolumeClaim", s.claim, "FailedBinding", event)
		}
		message := s.after(t, 2*time.Minute).Message
		require.Contains(t, message, "the cluster has no default storage class; annotate one with storageclass.kubernetes.io/is-default-class=true")
		require.NotContains(t, message, "delete")
	}
}

// The user has set the access mode and created the Producer again, but has left the claim.
func TestEarlierClaimWithoutAVolumeIsToBeDeleted(t *testing.T) {
	t.Parallel()
	s := newStored(t,
		func(c *v1alpha1.ClaimSpec) { c.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce} },
		func(c *corev1.PersistentVolumeClaimSpec) { c.AccessModes[0] = corev1.ReadWriteOncePod })
	complainOf(t, "PersistentVolumeClaim", s.claim, "ProvisioningFailed", onlyOnce)
	message := s.after(t, time.Minute).Message
	require.Contains(t, message, "has accessModes [ReadWriteOncePod] instead of [ReadWriteOnce]")
	require.Contains(t, message, "kubectl delete pvc/"+queueClaim+" pod/jobs-producer-0")
	require.NotContains(t, message, useOnce)
}

const queueVolume = "pvc-0d5c1f3e-7a41-4c0e-9b55-2f6f8a1d9c20"

// bind gives the claim a volume and the pod a node.
func (s *stored) bind(t *testing.T) {
	t.Helper()
	change(t, s.claim, func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = queueVolume })
	s.claim.Status.Phase = corev1.ClaimBound
	require.NoError(t, api.Status().Update(t.Context(), s.claim))
	schedule(t, s.pod)
}

// Some drivers provision the volume and refuse to attach it.
func TestAccessModeThatIsRefusedOnTheNodeHasCauseAndRemedy(t *testing.T) {
	t.Parallel()
	const refused = `" : rpc error: code = InvalidArgument desc = capability is not supported`
	for complaint, want := range map[string]bool{
		`AttachVolume.Attach failed for volume "` + queueVolume + refused: true,
		`AttachVolume.Attach failed for volume "another` + refused:        false,
		// This one passes when the earlier pod has released the volume.
		`MountVolume.SetUp failed for volume "` + queueVolume + `" : volume uses the ReadWriteOncePod access mode and is already in use by another pod`: false,
	} {
		s := newStored(t, nil, nil)
		s.bind(t)
		complainOf(t, "Pod", s.pod, "FailedAttachVolume", complaint)
		ready := s.after(t, time.Minute)
		require.Equal(t, v1alpha1.ReasonPodStartFailed, ready.Reason)
		if want {
			require.Contains(t, ready.Message, refusedMode)
			require.Contains(t, ready.Message, "lost")
		} else {
			require.NotContains(t, ready.Message, useOnce)
		}
	}
}

func TestComplaintOfAClaimEndsWhenThePodHasANode(t *testing.T) {
	t.Parallel()
	s := newStored(t, nil, nil)
	complainOf(t, "PersistentVolumeClaim", s.claim, "ProvisioningFailed", provisioning+"disk quota exceeded")
	require.Contains(t, s.after(t, time.Hour).Message, "quota")
	s.bind(t)
	require.NotContains(t, s.after(t, time.Hour+time.Minute).Message, "quota")
}

func TestRetainedClaimThatDiffersFromTheTemplateIsReported(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		asks func(*v1alpha1.ClaimSpec)
		has  func(*corev1.PersistentVolumeClaimSpec)
		want string
	}{
		"the same":      {},
		"default class": {has: func(c *corev1.PersistentVolumeClaimSpec) { c.StorageClassName = ptr.To("standard") }},
		"larger":        {has: func(c *corev1.PersistentVolumeClaimSpec) { c.Resources.Requests["storage"] = resource.MustParse("3Gi") }},
		"smaller": {nil, func(c *corev1.PersistentVolumeClaimSpec) { c.Resources.Requests["storage"] = resource.MustParse("1Gi") },
			"storage 1Gi instead of 2Gi"},
		"mode": {nil, func(c *corev1.PersistentVolumeClaimSpec) { c.AccessModes[0] = corev1.ReadWriteOnce },
			"accessModes [ReadWriteOnce] instead of [ReadWriteOncePod]"},
		"class": {func(c *v1alpha1.ClaimSpec) { c.StorageClassName = ptr.To("fast") }, func(c *corev1.PersistentVolumeClaimSpec) { c.StorageClassName = ptr.To("slow") },
			`storageClassName "slow" instead of "fast"`},
		"snapshot": {
			func(c *v1alpha1.ClaimSpec) {
				c.DataSource = &v1alpha1.ClaimSource{APIGroup: "snapshot.storage.k8s.io", Kind: "VolumeSnapshot", Name: "monday"}
			},
			func(c *corev1.PersistentVolumeClaimSpec) { c.DataSource, c.DataSourceRef = nil, nil },
			`dataSource "" instead of "monday"`},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := newStored(t, tt.asks, tt.has)
			s.ready(t)
			s.bind(t)
			report(t, s.pod, runs(true))
			s.ready(t)
			s.ready(t)
			available := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionAvailable)
			require.Equal(t, metav1.ConditionTrue, available.Status)
			require.False(t, meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionDegraded), "the queue works")
			events := recorded(s.r.Recorder)
			if tt.want == "" {
				require.Equal(t, "the producer is accepting jobs", available.Message)
				require.NotContains(t, events, "ClaimDiffers")
				return
			}
			require.Contains(t, available.Message, tt.want)
			require.Equal(t, 1, strings.Count(events, "Warning ClaimDiffers"), events)
		})
	}
}
