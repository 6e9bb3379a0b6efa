package producer

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/podstate"
)

// countedJobs returns status.jobs. A new operator keeps the stored counts until the producer answers or turns out to be silent.
func countedJobs(s *state) *v1alpha1.JobCounts {
	switch {
	case s.jobs.Silent || s.activePod() == "":
		return nil
	case s.jobs.Counts == nil:
		return s.producer.Status.Jobs
	}
	return s.jobs.Counts
}

// volatileQueue says where a queue is that does not outlive its pod. It returns "" for other queues.
func volatileQueue(p *v1alpha1.Producer) string {
	switch q := p.Spec.Queue; {
	case q.Memory != nil:
		return "in memory"
	case q.Embedded != nil && q.Embedded.Ephemeral:
		return "on an ephemeral volume"
	}
	return ""
}

// queuePod is the pod that has the jobs of a volatile queue.
type queuePod struct {
	name     string
	uid      types.UID // empty if the pod is known only from the status
	restarts int32
	jobs     *v1alpha1.JobCounts // the last known
	ended    uint64              // the session of the last process whose end was noticed
}

// end says how the pod has lost its jobs, or returns "".
func (k queuePod) end(s *state) string {
	i := slices.IndexFunc(s.pods, func(p corev1.Pod) bool { return p.Name == k.name && (k.uid == "" || p.UID == k.uid) })
	if i < 0 {
		return "was deleted"
	}
	pod := &s.pods[i]
	c := podstate.Container(pod, v1alpha1.ProducerContainer)
	switch {
	case podstate.Disrupted(pod) && (pod.DeletionTimestamp != nil || podstate.Ended(pod)):
		return "was evicted"
	case pod.DeletionTimestamp != nil:
		return "was deleted"
	case podstate.Ended(pod):
		return "has terminated"
	case s.producer.Spec.Queue.Memory != nil && c != nil && k.uid != "" && (c.RestartCount > k.restarts || c.State.Running == nil):
		return "has restarted"
	}
	return ""
}

// warnOfLostJobs records an event when the pod of a volatile queue ends, unless it is known to have had no jobs.
func (r *Reconciler) warnOfLostJobs(s *state) {
	place, key := volatileQueue(s.producer), client.ObjectKeyFromObject(s.producer)
	if place == "" || len(s.invalid) > 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	k, known := r.queuePods[key]
	if !known { // the drain that evicts the producer may have evicted the operator too
		k = queuePod{name: s.producer.Status.ActivePod, jobs: s.producer.Status.Jobs}
	}
	if s.jobs.Counts != nil {
		k.jobs = s.jobs.Counts
	}
	if s.jobs.Silent && k.jobs != nil && *k.jobs == (v1alpha1.JobCounts{}) {
		k.jobs = nil // jobs may have come since
	}
	if how := k.end(s); k.name != "" && how != "" {
		ended := s.jobs.Session
		if before := s.jobs.Before; before != nil && before.Session != k.ended {
			k.jobs, ended = before.Counts, before.Session
		}
		note := fmt.Sprintf("pod %s %s; the queue is %s, so its unfinished jobs are lost", k.name, how, place)
		if j := k.jobs; j != nil {
			note += fmt.Sprintf(" (%d at the last count)", j.Waiting+j.Buffered+j.Running+j.Delayed+j.Scheduled+j.Dead)
		}
		if k.jobs == nil || *k.jobs != (v1alpha1.JobCounts{}) {
			apply.Record(r.Recorder, s.producer, corev1.EventTypeWarning, v1alpha1.EventJobsLost, "Reconcile", "%s", note)
		}
		k = queuePod{ended: ended}
	}
	if i := slices.IndexFunc(s.pods, func(p corev1.Pod) bool { return p.Name == s.activePod() }); i >= 0 {
		k.name, k.uid = s.pods[i].Name, s.pods[i].UID
		if c := podstate.Container(&s.pods[i], v1alpha1.ProducerContainer); c != nil {
			k.restarts = c.RestartCount
		}
	}
	if r.queuePods == nil {
		r.queuePods = map[client.ObjectKey]queuePod{}
	}
	r.queuePods[key] = k
}
