package producer

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/grace"
	"github.com/workpull/operator/controllers/podstate"
)

var (
	// modeRefused matches how provisioners, CSI drivers and Kubernetes refuse an access mode. CSI calls it a capability.
	modeRefused = regexp.MustCompile(`(?i)access[ _]?mode|capabilit|ReadWriteOnce|SINGLE_NODE_|MULTI_NODE_`)
	// inUse matches the refusal of a volume that another pod or node still has.
	inUse = regexp.MustCompile(`(?i)in use|already (published|attached|mounted|used)|Multi-Attach`)
	// noVolumeMatches matches what Kubernetes says of a claim without a provisioner. A PersistentVolume that lacks the
	// claim's access mode is skipped without a word.
	noVolumeMatches = regexp.MustCompile(`no persistent volumes available|no volume plugin matched|storageclass\S* "[^"]*" not found`)
)

// mountRefused: a driver has provisioned the queue's volume, and refuses its access mode on the node.
func mountRefused(s *state, pod *corev1.Pod) trouble {
	if !s.waitsForClaim(pod) || pod.Spec.NodeName == "" || hasPlainMode(s.claim) {
		return trouble{}
	}
	// The remedy deletes the jobs, so the cause must be certain. Provisioned volumes have the same plain name, and the
	// kubelet names the access mode also while an earlier pod still has the volume.
	complaint := s.setup.Text
	ofQueue := len(podstate.Claims(pod)) == 1 && strings.Contains(complaint, podstate.Plain(`"`+s.claim.Spec.VolumeName+`"`))
	if !ofQueue || !modeRefused.MatchString(complaint) || inUse.MatchString(complaint) {
		return trouble{}
	}
	return trouble{reason: v1alpha1.ReasonPodStartFailed, acts: true, message: unsupportedMode(s, pod) + ": " + complaint}
}

// claimUnbound: the pod has no node, and the queue's claim without a volume is or may be the cause.
func claimUnbound(s *state, pod *corev1.Pod) trouble {
	if !s.waitsForClaim(pod) || pod.Spec.NodeName != "" || s.claim.Status.Phase == corev1.ClaimBound {
		return trouble{}
	}
	cause, reported := strings.CutPrefix(s.setup.Text, "PersistentVolumeClaim "+s.claim.Name+": ")
	if !reported {
		cause = "no provisioner has reported an error"
		if c := podstate.Condition(pod, corev1.PodScheduled); c != nil {
			cause = podstate.Plain(c.Message)
		}
		waitsForVolume := !podstate.Unschedulable(pod) || strings.Contains(strings.ToLower(cause), "volume")
		if s.setup.Text != "" || !waitsForVolume || s.now.Sub(pod.CreationTimestamp.Time) < grace.ForVolume {
			return trouble{}
		}
	}
	t := trouble{reason: v1alpha1.ReasonUnschedulable, acts: reported}
	t.message = fmt.Sprintf("pod %s cannot be scheduled: PersistentVolumeClaim %s: %s", pod.Name, s.claim.Name, strings.TrimSuffix(cause, "."))
	switch {
	case reported && modeRefused.MatchString(cause) && !hasPlainMode(s.claim):
		t.message = unsupportedMode(s, pod) + ": " + cause
	case claimDifferences(s) != "":
		t.message += "; " + replaceClaim(s, pod)
	case s.claim.Spec.StorageClassName == nil && s.claim.Spec.VolumeName == "" && s.claim.Annotations[corev1.BetaStorageClassAnnotation] == "":
		// Kubernetes writes the default class into a new claim, and into a waiting one as soon as there is a default.
		t.message += "; the cluster has no default storage class; annotate one with storageclass.kubernetes.io/is-default-class=true, " +
			"or create a PersistentVolume with the access mode " + modesOf(s.claim)
	case !hasPlainMode(s.claim) && (!reported || noVolumeMatches.MatchString(cause)):
		t.message += fmt.Sprintf("; if the storage lacks the access mode %s, %s", modesOf(s.claim), changeMode(s.claim))
	}
	return t
}

// waitsForClaim reports whether the pod has no container yet, and the queue has a claim.
func (s *state) waitsForClaim(pod *corev1.Pod) bool {
	return s.claim != nil && s.setup.Pod != nil && s.setup.Pod.UID == pod.UID
}

// hasPlainMode reports whether the claim asks only for the access mode that all storage has.
func hasPlainMode(claim *corev1.PersistentVolumeClaim) bool {
	return slices.Equal(claim.Spec.AccessModes, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce})
}

func modesOf(claim *corev1.PersistentVolumeClaim) string {
	return strings.Trim(fmt.Sprint(claim.Spec.AccessModes), "[]")
}

// unsupportedMode is the message for a claim whose access mode was refused.
func unsupportedMode(s *state, pod *corev1.Pod) string {
	if claimDifferences(s) != "" {
		return replaceClaim(s, pod)
	}
	return fmt.Sprintf("access mode %s of PersistentVolumeClaim %s is not supported; %s", modesOf(s.claim), s.claim.Name, changeMode(s.claim))
}

// changeMode says how to get another access mode. Neither a claim nor a Producer can be given one.
func changeMode(claim *corev1.PersistentVolumeClaim) string {
	return "delete the Producer and the claim, and create the Producer with accessModes: [ReadWriteOnce] in volumeClaimTemplate.spec" + loss(claim)
}

// replaceClaim says how to get the claim that the template asks for.
func replaceClaim(s *state, pod *corev1.Pod) string {
	return fmt.Sprintf("PersistentVolumeClaim %s has %s; to get a new claim, run kubectl delete pvc/%[1]s pod/%[3]s%s",
		s.claim.Name, claimDifferences(s), pod.Name, loss(s.claim))
}

func loss(claim *corev1.PersistentVolumeClaim) string {
	if claim.Status.Phase == corev1.ClaimBound {
		return " (jobs on the volume are lost)"
	}
	return ""
}

// claimDifferences says how the claim differs from the StatefulSet's template, or returns "".
// A StatefulSet uses any claim that has the right name.
func claimDifferences(s *state) string {
	i := slices.IndexFunc(s.children, isWorkload)
	if s.claim == nil || i < 0 || s.children[i].Foreign {
		return ""
	}
	set, ok := s.children[i].Live.(*appsv1.StatefulSet)
	if !ok || len(set.Spec.VolumeClaimTemplates) != 1 {
		return ""
	}
	has, want := &s.claim.Spec, &set.Spec.VolumeClaimTemplates[0].Spec
	var differences []string
	if !slices.Equal(has.AccessModes, want.AccessModes) {
		differences = append(differences, fmt.Sprintf("accessModes %v instead of %v", has.AccessModes, want.AccessModes))
	}
	compare := func(field string, asked bool, has, want string) {
		if asked && has != want {
			differences = append(differences, fmt.Sprintf("%s %q instead of %q", field, has, want))
		}
	}
	compare("storageClassName", want.StorageClassName != nil, ptr.Deref(has.StorageClassName, ""), ptr.Deref(want.StorageClassName, ""))
	compare("volumeName", want.VolumeName != "", has.VolumeName, want.VolumeName)
	var none corev1.TypedLocalObjectReference
	compare("dataSource", want.DataSource != nil, ptr.Deref(has.DataSource, none).Name, ptr.Deref(want.DataSource, none).Name)
	if size, asked := has.Resources.Requests.Storage(), want.Resources.Requests.Storage(); size.Cmp(*asked) < 0 {
		differences = append(differences, fmt.Sprintf("storage %s instead of %s", size, asked))
	}
	return strings.Join(differences, ", ")
}

// claimRemark is added to the message of a producer that works on a claim that differs from its template. It is no
// degradation, and the jobs on the claim may be wanted.
func claimRemark(s *state) string {
	differences := claimDifferences(s)
	if differences == "" {
		return ""
	}
	return fmt.Sprintf("; its existing PersistentVolumeClaim %s has %s; to get a new, empty claim, let the jobs finish and run kubectl delete pvc/%[1]s pod/%[3]s-0",
		s.claim.Name, differences, children.ProducerName(s.producer.Name))
}
