//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// buildReleased loads the images of the newest release into the cluster, and returns its sources and their tag.
func buildReleased(t *testing.T) (root, tag string) {
	t.Helper()
	root, tag = t.TempDir(), os.Getenv("RELEASED")
	require.NotEmpty(t, tag, "RELEASED is not set: run the tests with `make e2e`")
	archive := filepath.Join(root, "sources.tar")
	succeed(t.Context(), t, "git", "-C", env.root, "archive", "-o", archive, tag)
	succeed(t.Context(), t, "tar", "-xf", archive, "-C", root)
	succeed(t.Context(), t, "make", "-C", root, "images", "IMAGE_PREFIX="+env.prefix, "IMAGE_TAG="+tag,
		"IMAGES=operator:./cmd/operator workpull:./cmd/workpull relay:./relay/cmd/workpull-relay e2e-worker:./test/e2e/worker")
	for _, name := range []string{"operator", "workpull", "relay", "e2e-worker"} {
		succeed(t.Context(), t, env.cluster, "load-image", filepath.Join(root, "build", "images", name+".tar"))
	}
	return root, tag
}

func TestUpgradeFromTheNewestReleaseReplacesNoPod(t *testing.T) {
	root, tag := buildReleased(t)
	removeChart(t.Context(), t)
	t.Cleanup(func() { removeChart(context.WithoutCancel(t.Context()), t) })
	installChartOf(t.Context(), t, root, tag)
	w := newWorld(t, "upgrade")
	released := func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.Containers[0].Image = env.prefix + "/e2e-worker:" + tag
	}
	other := w.start(w.producer("memory", plain))
	other.submit("kept", work{})
	in := w.start(w.producer("jobs", onVolume(w.volume()), plain), w.pool("workers", "jobs", 1, released), w.pool("members", "jobs", 1, released, asMembers))
	in.submit("long", work{Hold: "long"})
	w.awaitRun("long", 1)
	secured := w.start(w.producer("secured", mutualTLS, func(p *v1alpha1.Producer) { p.Spec.Delivery.Results = &v1alpha1.Results{} }),
		w.pool("handlers", "secured", 1, python(plainServer)))
	locked := newWorld(t, "upgrade-locked")
	locked.create(locked.producer("jobs", onVolume(locked.volume()), locked.locked()), locked.pool("workers", "jobs", 1, released))
	locked.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "")
	lockedProducer := locked.producerPod("jobs")
	fed := newWorld(t, "upgrade-fed")
	fed.outbox()
	fed.create(fed.producer("jobs", onVolume(fed.volume()), withSource("orders", "")), fed.pool("workers", "jobs", 1, released))
	fed.insert("before")
	fed.awaitRun("before", 1)
	pods := func(w *world, selector string) string {
		return w.kubectl("get", "pods", "-l", selector, "-o", "custom-columns=:.metadata.uid,:.metadata.deletionTimestamp,:..restartCount")
	}
	all, workers, withRelay := pods(w, v1alpha1.LabelProducer), pods(w, v1alpha1.LabelPool), pods(fed, v1alpha1.LabelProducer)

	installChart(t.Context(), t)
	w.eventually("the released operator has ended", func() error {
		var list corev1.PodList
		err := env.api.List(t.Context(), &list, client.InNamespace(operatorNamespace), operatorLabels)
		if err == nil && slices.ContainsFunc(list.Items, func(p corev1.Pod) bool { return p.Spec.Containers[0].Image != env.image("operator") }) {
			err = errors.New("its pod still exists")
		}
		return err
	})
	// The new operator reconciles the existing objects when it starts, so long before new ones are ready.
	later := newWorld(t, "upgraded")
	later.start(later.producer("jobs"), later.pool("workers", "jobs", 1))
	secured.submit("greeted", greeting{Name: "Ada"})
	secured.awaitDone("greeted")
	ids := append(in.submitMany("after", 20, work{Sleep: "100ms"}), "long")
	w.release("long")
	in.awaitDone(ids...)
	w.awaitPool("workers")
	w.awaitPool("members")
	other.awaitWaiting(1)
	require.Equal(t, all, pods(w, v1alpha1.LabelProducer))
	fed.insert("after")
	fed.awaitRun("after", 1)
	fed.awaitSource("orders", v1alpha1.SourceWorking, "")
	require.Equal(t, withRelay, pods(fed, v1alpha1.LabelProducer))

	// A released producer stays when it gets a source, whether it is open or closed.
	producer := w.producerPod("jobs")
	for site, pod := range map[*world]*corev1.Pod{w: producer, locked: lockedProducer} {
		site.outbox()
		update(site, "jobs", &v1alpha1.Producer{}, withSource("orders", ""))
		site.insert("row")
		site.awaitRun("row", 1)
		site.awaitSource("orders", v1alpha1.SourceWorking, "")
		site.wantSameProcess(pod)
	}

	// The producer gets the new image with its first change, and the released workers go on. The relay gets a token.
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{} })
	w.eventually("the intake refuses a stranger", func() error {
		if answer := in.call("GET", "/v1/status", nil); answer.code != 401 {
			return errors.New(answer.body)
		}
		return nil
	})
	require.NotEqual(t, producer.UID, w.producerPod("jobs").UID)
	_, err := w.plugin().try(`{"id":"closed","json":{}}`, "submit", "jobs", "-f", "-", "--wait")
	w.must(err, "submit with the plug-in")
	w.insert("closed-row")
	w.awaitRun("closed-row", 1)
	w.ranOnce(append(ids, "row", "closed")...)
	require.Equal(t, workers, pods(w, v1alpha1.LabelPool))
}
