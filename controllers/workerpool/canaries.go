package workerpool

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/canary"
)

// canaries returns the sets for the producer. The pods that are leaving with any other template have sets of
// their own, so that they neither kill a job nor count for or against spec.template.
func (s *state) canaries() (sets []canary.Set) {
	p := &s.proof
	current, others := canary.Set{Name: s.setName(p.revision), Final: !p.compares()}, map[string][]string{}
	if p.compares() && (p.failure == "" || p.retries(s)) {
		current.Against, current.Provisional = p.candidate(), p.provisional() && p.failure == ""
		current.Returned, current.Patience = p.check.returned && p.failure == "", seconds(*s.pool.Spec.StartupDeadlineSeconds)
	}
	for _, w := range s.workers {
		switch uid, revision := string(w.pod.UID), w.pod.Labels[v1alpha1.LabelRevision]; {
		case revision == p.revision:
			current.Canaries = append(current.Canaries, uid)
		case revision == p.candidate():
			current.LastGood = append(current.LastGood, uid)
		case p.lastGood != "":
			others[revision] = append(others[revision], uid)
		}
	}
	if current.Against != "" || p.compares() && len(current.Canaries) > 0 || current.Final && !p.rolledOutAt.IsZero() {
		sets = append(sets, current)
	}
	for _, revision := range slices.Sorted(maps.Keys(others)) {
		sets = append(sets, canary.Set{Name: s.setName(revision), Canaries: others[revision], Successor: current.Name})
	}
	return sets
}

func (s *state) setName(revision string) string { return string(s.pool.UID) + "/" + revision }

// nameCreated adds the pods that a plan has just created to the sets. A worker may get jobs before the cache shows its pod.
func (r *Reconciler) nameCreated(s state, p plan, book *ledger) {
	if r.Producers == nil || len(p.create) == 0 || !s.proof.compares() && s.proof.rolledOutAt.IsZero() {
		return
	}
	_, revision := s.templateOfNewPods(p.lastGood)
	s.workers = slices.Clone(s.workers)
	for _, uid := range slices.Sorted(maps.Keys(book.created)) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: uid, Labels: map[string]string{v1alpha1.LabelRevision: revision}}}
		s.workers = append(s.workers, worker{pod: pod, class: unscheduled})
	}
	r.Producers.SetCanaries(client.ObjectKeyFromObject(s.pool), s.canaries())
}
