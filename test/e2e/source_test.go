//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/testkeys"
)

// locked gives a Producer every protection, and names no relay anywhere. Its certificate is not for the name of its Service.
func (w *world) locked() func(*v1alpha1.Producer) {
	w.Helper()
	folder := w.TempDir()
	testkeys.ServerCertificate(w, folder, "jobs.example.com")
	w.kubectl("create", "secret", "generic", "https", "--from-file="+folder)
	return func(p *v1alpha1.Producer) {
		closed(p)
		p.Spec.Intake.TLS = &v1alpha1.IntakeTLS{SecretName: "https"}
		p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{Callers: []v1alpha1.Caller{
			{ServiceAccount: &v1alpha1.ServiceAccountRef{Name: "web"}, Roles: []v1alpha1.CallerRole{v1alpha1.CallerSubmit}},
		}}
	}
}

// The source is added before the database has its password and its table.
func TestSourceFeedsAClosedProducer(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "source")
	w.create(w.producer("jobs", onVolume(w.volume()), w.locked()), w.pool("workers", "jobs", 1))
	w.startShopDatabase()
	w.writeShopURL(shopURL(relayPassword + "-2"))
	w.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "authenticates its clients")
	producer := w.producerPod("jobs")

	update(w, "jobs", &v1alpha1.Producer{}, withSource("orders", "orders"))
	w.awaitSource("orders", v1alpha1.SourceFailing, "password authentication failed")
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonSourceFailing, "")
	w.query(shopDatabase, "ALTER ROLE relay PASSWORD '"+relayPassword+"-2'")
	w.awaitSource("orders", v1alpha1.SourceFailing, "has no table orders")

	relay := w.relayPod("orders").Name
	w.query(shopDatabase, w.kubectl("exec", relay, "--", "/relay", "table", "--table", "orders")+
		`INSERT INTO orders (id, body, priority) VALUES ('bad', '{}', 'urgent'), ('good', '{}', 'high')`)
	w.awaitOneSetAside("orders", "good")
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
	require.Regexp(t, `^bad\|.*priority.*$`, w.query(shopDatabase, "SELECT id, relay_error FROM orders"))
	require.NotContains(t, w.kubectl("logs", relay), relayPassword)

	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Sources = nil })
	w.kubectl("wait", "--for=delete", patience, "deployment/jobs-relay-orders", "networkpolicy/jobs-relay", "pod/"+relay)
	w.eventually("the status has no source", func() error {
		if left := w.kubectl("get", "producer/jobs", "-o", "jsonpath={.status.sources}"); left != "" {
			return errors.New(left)
		}
		return nil
	})
	w.ranOnce("good")
	w.wantSameProcess(producer)
}

// wantSameProcess fails the test if a pod was replaced, or its first container has restarted.
func (w *world) wantSameProcess(before *corev1.Pod) {
	w.Helper()
	now := w.pod(before.Name)
	require.Equal(w, before.UID, now.UID, "pod %s was replaced", before.Name)
	require.Nil(w, now.DeletionTimestamp, "pod %s is being deleted", before.Name)
	require.Equal(w, before.Status.ContainerStatuses[0].RestartCount, now.Status.ContainerStatuses[0].RestartCount, "pod %s has restarted", before.Name)
}

// askWithToken prints the status of the answer to each request. Its arguments are the intake's URL, and methods with their paths.
const askWithToken = `
import ssl, sys, urllib.error, urllib.request
headers = {"Authorization": "Bearer " + open("/token/token").read(), "Content-Type": "application/json"}
for method, path in (request.split() for request in sys.argv[2:]):
    request = urllib.request.Request(sys.argv[1] + path, b"{}" if method == "POST" else None, headers, method=method)
    try:
        print(urllib.request.urlopen(request, context=ssl._create_unverified_context()).status)
    except urllib.error.HTTPError as error:
        print(error.status)
`

// A sidecar in the relay's pod has the relay's address and token.
func TestRelayMayOnlySubmit(t *testing.T) {
	shareOperator(t)
	w, elsewhere := newWorld(t, "relay"), newWorld(t, "stranger")
	neighborReaches, strangerReaches := w.visitor(), elsewhere.visitor()
	w.outbox()
	w.create(w.pool("workers", "jobs", 1), w.producer("jobs", onVolume(w.volume()), w.locked(), withSource("orders", ""), func(p *v1alpha1.Producer) {
		p.Spec.SourceList()[0].Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: "sidecar", Image: env.image("e2e-python"), VolumeMounts: []corev1.VolumeMount{{Name: "workpull-token", MountPath: "/token"}},
			Command: []string{"python3", "-c", "import signal, sys; signal.signal(signal.SIGTERM, lambda *_: sys.exit()); signal.pause()"},
		}}}}
	}))
	w.insert("row")
	worker := w.pod(w.awaitRun("row", 1).Pod)
	w.awaitSource("orders", v1alpha1.SourceWorking, "")
	relay := w.relayPod("orders")
	inRelay := func(want, script string, args ...string) {
		w.eventually("the relay's pod gets "+want, func() error {
			out, err := env.kubectl(w.ctx, append([]string{"-n", w.ns, "exec", relay.Name, "-c", "sidecar", "--", "python3", "-c", script}, args...)...)
			if got := strings.Join(strings.Fields(out), " "); err == nil && got != want {
				err = fmt.Errorf("it gets %q", got)
			}
			return err
		})
	}

	endpoint := w.kubectl("get", "producer/jobs", "-o", "jsonpath={.status.endpoint}")
	inRelay("202 403 403 403 403 403", askWithToken, endpoint,
		"POST /v1/jobs", "GET /v1/jobs/row", "GET /v1/jobs/row/result", "GET /v1/status", "POST /v1/jobs/row/cancel", "GET /v1/reasons")
	// All pods of the namespace may read the metrics at port 8081.
	targets := append(targetsAt("producer", w.producerPod("jobs"), 8080, 8081, 8082, 9000, 9001, 9002, 9003, 9004), targetsAt("worker", worker, 8081, 9000)...)
	inRelay("producer:8080 producer:8081 worker:8081", printOpen, targets...)

	port := targetsAt("relay", relay, 8081)
	neighborReaches(port, "")
	strangerReaches(port, "")
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Security.NetworkPolicy = nil })
	strangerReaches(port, "relay:8081")
	w.wantSameProcess(relay)
}

func TestRelayFollowsItsSecret(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "secret")
	w.create(w.producer("jobs", onVolume(w.volume()), withSource("orders", "")), w.pool("workers", "jobs", 1))
	w.startShopDatabase()
	w.insert("first")
	w.awaitSource("orders", v1alpha1.SourceFailing, `secret "`+shopDatabase+`" not found`)
	w.awaitReason(v1alpha1.ConditionDegraded, v1alpha1.ReasonSourceFailing, "")
	w.awaitProducer("jobs")
	pod := w.relayPod("orders")
	write := func(url string, state v1alpha1.SourceState, text string) {
		w.writeShopURL(url)
		w.awaitSourceWithNewSecret("orders", state, text)
	}

	write("postgres://relay:"+relayPassword+"@"+shopDatabase+":port/postgres", v1alpha1.SourceFailing, "cannot use the database's URL")
	write(shopURL(relayPassword), v1alpha1.SourceWorking, "")
	w.awaitRun("first", 1)
	running := w.relayPod("orders")
	require.Equal(t, pod.UID, running.UID)
	require.Zero(t, running.Status.ContainerStatuses[0].RestartCount, "after a crash, the kubelet would delay the correction")

	w.query(shopDatabase, "ALTER ROLE relay PASSWORD '"+relayPassword+"-2'")
	w.query(shopDatabase, endRelaySessions)
	w.insert("second")
	w.awaitSource("orders", v1alpha1.SourceFailing, "password authentication failed")
	write(shopURL(relayPassword+"-2"), v1alpha1.SourceWorking, "")
	w.intake("jobs").awaitDone("first", "second")
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
	w.ranOnce("first", "second")
	w.wantSameProcess(running)
	require.NotContains(t, w.kubectl("logs", pod.Name)+w.kubectl("get", "events", "-o", "yaml"), relayPassword)
}

const endRelaySessions = "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = 'relay'"

// streamTables has the ids of all committed rows in the table orders. While the table stall has a row, no row of the outbox can be deleted.
const streamTables = `
CREATE TABLE orders (id text);
CREATE TABLE stop ();
CREATE TABLE stall ();
CREATE FUNCTION stall() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  WHILE EXISTS (SELECT FROM stall) LOOP PERFORM pg_sleep(0.05); END LOOP;
  RETURN OLD;
END $$;
CREATE TRIGGER stall BEFORE DELETE ON workpull_outbox FOR EACH ROW EXECUTE FUNCTION stall()`

// insertUntilStop commits up to 20 rows a second, until the table stop has a row.
const insertUntilStop = `DO $$ BEGIN
  WHILE NOT EXISTS (SELECT FROM stop) LOOP
    WITH new AS (INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id) INSERT INTO workpull_outbox SELECT id, '{}' FROM new;
    COMMIT;
    PERFORM pg_sleep(0.05);
  END LOOP;
END $$`

// stream inserts rows in the background. The function ends that, waits until the outbox is empty, and returns the ids of the rows.
func (w *world) stream() (stop func() []string) {
	w.Helper()
	w.query(shopDatabase, "TRUNCATE orders, stop")
	ended := make(chan error, 1)
	go func() {
		_, err := env.kubectl(w.Context(), "-n", w.ns, "exec", shopDatabase, "--", "psql", "-h", "/data", "-U", "postgres", "-c", insertUntilStop)
		ended <- err
	}()
	return func() []string {
		w.Helper()
		w.query(shopDatabase, "INSERT INTO stop DEFAULT VALUES")
		w.must(<-ended, "insert rows")
		w.awaitQuery("SELECT count(*) FROM workpull_outbox", "0")
		return strings.Fields(w.query(shopDatabase, "SELECT id FROM orders"))
	}
}

func (w *world) awaitQuery(statement, want string) {
	w.Helper()
	w.eventually(statement+" returns "+want, func() error {
		if got := w.query(shopDatabase, statement); got != want {
			return errors.New("it returns " + got)
		}
		return nil
	})
}

// betweenSubmitAndDelete calls fault while the relay has rows whose jobs are stored. Those rows then stay in the outbox.
func (w *world) betweenSubmitAndDelete(fault func()) {
	w.Helper()
	w.query(shopDatabase, "INSERT INTO stall DEFAULT VALUES")
	w.awaitQuery("SELECT count(*) FROM pg_stat_activity WHERE usename = 'relay' AND wait_event = 'PgSleep'", "1")
	fault()
	w.query(shopDatabase, endRelaySessions+"; DELETE FROM stall")
}

func TestKilledRelaysAndProducersLoseAndRepeatNoRow(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "relay-kills")
	w.outbox()
	w.query(shopDatabase, streamTables)
	in := w.start(w.producer("jobs", onVolume(w.volume()), withSource("orders", "")), w.pool("workers", "jobs", 1, concurrency(4)))
	killRelay := func() { w.kill(w.relayPod("orders"), "SIGKILL") }
	killProducer := func() { w.kill(w.producerPod("jobs"), "SIGKILL") }
	remove := func(pod *corev1.Pod) { w.kubectl("delete", "pod", pod.Name, "--grace-period=0", "--force") }
	w.awaitSource("orders", v1alpha1.SourceWorking, "")

	// The next relay submits rows whose jobs have finished.
	stop := w.stream()
	w.betweenSubmitAndDelete(killRelay)
	w.betweenSubmitAndDelete(func() { remove(w.relayPod("orders")) })
	ids := stop()
	in.awaitDone(ids...)
	w.ranOnce(ids...)

	// No worker runs now, because a job that is under way at the producer's death may run again.
	w.kubectl("scale", "workerpool/workers", "--replicas=0")
	in.awaitWorkers(0)
	stop = w.stream()
	killed := time.Now()
	w.betweenSubmitAndDelete(func() { killRelay(); killProducer() })
	in.awaitIncarnation(killed)
	killed = time.Now()
	remove(w.producerPod("jobs"))
	in.awaitIncarnation(killed)
	later := stop()
	in.awaitWaiting(len(later))
	w.kubectl("scale", "workerpool/workers", "--replicas=1")
	in.awaitDone(later...)
	w.ranOnce(append(ids, later...)...)
	w.awaitSource("orders", v1alpha1.SourceWorking, "")
	t.Logf("%d rows became one job each", len(ids)+len(later))
}

// A relay keeps its image until its source changes, unless the image cannot be pulled.
func TestNewOperatorReplacesNoRelay(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "relay-image")
	w.outbox()
	in := w.start(w.producer("jobs", onVolume(w.volume()), withSource("orders", "")), w.pool("workers", "jobs", 1))
	w.awaitSource("orders", v1alpha1.SourceWorking, "")
	relay := w.relayPod("orders")
	since := func() string {
		return w.kubectl("get", "producer/jobs", "-o", "jsonpath={.status.sources[0].lastTransitionTime}")
	}
	working := since()

	t.Cleanup(func() {
		if t.Failed() { // the next test must not use this operator
			uninstallChart(w.ctx, t)
		}
	})
	installChartOf(t.Context(), t, env.root, env.tag, "relayImage.tag=absent", "workpullImage.pullPolicy=Never")
	w.eventually("the first operator has ended", func() error {
		pods, err := operatorPods(w.ctx)
		if err == nil && len(pods) != 1 {
			err = fmt.Errorf("there are %d pods", len(pods))
		}
		return err
	})
	w.query(shopDatabase, "CREATE TABLE mails (LIKE workpull_outbox); INSERT INTO mails VALUES ('mail', '{}')")
	update(w, "jobs", &v1alpha1.Producer{}, withSource("mails", "mails"))
	w.awaitSource("mails", v1alpha1.SourceFailing, "relay:absent")
	w.insert("order")
	in.awaitDone("order")

	installChart(t.Context(), t)
	w.awaitSource("mails", v1alpha1.SourceWorking, "")
	in.awaitDone("mail")
	w.wantSameProcess(relay)
	require.Equal(t, relay.Name, w.relayPod("orders").Name)
	require.Equal(t, working, since(), "the source has changed its state")
}

// The example has its queue in the outbox's database, no callers, and a pool without workers.
func TestOutboxExampleGreets(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "outbox-example")
	built := os.Getenv("E2E_RELEASE")
	r := release{folder: built, version: filepath.Base(built)}
	r.load(t, "example-hello")
	read := func(name string) string {
		content, err := os.ReadFile(filepath.Join(env.root, "examples/outbox", name))
		w.must(err, "read the example")
		return string(content)
	}
	w.outbox()
	w.query(shopDatabase, "DROP TABLE workpull_outbox; ALTER DATABASE postgres OWNER TO relay;\n"+read("outbox.sql"))
	manifest := strings.Replace(read("workpull.yaml"), "localhost/workpull/example-hello:dev", r.image("example-hello"), 1)
	_, err := runWith(w.ctx, manifest, env.cluster, "kubectl", "-n", w.ns, "apply", "-f", "-")
	w.must(err, "apply the example")
	w.kubectl("wait", "producer/greetings", "--for=condition=Ready", patience)

	w.query(shopDatabase, `BEGIN; INSERT INTO workpull_outbox (id, body) VALUES ('greeting-1', '"Bob"'); ROLLBACK;
		INSERT INTO workpull_outbox (id, body) VALUES ('greeting-2', '"Ann"')`)
	w.awaitQuery("SELECT count(*) FROM workpull_outbox", "0")
	plugin := w.plugin()
	require.Contains(t, plugin.run("result", "greetings", "greeting-2", "--wait"), `Hello, "Ann"!`)
	plugin.refuses("greeting-1", "result", "greetings", "greeting-1")
}
