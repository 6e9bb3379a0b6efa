//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/stretchr/testify/require"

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

func TestHandlerAsksAnActorInAnotherPod(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "actors")
	in := w.start(w.producer("jobs"), w.pool("members", "jobs", 2, asMembers))
	answerTo := func(id string) (pod string) {
		in.awaitDone(id)
		w.must(in.ask("/v1/jobs/"+id+"/result", &pod), "read the result")
		return pod
	}
	in.submit("starts", work{Actor: "resident"})
	home := answerTo("starts")
	require.Equal(t, w.awaitRun("starts", 1).Pod, home)

	// Two jobs that run at once occupy both pods.
	in.submit("a", work{Actor: "resident", Hold: "both"})
	in.submit("b", work{Actor: "resident", Hold: "both"})
	require.NotEqual(t, w.awaitRun("a", 1).Pod, w.awaitRun("b", 1).Pod)
	w.release("both")
	require.Equal(t, []string{home, home}, []string{answerTo("a"), answerTo("b")})

	w.kill(new(w.workers("members")[home]), "SIGKILL")
	in.submit("restarts", work{Actor: "resident"})
	require.Contains(t, w.workers("members"), answerTo("restarts"), "the name of a crashed actor is free")
}
