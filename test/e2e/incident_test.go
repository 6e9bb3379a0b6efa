//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestHelmFailsForAStalledPoolAndUpgradesAPausedOne(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "incident")
	in, cli, chart := w.start(w.producer("jobs")), w.plugin(), t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(chart, "templates"), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(chart, "Chart.yaml"), []byte("{apiVersion: v2, name: app, version: 1.0.0}"), 0o600))
	upgrade := func(image string) (string, error) {
		pool := w.pool("workers", "jobs", 1)
		pool.Spec.Template.Spec.Containers[0].Image = image
		pool.Spec.Template.Spec.Containers[0].ImagePullPolicy = corev1.PullNever
		template, err := json.Marshal(pool.Spec.Template)
		require.NoError(t, err)
		manifest := "apiVersion: workpull.dev/v1alpha1\nkind: WorkerPool\nmetadata: {name: workers}\nspec:\n  suspend: false\n  producerRef: {name: jobs}\n  template: " + string(template)
		require.NoError(t, os.WriteFile(filepath.Join(chart, "templates", "pool.yaml"), []byte(manifest), 0o600))
		return run(w.ctx, env.helm, "upgrade", "--install", "app", chart, "--namespace", w.ns, "--wait", "--timeout=1h")
	}
	began := time.Now()
	out, err := upgrade(env.image("missing"))
	require.Contains(t, fmt.Sprint(out, err), "status: Failed")
	t.Logf("Helm has failed after %.0f s: %v", time.Since(began).Seconds(), err)

	require.Contains(t, cli.run("pause", "jobs"), "pool/workers paused")
	_, err = upgrade(env.image("e2e-worker"))
	require.NoError(t, err)
	in.submit("long", work{Hold: "long"})
	w.awaitRun("long", 1)
	require.Contains(t, cli.run("pause", "jobs"), "pool/workers paused")
	require.True(t, in.now().Workers[0].Retired, "the pause is in effect, and has not waited for the job")
}

func TestPodsOfADeletedNamespaceEndWithTheirJobs(t *testing.T) {
	shareOperator(t)
	outside, w := newWorld(t, "outside"), newWorld(t, "deleted")
	outside.database()
	var secret corev1.Secret
	outside.must(outside.get("database", &secret), "read the database's URL")
	install := func(pools ...*v1alpha1.WorkerPool) intake {
		w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "database", Namespace: w.ns}, Data: secret.Data})
		return w.start(w.producer("jobs", inPostgres(2)), pools...)
	}
	in := install(w.pool("workers", "jobs", 2, drainTimeout(5*time.Minute)))
	for _, id := range []string{"short", "long"} {
		in.submit(id, work{Hold: id})
		w.awaitRun(id, 1)
	}
	active, began := w.activePod("jobs").Name, time.Now()
	w.kubectl("delete", "namespace", w.ns, "--wait=false")
	w.awaitLog(active, "waiting for the jobs of draining workers")
	w.release("short")
	w.kubectl("wait", "--for=delete", "pod/"+active, patience)
	w.awaitLog(w.awaitRun("long", 1).Pod, "not waiting for another producer")
	w.release("long")
	w.hurryNamespace()
	t.Logf("the pods are gone after %.0f s", time.Since(began).Seconds())
	awaitNoNamespace(t, w.ns)
	t.Logf("the namespace is gone after %.0f s", time.Since(began).Seconds())

	w.create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.ns}})
	outside.query("database", "DELETE FROM workpull.records WHERE key = ''") // as the manual releases a queue
	in = install()
	in.awaitDone("short")
	in.awaitWaiting(1)
}

// The worker is terminating before its namespace is, so no change of its pod tells the operator.
func TestDeletedNamespaceEndsAWorkerThatWaitsForADeletedProducer(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "orphan")
	in := w.start(w.producer("jobs", onSafeNode, onVolume(w.volume())), w.pool("workers", "jobs", 1, drainTimeout(time.Hour)))
	in.submit("last", work{Hold: "last"})
	worker := w.awaitRun("last", 1).Pod
	w.kubectl("delete", "workerpool/workers", "producer/jobs", "--wait=false")
	w.kubectl("wait", "--for=delete", "pod/jobs-producer-0", patience)
	w.release("last")
	w.awaitLog(worker, waitsForProducer)

	w.deleteObjects()
	require.True(t, w.workersWait, "the worker has not waited for another producer")
	w.deleteNamespace()
}

// awaitLog waits until a pod has logged a text.
func (w *world) awaitLog(pod, text string) {
	w.Helper()
	w.eventually(pod+" logs "+text, func() error {
		if log := w.kubectl("logs", pod); !strings.Contains(log, text) {
			return fmt.Errorf("it has logged %s", log)
		}
		return nil
	})
}
