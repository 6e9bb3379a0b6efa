package producer

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

// standbyGrace is how long a standby may be unable to take over before that is a fault. NetworkPolicies can take 15 s to
// admit a new pod.
const standbyGrace = 20 * time.Second

// unfitStandby: the producer accepts jobs, and another pod says that it could not take over. A rollout stops at such a pod.
func unfitStandby(s *state, pod *corev1.Pod) trouble {
	if s.activePod() == "" || !strings.HasPrefix(s.unready.Of(pod), podenv.CannotTakeOver) {
		return trouble{}
	}
	if c := podstate.Condition(pod, corev1.PodReady); c != nil && s.now.Sub(c.LastTransitionTime.Time) < standbyGrace {
		return trouble{}
	}
	return trouble{reason: v1alpha1.ReasonStandbyNotReady, message: whyUnready(*s), acts: true}
}

// nodeRemark says so if the active pod and all its standbys are on one node, and is "" otherwise.
func nodeRemark(s *state) string {
	if !children.Standbys(s.producer) || s.workload == nil || !s.workload.rolledOut {
		return ""
	}
	var nodes []string
	for i := range s.pods {
		if s.pods[i].DeletionTimestamp == nil {
			nodes = append(nodes, s.pods[i].Spec.NodeName)
		}
	}
	if len(nodes) < 2 || nodes[0] == "" || len(slices.Compact(nodes)) > 1 {
		return ""
	}
	return "; all its pods are on node " + nodes[0] + ", so no standby would outlast that node"
}
