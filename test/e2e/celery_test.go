//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

var celeryRun = regexp.MustCompile(`(rendering|mailing) report [1-9]\d*`)

// celeryRuns counts the runs of each task in the logs of the example's workers.
func (w *world) celeryRuns() map[string]int {
	files, err := filepath.Glob(filepath.Join(w.records, "celery-*.log"))
	w.must(err, "list the logs")
	runs := map[string]int{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		w.must(err, "read a log")
		for _, run := range celeryRun.FindAllString(string(text), -1) {
			runs[run]++
		}
	}
	return runs
}

// TestCeleryExampleFollowsItsLoadAndARollout runs examples/celery on Celery 5.4. Its workers log to the world's folder.
func TestCeleryExampleFollowsItsLoadAndARollout(t *testing.T) {
	const chains = 60
	succeed(t.Context(), t, "make", "-C", env.root, "e2e-celery-image")
	succeed(t.Context(), t, env.cluster, "load-image", filepath.Join(env.root, "build/images/e2e-celery.tar"))
	shareOperator(t)
	w := newWorld(t, "celery")
	w.volumeFor("workpull-queue-app-producer-0")
	manifest, err := os.ReadFile(filepath.Join(env.root, "examples/celery/workpull.yaml"))
	require.NoError(t, err)
	w.apply(string(manifest), inPool(func(p *v1alpha1.WorkerPool) {
		w.mountRecords(&p.Spec.Template.Spec, "e2e-celery")
		p.Spec.Template.Spec.Containers[0].WorkingDir = "/app"
		workerEnv(p, "CELERY_WORKER_LOGFILE", "/records/%h.log")
	}))
	w.eventually("a worker has stored the schedule", func() error {
		entries, err := w.plugin().try("", "periodic", "app")
		if err == nil && !strings.Contains(entries, "celery:proj:nightly") {
			err = fmt.Errorf("the entries are %q", entries)
		}
		return err
	})
	w.awaitPods("celery", 0)

	w.createPod(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "publisher"}, Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, NodeName: safeNode,
		Containers: []corev1.Container{{Name: "publisher", Image: env.image("e2e-celery"), Command: []string{"python3", "/app/proj.py", fmt.Sprint(chains)}}},
	}})
	awaitRuns := func(least int) {
		w.eventually(fmt.Sprint(least, " tasks have started"), func() error {
			if runs := w.celeryRuns(); len(runs) < least {
				return fmt.Errorf("%d have", len(runs))
			}
			return nil
		})
	}
	awaitRuns(6)
	old := w.workers("celery")
	require.Greater(t, len(old), 1, "the pool has grown")
	update(w, "celery", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })
	w.eventually("the old pods have left", func() error {
		pods, err := w.listWorkers("celery")
		for name, pod := range pods {
			if pod.UID == old[name].UID {
				return fmt.Errorf("%s is still there", name)
			}
		}
		return err
	})
	t.Logf("%d of %d tasks had started when the last old pod left", len(w.celeryRuns()), 2*chains)
	awaitRuns(2 * chains)
	w.awaitPods("celery", 0)

	runs := w.celeryRuns()
	for task, count := range runs {
		require.Equal(t, 1, count, task)
	}
	require.Len(t, runs, 2*chains)
}
