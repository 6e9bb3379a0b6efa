//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/runtime/producer"
)

// New members join before the gossip has noticed that the old ones are lost.
func TestLostMembersAreReplaced(t *testing.T) {
	needOperator(t)
	for name, after := range map[string]func(*world, *corev1.Pod){
		"addresses refuse": func(*world, *corev1.Pod) {},
		"addresses are silent": func(w *world, pod *corev1.Pod) {
			w.must(env.api.Delete(w.ctx, pod, client.GracePeriodSeconds(0)), "delete pod "+pod.Name)
		},
	} {
		t.Run(name, func(t *testing.T) {
			const members = 3
			w := newWorld(t, "lost-members")
			in := w.start(w.producer("jobs"), w.pool("members", "jobs", members, asMembers))
			lost := in.now().Workers

			var killed time.Time
			for _, pod := range w.workers("members") {
				killed = w.kill(&pod, "SIGKILL")
				after(w, &pod)
			}
			in.submit("next", work{})
			next := w.awaitRun("next", 1)
			t.Logf("a member runs a job %.1f s after the last kill", time.Unix(0, next.Time).Sub(killed).Seconds())
			w.eventually("new members only", func() error {
				for _, now := range in.awaitWorkers(members).Workers {
					if slices.ContainsFunc(lost, func(old producer.WorkerStatus) bool { return old.Identity == now.Identity }) {
						return fmt.Errorf("%s still counts", now.Identity)
					}
				}
				return nil
			})
			t.Logf("all members work %.1f s after the last kill", time.Since(killed).Seconds())
		})
	}
}
