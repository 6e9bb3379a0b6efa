//go:build e2e

package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/producer"
)

// admin runs kubectl port-forward to a pod's admin port until the test ends. The function that it
// returns sends a request there, and decodes an answer that has to be 200.
func (w *world) admin(pod string) func(method, path string, into any) {
	w.Helper()
	cmd := exec.CommandContext(w.ctx, env.cluster, "kubectl", "-n", w.ns, "port-forward", pod, fmt.Sprint(":", podenv.DefaultAdminPort))
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // the cluster's tool then ends kubectl
	testchild.EndWithParent(cmd)
	out, err := cmd.StdoutPipe()
	w.must(err, "read kubectl's output")
	cmd.Stderr = cmd.Stdout
	w.must(cmd.Start(), "start kubectl port-forward")
	w.Cleanup(func() {
		_ = cmd.Cancel()
		_ = cmd.Wait()
	})
	line, _ := bufio.NewReader(out).ReadString('\n')
	var address string
	_, err = fmt.Sscanf(line, "Forwarding from %s", &address)
	w.must(err, "find the address in "+line)
	return func(method, path string, into any) {
		w.Helper()
		request, err := http.NewRequestWithContext(await.Context(w), method, "http://"+address+path, http.NoBody)
		w.must(err, "make a request")
		answer, err := http.DefaultClient.Do(request)
		w.must(err, method+" "+path)
		defer answer.Body.Close()
		require.Equal(w, http.StatusOK, answer.StatusCode, "%s %s", method, path)
		w.must(json.NewDecoder(answer.Body).Decode(into), "decode the answer to "+path)
	}
}

// askBothPorts prints what the intake's port and the admin port of an address answer.
const askBothPorts = `
import http.client, sys
for port in 8080, 8082:
    try:
        connection = http.client.HTTPConnection(sys.argv[1], port)
        connection.request("GET", "/v1/reasons", headers={"Host": "localhost"})
        print(port, connection.getresponse().status)
    except ConnectionRefusedError:
        print(port, "refused")
`

// Dead jobs from before a restart are found and redriven without their ids. Other pods cannot do that.
func TestDeadJobsAreRedrivenByReason(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "admin")
	const failing, invalid = 1200, 800 // one request redrives 1,000
	in := w.start(w.producer("jobs", onVolume(w.volume()), func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 1 }),
		w.pool("workers", "jobs", 1, concurrency(4)))
	awaitStatus := func(what string, reached func(producer.Status) bool) {
		w.eventually(what, func() error {
			status, err := in.status()
			if err == nil && !reached(status) {
				err = fmt.Errorf("the status is %+v", status)
			}
			return err
		})
	}
	var batch []byte
	want := map[string]int{} // runs, by job
	for n := range failing + invalid {
		id, body, runs := fmt.Sprint("job-", n), `{"fail":1}`, 3 // after the redrive, its second attempt succeeds
		if n%5 < 2 {
			body, runs = fmt.Sprintf(`{"sleep":"%dx"}`, n), 1
		}
		batch, want[id] = fmt.Appendf(batch, `{"id":%q,"json":%s}`+"\n", id, body), runs
	}
	in.succeed("submit a batch", func() reply { return in.call(http.MethodPost, "/v1/batch", batch) })
	awaitStatus("all jobs are dead", func(s producer.Status) bool { return s.Dead == failing+invalid })

	deleted := time.Now()
	w.kubectl("delete", "pod", "jobs-producer-0")
	in.awaitIncarnation(deleted)
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 2 })
	awaitStatus("a job has two attempts", func(s producer.Status) bool { return s.Settings[podenv.MaxAttempts] == "2" })

	ask := w.admin("jobs-producer-0")
	var reasons job.Reasons
	ask(http.MethodGet, "/v1/reasons", &reasons)
	counts := map[string]int{}
	for _, r := range reasons.Reasons {
		counts[r.Pattern] = r.Count
	}
	require.Equal(t, map[string]int{
		"attempt * of job * fails, as told":                    failing,
		`decode job *: time: unknown unit "x" in duration "*"`: invalid,
	}, counts)

	changed := 0
	for after, more := "", true; more; more = after != "" {
		var changes job.Changes
		ask(http.MethodPost, "/v1/redrive?"+url.Values{"reason": {"as told"}, "after": {after}}.Encode(), &changes)
		changed, after = changed+changes.Changed, changes.Next
	}
	require.Equal(t, failing, changed)
	awaitStatus("the redriven jobs are done", func(s producer.Status) bool { return s.Confirmed == failing && s.Dead == invalid })
	runs := map[string]int{}
	for id, starts := range w.of("start") {
		runs[id] = len(starts)
	}
	require.Equal(t, want, runs)

	w.create(&corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "client", Namespace: w.ns},
		Spec: corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{{
			Name: "client", Image: env.image("e2e-python"), Command: []string{"python3", "-c", askBothPorts, w.pod("jobs-producer-0").Status.PodIP},
		}}},
	})
	defer w.kubectl("delete", "pod", "client")
	w.kubectl("wait", "pod/client", "--for=jsonpath={.status.containerStatuses[0].state.terminated}", patience)
	require.Equal(t, "8080 403\n8082 refused", strings.TrimSpace(w.kubectl("logs", "client")))
}
