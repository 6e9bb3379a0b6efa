package workerpool

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/elastic"
)

// mayBeHung returns the pods that hold a job. Only one pod of a list is asked why it is not ready, and
// among all pods a slow starter would hide a hung one.
func (s *state) mayBeHung() (pods []*corev1.Pod) {
	for _, w := range s.workers {
		if w.class != ready && s.report.Pods[w.pod.UID] == elastic.Busy {
			pods = append(pods, w.pod)
		}
	}
	return pods
}
