//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

const (
	// shopDatabase names an application's PostgreSQL: its pod, its Service, and the Secret with the relay's URL.
	shopDatabase = "shop-database"
	// relayPassword is the first password of the role relay. Each password in the tests contains it, so one search finds any of them.
	relayPassword = "s3cret"
)

// startShopDatabase starts PostgreSQL with the role relay, and with a table that has only the columns that an outbox needs.
func (w *world) startShopDatabase() {
	w.Helper()
	pod := w.postgresPod(shopDatabase, `initdb -U postgres --auth=trust --no-locale -E UTF8 --no-sync
		echo 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
		printf '%s\n' "CREATE ROLE relay LOGIN PASSWORD '`+relayPassword+`'" \
			'ALTER DEFAULT PRIVILEGES GRANT SELECT, UPDATE, DELETE ON TABLES TO relay' \
			'CREATE TABLE workpull_outbox (id text, body json)' | postgres --single -F -c exit_on_error=on postgres
		exec postgres -F -c listen_addresses='*' -c unix_socket_directories=/data`)
	pod.Spec.TerminationGracePeriodSeconds = new(int64(0)) // after SIGTERM, PostgreSQL waits for its clients
	pod.Spec.Containers[0].ReadinessProbe = &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{
		Command: []string{"pg_isready", "-h", "/data", "-U", "postgres"},
	}}}
	w.startServerPod(pod, postgresPort)
}

func shopURL(password string) string {
	return "postgres://relay:" + password + "@" + shopDatabase + "/postgres?sslmode=disable"
}

// writeShopURL creates or changes the Secret of the outboxes.
func (w *world) writeShopURL(url string) {
	w.Helper()
	w.writeSecret(shopDatabase, map[string]string{"url": url})
}

// writeSecret creates or changes a Secret.
func (w *world) writeSecret(name string, data map[string]string) {
	w.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.ns}, StringData: data}
	w.must(client.IgnoreAlreadyExists(env.api.Create(w.ctx, secret.DeepCopy())), "create the Secret")
	w.must(env.api.Update(w.ctx, secret), "change the Secret")
}

// outbox starts the database, and makes the Secret with a URL that works.
func (w *world) outbox() {
	w.Helper()
	w.startShopDatabase()
	w.writeShopURL(shopURL(relayPassword))
}

// insert commits a row to the default table.
func (w *world) insert(id string) {
	w.Helper()
	w.query(shopDatabase, fmt.Sprintf("INSERT INTO workpull_outbox (id, body) VALUES ('%s', '{}')", id))
}

// withSource adds a source to a Producer. The table "" is the default one.
func withSource(name, table string) func(*v1alpha1.Producer) {
	return func(p *v1alpha1.Producer) {
		p.Spec.Sources = new(append(p.Spec.SourceList(), v1alpha1.Source{Name: name, Postgres: &v1alpha1.PostgresSource{
			URLSecretKeyRef: v1alpha1.SecretKeyRef{Name: shopDatabase, Key: "url"}, Table: table,
		}}))
	}
}

// sourceIs returns the status of a source of Producer jobs. It is an error unless the source has the state, and a message with the text.
// A password anywhere in the Producer fails the test.
func (w *world) sourceIs(name string, state v1alpha1.SourceState, text string) (v1alpha1.SourceStatus, error) {
	w.Helper()
	var p v1alpha1.Producer
	if err := w.get("jobs", &p); err != nil {
		return v1alpha1.SourceStatus{}, err
	}
	require.NotContains(w, fmt.Sprint(p.Status), relayPassword)
	at := slices.IndexFunc(p.Status.Sources, func(s v1alpha1.SourceStatus) bool {
		return s.Name == name && s.State == state && strings.Contains(s.Message, text)
	})
	if at < 0 || p.Status.ObservedGeneration != p.Generation {
		return v1alpha1.SourceStatus{}, fmt.Errorf("the sources of generation %d are %+v", p.Status.ObservedGeneration, p.Status.Sources)
	}
	return p.Status.Sources[at], nil
}

// awaitSource waits until sourceIs holds.
func (w *world) awaitSource(name string, state v1alpha1.SourceState, text string) {
	w.Helper()
	var status v1alpha1.SourceStatus
	begun := time.Now()
	w.eventually(fmt.Sprintf("source %s is %s with %q", name, state, text), func() (err error) {
		status, err = w.sourceIs(name, state, text)
		return err
	})
	w.Logf("source %s is %s after %.1f s: %s", name, state, time.Since(begun).Seconds(), status.Message)
}

// awaitSourceWithNewSecret is awaitSource after a change of the source's Secret. It saves the minute until the kubelet's next update.
func (w *world) awaitSourceWithNewSecret(name string, state v1alpha1.SourceState, text string) {
	w.Helper()
	pod, written := w.relayPod(name), time.Now()
	w.eventually(fmt.Sprintf("source %s is %s with %q", name, state, text), func() error {
		_, err := w.sourceIs(name, state, text)
		if err != nil { // a change of a pod makes its kubelet update the files at once
			w.kubectl("annotate", "pod", pod.Name, "--overwrite", "example.com/sync="+time.Now().Format(time.RFC3339))
		}
		return err
	})
	w.Logf("source %s is %s %.1f s after the change of the Secret", name, state, time.Since(written).Seconds())
}

// awaitOneSetAside waits until the jobs have finished, and a working source has no message but one that is set aside.
func (w *world) awaitOneSetAside(name string, jobs ...string) {
	w.Helper()
	w.eventually(fmt.Sprintf("one message of source %s is set aside, and %v have finished", name, jobs), func() error {
		s, err := w.sourceIs(name, v1alpha1.SourceWorking, "")
		unfinished := slices.ContainsFunc(jobs, func(id string) bool { return len(w.of("end")[id]) == 0 })
		if err == nil && (ptr.Deref(s.SetAside, -1) != 1 || ptr.Deref(s.Waiting, -1) != 0 || unfinished) {
			err = fmt.Errorf("%d are set aside, %d wait, and the jobs are %v", ptr.Deref(s.SetAside, -1), ptr.Deref(s.Waiting, -1), w.recorded())
		}
		return err
	})
}

// relayPod waits until a source has exactly one pod, and returns it.
func (w *world) relayPod(source string) *corev1.Pod {
	w.Helper()
	var list corev1.PodList
	w.eventually("one pod of source "+source, func() error {
		err := env.api.List(w.ctx, &list, client.InNamespace(w.ns), client.MatchingLabels{v1alpha1.LabelSource: source})
		if err == nil && len(list.Items) != 1 {
			err = fmt.Errorf("there are %d", len(list.Items))
		}
		return err
	})
	return &list.Items[0]
}
