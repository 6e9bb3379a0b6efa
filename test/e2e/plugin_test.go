//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
)

// plugin is kubectl workpull from the release, in the namespace of a world.
type plugin struct {
	*world
	program string
}

func (w *world) plugin() plugin {
	w.Helper()
	if w.pluginProgram != "" {
		return plugin{w, w.pluginProgram}
	}
	dir, release := w.TempDir(), os.Getenv("E2E_RELEASE")
	archive := filepath.Join(release, "kubectl-workpull-"+filepath.Base(release)+"-linux-"+runtime.GOARCH+".tar.gz")
	_, err := run(w.ctx, "tar", "-xzf", archive, "-C", dir)
	w.must(err, "unpack the plug-in")
	w.pluginProgram = filepath.Join(dir, "kubectl-workpull")
	return plugin{w, w.pluginProgram}
}

// try returns the output of a command. Its error also has what went to stderr.
func (p plugin) try(stdin string, args ...string) (string, error) {
	return runWith(p.ctx, stdin, "env", append([]string{"XDG_CACHE_HOME=" + filepath.Dir(p.program), p.program, "-n", p.ns}, args...)...)
}

func (p plugin) run(args ...string) string {
	p.Helper()
	out, err := p.try("", args...)
	require.NoError(p, err)
	return out
}

func (p plugin) refuses(cause string, args ...string) {
	p.Helper()
	_, err := p.try("", args...)
	require.ErrorContains(p, err, cause)
}

// resultOf submits a job, and returns its result.
func (p plugin) resultOf(producer, body string) string {
	p.Helper()
	id, _, _ := strings.Cut(p.run("submit", producer, "-d", body), " ")
	return p.run("result", producer, id, "--wait")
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
	in := w.start(w.producer("jobs", onVolume(w.volume()), func(p *v1alpha1.Producer) {
		p.Spec.Delivery.MaxAttempts, p.Spec.Intake.Auth.Callers[0].Roles = 1, []v1alpha1.CallerRole{v1alpha1.CallerRead}
	}), w.pool("workers", "jobs", 1, concurrency(4)))
	awaitStatus := func(what string, reached func(producer.Status) bool) {
		w.eventually(what, func() error {
			status, err := in.status()
			if err == nil && !reached(status) {
				err = fmt.Errorf("the status is %+v", status)
			}
			return err
		})
	}
	var file strings.Builder
	want := map[string]int{} // runs, by job
	for n := range failing + invalid {
		field, runs := `"fail":1`, 3 // after the redrive, its second attempt succeeds
		if n%5 < 2 {
			field, runs = fmt.Sprintf(`"sleep":"%dx"`, n), 1
		}
		fmt.Fprintf(&file, `{"id":%d,"json":{%s}}`+"\n", n, field)
		want[fmt.Sprint("job-", n)] = runs
	}
	cli := w.plugin()
	out, err := cli.try(file.String(), "submit", "jobs", "-f", "-", "--id-prefix", "job-", "--wait")
	require.ErrorContains(t, err, "exit status 1")
	require.Regexp(t, `(?s)^2000 accepted\n.*\n0 done in \w+, 2000 dead\n$`, out)

	deleted := time.Now()
	w.kubectl("delete", "pod", "jobs-producer-0")
	in.awaitIncarnation(deleted)
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 2 })
	awaitStatus("a job has two attempts", func(s producer.Status) bool { return s.Settings[podenv.MaxAttempts] == "2" })

	require.Regexp(t, `\n1200 .* attempt \* of job \* fails, as told\n800 .* time: unknown unit "x" in duration "\*"\n$`,
		cli.run("jobs", "jobs", "--state", "dead", "--by", "reason"))
	require.Equal(t, "1200 jobs redriven\n", cli.run("redrive", "jobs", "--reason", "as told"))
	awaitStatus("the redriven jobs are done", func(s producer.Status) bool { return s.Confirmed == failing && s.Dead == invalid })
	runs := map[string]int{}
	for id, starts := range w.of("start") {
		runs[id] = len(starts)
	}
	require.Equal(t, want, runs)
	require.Regexp(t, `\njobs +0 +0 +0 +800 .* 0 busy, 1 idle\n`, cli.run("top"))
	page := cli.ui()
	page.await("overview", `dead 800 .* workers wants 1 worker 1 idle Pause workers-\d idle node\d`)
	page.await("reasons?producer=jobs&state=dead", `800 dead jobs by reason`)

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

func TestPluginOperatesPoolsAndQueues(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "plugin")
	noAdminPort := func(p *v1alpha1.Producer) {
		p.Spec.Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "producer", Env: []corev1.EnvVar{{Name: podenv.AdminPort, Value: "8081"}}, // the health server answers there, as a sidecar could
		}}}}
		p.Spec.Intake.Auth.Callers[0].Roles = []v1alpha1.CallerRole{v1alpha1.CallerSubmit, v1alpha1.CallerRead}
	}
	w.create(w.producer("shut", noAdminPort))
	in := w.start(w.producer("jobs", onVolume(w.volume())), w.pool("workers", "jobs", 1))
	cli := w.plugin()

	require.Equal(t, "pool/workers paused\n", cli.run("pause", "jobs"))
	in.awaitWorkers(0)
	require.Equal(t, "saved accepted\n", cli.run("submit", "jobs", "-d", "{}", "--id", "saved"))
	require.Contains(t, cli.run("explain", "jobs", "saved"), "It is paused by spec.suspend")
	backup := filepath.Join(t.TempDir(), "jobs.tar")
	require.Contains(t, cli.run("backup", "jobs", backup), "(1 job,")
	require.Equal(t, "pool/workers resumed\n", cli.run("resume", "pool/workers"))
	in.awaitDone("saved")
	require.Contains(t, cli.run("restore", "jobs", backup), "kubectl delete pod -n "+w.ns+" jobs-producer-0")
	w.kubectl("delete", "pod", "jobs-producer-0")
	w.awaitRun("saved", 2)

	var worker string
	w.eventually("the new producer knows the worker's pod", func() error { // the name can come after the registration
		status := in.awaitWorkers(1)
		if worker = status.Workers[0].Pod; worker == "" {
			return fmt.Errorf("the status is %+v", status)
		}
		return nil
	})
	require.Contains(t, cli.run("retire", "jobs", worker), worker+" is retired")
	cli.refuses(`no worker of pod "other" is registered`, "release", "jobs", "other")
	cli.refuses("workers is a WorkerPool: want its Producer, jobs", "jobs", "workers")

	w.awaitProducer("shut")
	require.Equal(t, "a accepted\n", cli.run("submit", "shut", "-d", "{}", "--id", "a"), "through the intake")
	cli.refuses("the admin port, which is off", "jobs", "shut")
	cli.refuses("queue is in memory", "backup", "shut", backup)

	// These are the rights that docs/reference/commands.md names.
	role := &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Name: "ann", Namespace: w.ns}, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{v1alpha1.GroupVersion.Group}, Resources: []string{"producers"}, Verbs: []string{"get"}},
		{APIGroups: []string{""}, Resources: []string{"pods"}, Verbs: []string{"get"}},
	}}
	w.create(role)
	w.kubectl("create", "rolebinding", "ann", "--role=ann", "--user=ann")
	w.eventually("Ann may read but not forward", func() error {
		if _, err := cli.try("", "jobs", "jobs", "--as=ann"); !strings.Contains(fmt.Sprint(err), "pods/portforward") || strings.Contains(err.Error(), "Waiting") {
			return fmt.Errorf("want a refusal at once, got %w", err)
		}
		return nil
	})
	update(w, "ann", role, func(r *rbacv1.Role) {
		r.Rules = append(r.Rules, rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"pods/portforward"}, Verbs: []string{"create"}})
	})
	w.eventually("Ann may list jobs", func() error {
		_, err := cli.try("", "jobs", "jobs", "--as=ann")
		return err
	})
}

// A frozen pod closes no connection. The file is larger than the backlog, so the command waits until the pool is there.
func TestPluginFollowsAFailOver(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "follow")
	w.database()
	in := w.start(w.producer("jobs", inPostgres(2), staysFrozen, func(p *v1alpha1.Producer) { p.Spec.Intake.MaxPending = 100 }))
	cli, ended := w.plugin(), make(chan string, 1)
	go func() {
		out, err := cli.try(strings.Repeat("{}\n", 1500), "submit", "jobs", "-f", "-", "--wait")
		ended <- fmt.Sprint(out, err)
	}()
	in.awaitWaiting(100)
	frozen := w.activePod("jobs")
	w.awaitTakeOver("jobs", frozen.Name, w.kill(frozen, "SIGSTOP"))
	defer w.kill(frozen, "SIGCONT")
	w.create(w.pool("workers", "jobs", 1, concurrency(4)))
	require.Regexp(t, `^1500 accepted\n1500 done in \w+\n<nil>$`, await.Value(t, "the end of submit", ended))
	runs := w.of("start")
	require.Len(t, runs, 1500)
	for id, starts := range runs {
		require.Len(t, starts, 1, id)
	}
}
