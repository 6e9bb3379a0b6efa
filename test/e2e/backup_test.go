//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
)

// kubectlWith runs kubectl with a standard input.
func (w *world) kubectlWith(stdin string, args ...string) (string, error) {
	return runWith(w.ctx, stdin, env.cluster, append([]string{"kubectl", "-n", w.ns}, args...)...)
}

// restore runs the two commands of a restore, and waits for the new pod.
func (i intake) restore(archive string) {
	i.Helper()
	pod := i.name + "-producer-0"
	_, err := i.kubectlWith(archive, "exec", "-i", pod, "--", "/workpull", "restore")
	i.must(err, "restore")
	deleted := time.Now()
	i.kubectl("delete", "pod", pod)
	i.awaitIncarnation(deleted)
}

// These are the commands without the plug-in. The first restore replaces a queue whose workers
// stay. The second replaces a corrupt queue, whose pod is not ready.
func TestBackupAndRestore(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "backup")
	w.create(w.producer("scratch", func(p *v1alpha1.Producer) {
		p.Spec.Queue = v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}
	}))
	in := w.start(w.producer("jobs", onVolume(w.volume())), w.pool("workers", "jobs", 2))
	saved := in.submitMany("saved", 5, work{Hold: "saved"})
	archive := w.kubectl("exec", "service/jobs", "--", "/workpull", "backup")
	_, err := w.kubectlWith(archive, "exec", "-i", "service/jobs", "--", "/workpull", "restore", "--verify")
	w.must(err, "verify the backup")
	w.release("saved")
	in.submit("later", work{})
	in.awaitDone(append([]string{"later"}, saved...)...)

	w.awaitProducer("scratch")
	for want, args := range map[string][]string{
		"run kubectl exec with -i": {"exec", "jobs-producer-0", "--", "/workpull", "restore"},
		"this queue is ephemeral":  {"exec", "-i", "service/scratch", "--", "/workpull", "restore"},
	} {
		_, err := w.kubectlWith(archive+strings.Repeat("\x00", 64<<20), args...) // more than the connection buffers
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "Copying stdin failed") {
			t.Errorf("want only a refusal with %q, got %v", want, err)
		}
	}
	runs := func(n int) {
		in.awaitDone(saved...)
		for _, id := range saved {
			w.awaitRun(id, n)
		}
		if answer := in.call(http.MethodGet, "/v1/jobs/later", nil); answer.code != http.StatusNotFound {
			t.Errorf("want 404 for a job from after the backup, got %d %s", answer.code, answer.body)
		}
	}
	in.restore(archive)
	runs(2)
	if replaced := w.kubectl("exec", "jobs-producer-0", "--", "/workpull", "backup", "--replaced"); !strings.Contains(replaced, "later") {
		t.Error("the replaced queue lacks the job from after the backup")
	}
	w.kubectl("exec", "jobs-producer-0", "--", "/workpull", "restore", "--delete-replaced")

	manifests, err := filepath.Glob(w.records + "-volume/queue/MANIFEST-*")
	w.must(err, "find the queue's manifest")
	for _, path := range manifests {
		w.must(os.Remove(path), "damage the queue")
	}
	w.kubectl("delete", "pod", "jobs-producer-0")
	w.eventually("the producer retries its corrupt queue", func() error {
		log, err := logs(w.ctx, w.ns, "jobs-producer-0", "producer", false)
		if err == nil && strings.Count(log, `"pause"`) < 7 { // some 15 s: the liveness probe has run
			err = fmt.Errorf("the log is:\n%s", log)
		}
		return err
	})
	if status := w.pod("jobs-producer-0").Status.ContainerStatuses[0]; status.Ready || status.RestartCount > 0 {
		t.Errorf("want a container that stays up and is not ready, got %+v", status)
	}
	in.restore(archive)
	runs(3)
}
