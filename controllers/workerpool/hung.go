package workerpool

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/runtime/podenv"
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

// deleteHung deletes a pod whose worker waits for the kill of a hung handler, and returns the others. The pod holds
// only hung jobs, and its preStop hook is the kill. No backoff applies, because the jobs' attempts bound the deletions.
func (p *plan) deleteHung(s state, workers []worker) (rest []worker) {
	for _, w := range workers {
		if cause := s.hung.Of(w.pod); w.present() && strings.HasPrefix(cause, podenv.Hung) {
			p.delete = append(p.delete, departure{w, cause})
		} else {
			rest = append(rest, w)
		}
	}
	return rest
}
