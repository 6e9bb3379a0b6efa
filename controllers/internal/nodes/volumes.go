package nodes

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/component-helpers/storage/volume"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get
// +kubebuilder:rbac:groups="",resources=persistentvolumes,verbs=get

const (
	// rereadAfter is how soon a claim is read again, because it may have been bound or replaced.
	rereadAfter = 30 * time.Second
	// volumeLasts is how long a volume is remembered after the last pod that waited for it.
	volumeLasts = 5 * time.Minute
	// maxVolumes bounds the memory to a few megabytes.
	maxVolumes = 4096
)

// volumes knows where the volumes of waiting pods can be used. It reads single objects, because a cache would hold all
// claims and volumes of the cluster.
type volumes struct {
	live  client.Reader
	known *cache.LRUExpireCache // of reach, by claim
}

// claim names a PersistentVolumeClaim. That of an ephemeral volume has its pod's UID, because the next pod of that name gets a new one.
type claim struct {
	types.NamespacedName
	pod types.UID
}

// reach is where a claim's volume can be used. The zero value is everywhere.
type reach struct {
	affinity *corev1.VolumeNodeAffinity
	zones    []string // from the label that older volumes have in place of an affinity
	readAt   time.Time
}

func newVolumes(live client.Reader) volumes {
	return volumes{live: live, known: cache.NewLRUExpireCache(maxVolumes)}
}

// claimsOf leaves out the ephemeral volumes of a pod that has a node, because these do not move with a worker.
func claimsOf(pod *corev1.Pod) (claims []claim) {
	for i := range pod.Spec.Volumes {
		switch v := &pod.Spec.Volumes[i]; {
		case v.PersistentVolumeClaim != nil:
			claims = append(claims, claim{NamespacedName: types.NamespacedName{Namespace: pod.Namespace, Name: v.PersistentVolumeClaim.ClaimName}})
		case v.Ephemeral != nil && pod.UID != "" && pod.Spec.NodeName == "":
			claims = append(claims, claim{types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name + "-" + v.Name}, pod.UID})
		}
	}
	return claims
}

// ReadVolumes finds out where the bound volumes of a pod can be used. After an error, the last answer stays.
func (v volumes) ReadVolumes(ctx context.Context, pod *corev1.Pod, now time.Time) {
	for _, c := range claimsOf(pod) {
		last := v.reachOf(c)
		if now.Sub(last.readAt) < rereadAfter {
			continue
		}
		next, err := v.read(ctx, c.NamespacedName)
		if client.IgnoreNotFound(err) != nil {
			if next = last; !apierrors.IsForbidden(err) || last.readAt.IsZero() {
				ctrl.LoggerFrom(ctx).Info("Failed to read a pod's volume; room may be made on a node that cannot use it", "reason", err.Error())
			}
		}
		next.readAt = now
		v.known.Add(c, next, volumeLasts)
	}
}

func (v volumes) read(ctx context.Context, key types.NamespacedName) (reach, error) {
	var pvc corev1.PersistentVolumeClaim
	if err := v.live.Get(ctx, key, &pvc); err != nil {
		return reach{}, fmt.Errorf("get PersistentVolumeClaim %s: %w", key.Name, err)
	}
	if pvc.Spec.VolumeName == "" {
		return reach{}, nil
	}
	var pv corev1.PersistentVolume
	if err := v.live.Get(ctx, client.ObjectKey{Name: pvc.Spec.VolumeName}, &pv); err != nil {
		return reach{}, fmt.Errorf("get PersistentVolume %s: %w", pvc.Spec.VolumeName, err)
	}
	r := reach{affinity: pv.Spec.NodeAffinity}
	if zones := zoneOf(pv.Labels); zones != "" {
		r.zones = strings.Split(zones, "__")
	}
	return r, nil
}

func zoneOf(labels map[string]string) string {
	if zone := labels[corev1.LabelTopologyZone]; zone != "" {
		return zone
	}
	return labels[corev1.LabelFailureDomainBetaZone]
}

func (v volumes) reachOf(c claim) reach {
	stored, _ := v.known.Get(c)
	r, _ := stored.(reach)
	return r
}

// usableOn reports whether a node can use those of a pod's volumes that have been read.
func (v volumes) usableOn(node *corev1.Node, pod *corev1.Pod) bool {
	for _, c := range claimsOf(pod) {
		r, zone := v.reachOf(c), zoneOf(node.Labels)
		if len(r.zones) > 0 && zone != "" && !slices.Contains(r.zones, zone) {
			return false
		}
		if volume.CheckNodeAffinity(&corev1.PersistentVolume{Spec: corev1.PersistentVolumeSpec{NodeAffinity: r.affinity}}, node.Labels) != nil {
			return false
		}
	}
	return true
}
