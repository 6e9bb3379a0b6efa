//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
)

// askAsStranger prints one line for each request. Its arguments are the intake's URL and the id of a job.
const askAsStranger = `
import concurrent.futures, sys, urllib.error, urllib.request
url, job = sys.argv[1] + "/v1/jobs", "/" + sys.argv[2]

def ask(path, body):
    try:
        answer = urllib.request.urlopen(url + path, body, timeout=30)
    except urllib.error.HTTPError as error:
        answer = error
    except OSError as error:
        return f"no answer: {error}"
    return f"{answer.status} {answer.read().decode().strip()}"

requests = {"?id=strangers": b"{}", job: None, job + "/result": None, job + "/cancel": b""}
print(*concurrent.futures.ThreadPoolExecutor().map(ask, requests, requests.values()), sep="\n")
`

// stranger is another namespace, whose pods try to use the Producer jobs of a test.
type stranger struct {
	*world
	target  string // the Producer's namespace
	reaches func(targets []string, want string)
}

func newStranger(t testing.TB, target string) stranger {
	t.Helper()
	w := newWorld(t, "stranger")
	return stranger{w, target, w.visitor()}
}

// ask submits a job, and reads and cancels another. It returns the answers, each of which begins with its status code.
func (s stranger) ask(job string) (answers []string) {
	s.Helper()
	s.eventually("the requests of a stranger", func() error {
		out, err := env.kubectl(s.ctx, "-n", s.ns, "exec", "visitor", "--", "python3", "-c", askAsStranger, "http://jobs."+s.target+".svc", job)
		answers = strings.Split(strings.TrimSpace(out), "\n")
		return err
	})
	return answers
}

// isRefused requires that each request gets 403 with the remedy. It asks again while the producer cannot answer.
func (s stranger) isRefused(job string) {
	s.Helper()
	s.eventually("a refusal of each request", func() error {
		for _, answer := range s.ask(job) {
			if strings.HasPrefix(answer, "no answer") || strings.HasPrefix(answer, "503") {
				return fmt.Errorf("got %s", answer)
			}
			require.Regexp(s, `^403 .*a pod of the namespace `+s.target+`.*spec.intake.auth.callers of Producer jobs`, answer)
		}
		return nil
	})
}

// startWorker runs the suite's worker with the variables that the Producer's own workers have. Its runs are in the stranger's records.
func (s stranger) startWorker() {
	s.Helper()
	pool := s.pool("", "", 0, onNodes(safeNode))
	for name, value := range map[string]string{
		podenv.System: children.SystemName(s.target, "jobs"), podenv.ProducerHost: children.ProducerHost(s.target, "jobs"),
		podenv.Producer: "jobs", podenv.Pool: "workers", podenv.PodName: "worker", podenv.PodNamespace: s.target, podenv.Weight: "100",
	} {
		workerEnv(pool, name, value)
	}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "worker", Namespace: s.ns}, Spec: pool.Spec.Template.Spec}
	for name, path := range map[string]string{podenv.PodIP: "status.podIP", podenv.PodUID: "metadata.uid"} {
		from := &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: path}}
		pod.Spec.Containers[0].Env = append(pod.Spec.Containers[0].Env, corev1.EnvVar{Name: name, ValueFrom: from})
	}
	s.createPod(pod)
}

// awaitFailedWorker waits until the stranger's worker has tried in vain to connect.
func (s stranger) awaitFailedWorker() {
	s.Helper()
	s.eventually("a failed try of the stranger's worker", func() error {
		log, err := logs(s.ctx, s.ns, "worker", podenv.WorkerContainer, false)
		if err == nil && !strings.Contains(log, `"level":"WARN"`) {
			err = fmt.Errorf("its log is %s", log)
		}
		return err
	})
}

// createPod creates a pod without an owner, which ends with the test.
func (w *world) createPod(pod *corev1.Pod) {
	w.Helper()
	pod.Namespace, pod.Spec.TerminationGracePeriodSeconds = w.ns, new(int64(0))
	w.eventually("the namespace has its ServiceAccount", func() error { return w.get("default", &corev1.ServiceAccount{}) })
	w.create(pod)
	w.Cleanup(func() { w.clean(func() { w.kubectl("delete", "pod", pod.Name, "--ignore-not-found") }) })
}
