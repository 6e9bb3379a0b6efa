package workerpool

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/internal/podenv"
)

// mayBeHung returns the unready pods that hold a job, or else those that were ready before. Only one pod of a list is asked
// why it is not ready, and among all pods a slow starter would hide a hung or broken one.
func (s *state) mayBeHung() (pods []*corev1.Pod) {
	asked := podsThat(s.workers, func(w worker) bool { return w.class != ready && s.report.Pods[w.pod.UID] == elastic.Busy })
	if !slices.ContainsFunc(asked, worker.present) {
		asked = podsThat(s.workers, func(w worker) bool { return w.class == unready })
	}
	for _, w := range asked {
		pods = append(pods, w.pod)
	}
	return pods
}

// asksForKill returns the cause if a pod is not ready because it waits for the kill of its handler, and otherwise "".
// Its first job can do that to a pod before it was ever ready.
func (s *state) asksForKill(pod *corev1.Pod) string {
	for _, cause := range []string{s.hung.Of(pod), s.unready.Of(pod)} {
		if strings.HasPrefix(cause, podenv.Hung) || strings.HasPrefix(cause, podenv.Broken) {
			return cause
		}
	}
	return ""
}
