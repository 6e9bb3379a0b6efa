//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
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

// The operator's upgrade replaces no pod. A restart then makes the objects equal to new ones.
func TestUpgradeFromTheNewestRelease(t *testing.T) {
	root, tag := buildReleased(t)
	removeChart(t.Context(), t)
	t.Cleanup(func() { removeChart(context.WithoutCancel(t.Context()), t) })
	installChartOf(t.Context(), t, root, tag)
	w := newWorld(t, "upgrade")
	released := func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.Containers[0].Image = env.prefix + "/e2e-worker:" + tag
	}
	other := w.start(w.producer("memory"))
	other.submit("kept", work{})
	in := w.start(w.producer("jobs", onVolume(w.volume())), w.pool("workers", "jobs", 1, released), w.pool("members", "jobs", 1, released, asMembers))
	in.submit("long", work{Hold: "long"})
	w.awaitRun("long", 1)
	secured := w.start(w.producer("secured", mutualTLS, func(p *v1alpha1.Producer) { p.Spec.Delivery.Results = &v1alpha1.Results{} }),
		w.pool("handlers", "secured", 1, python(plainServer)))
	locked := newWorld(t, "upgrade-locked")
	locked.create(locked.producer("jobs", onVolume(locked.volume()), locked.locked(), mutualTLS, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 7 }),
		locked.pool("workers", "jobs", 1, released, drainTimeout(45*time.Second)))
	locked.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "")
	lockedProducer := locked.producerPod("jobs")
	fed := newWorld(t, "upgrade-fed")
	fed.outbox()
	fed.create(fed.producer("jobs", onVolume(fed.volume()), withoutCallers, withSource("orders", "")), fed.pool("workers", "jobs", 1, released))
	fed.insert("before")
	fed.awaitRun("before", 1)
	pods := func(w *world, selector string) string {
		return w.kubectl("get", "pods", "-l", selector, "-o", "custom-columns=:.metadata.uid,:.metadata.deletionTimestamp,:..restartCount")
	}
	all, withRelay := pods(w, v1alpha1.LabelProducer), pods(fed, v1alpha1.LabelProducer)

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
	w.ranOnce(append(ids, "row")...)

	// The restarts meet running and waiting jobs.
	application := w.startCaller()
	ids = in.submitMany("running", 2, work{Hold: "step"})
	for _, id := range ids {
		w.awaitRun(id, 1)
	}
	ids = append(ids, in.submitMany("waiting", 20, work{})...)
	for site, names := range map[*world][]string{
		w:      {"producer/jobs", "producer/secured", "pool/workers", "pool/members", "pool/handlers"},
		locked: {"producer/jobs", "pool/workers"},
		fed:    {"producer/jobs", "pool/workers"},
	} {
		for _, name := range names {
			site.plugin().run("restart", name)
		}
	}
	application.submit("during", work{})
	w.release("step")
	fed.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "only the pods of this namespace")
	application.awaitDone(append(ids, "during")...)
	w.ranOnce(append(ids, "during")...)
	other.awaitWaiting(1)

	require.Contains(t, w.plugin().resultOf("jobs", `{"result": "kept"}`), "kept")
	w.plugin().run("rollout", "status", "secured", patience)
	w.plugin().resultOf("secured", `{"seconds": 0}`)
	for _, site := range []*world{w, locked, fed} {
		site.plugin().run("rollout", "status", "jobs", patience)
		site.plugin().run(rolloutStatus()...)
		site.insert("last-row")
		site.awaitRun("last-row", 1)
	}

	// The upgraded objects equal new ones, except for the values that their user has chosen.
	fresh := later.effective("jobs", "workers")
	require.Equal(t, fresh, w.effective("jobs", "workers"))
	require.Equal(t, fresh, w.effective("jobs", "members"))
	require.Equal(t, fresh, w.effective("secured", "handlers"))
	fresh[podenv.MaxAttempts], fresh["grace period"] = "7", "50"
	require.Equal(t, fresh, locked.effective("jobs", "workers"))
}

// effective returns the values that the pods of a Producer and a pool have for some settings.
func (w *world) effective(producer, pool string) map[string]string {
	w.Helper()
	w.plugin().run("rollout", "status", producer, patience)
	w.plugin().run("rollout", "status", "pool/"+pool, patience)
	pod, values := w.producerPod(producer), map[string]string{}
	for _, variable := range pod.Spec.Containers[0].Env {
		values[variable.Name] = variable.Value
	}
	if changed := pod.Annotations[podenv.SettingsAnnotation]; changed != "" {
		w.must(json.Unmarshal([]byte(changed), &values), "read the changed settings")
	}
	names := []string{podenv.MaxAttempts, podenv.BackoffMax, podenv.MaxPending, podenv.BreakerFailedJobs, podenv.ResultRetention, podenv.MaxResultBytes}
	maps.DeleteFunc(values, func(name, _ string) bool { return !slices.Contains(names, name) })
	require.Len(w, values, len(names))
	values["image"], values["transport"] = pod.Spec.Containers[0].Image, string(children.TransportOf(&pod.Spec))
	for _, worker := range w.workers(pool) {
		values["grace period"] = fmt.Sprint(*worker.Spec.TerminationGracePeriodSeconds)
	}
	return values
}
