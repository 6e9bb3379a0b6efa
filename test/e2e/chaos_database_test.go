//go:build e2e

package e2e

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// replicated is PostgreSQL with an asynchronous streaming replica. Each server has a pod and a Service of its name.
type replicated struct {
	primary, replica string
	passwords        int // how often the producer's password has changed
}

// replicatedDatabase starts both servers, and makes the Secret of the production example.
func (w *world) replicatedDatabase() *replicated {
	w.Helper()
	d := &replicated{primary: "database-1", replica: "database-2"}
	for _, name := range []string{d.primary, d.replica} {
		pod := w.postgresPod(name, "trap exit TERM; sleep infinity & wait")
		pod.Spec.ShareProcessNamespace = ptr.To(true) // the pause container reaps the stopped servers
		w.startServerPod(pod, postgresPort)
	}
	w.onServer(d.primary, `initdb -U postgres --auth=trust --no-locale -E UTF8 --no-sync
		printf '%s\n' 'host replication postgres all trust' 'host all all all scram-sha-256' >> $PGDATA/pg_hba.conf
		printf '%s\n' "listen_addresses = '*'" "unix_socket_directories = '/data'" >> $PGDATA/postgresql.conf`)
	w.startServer(d.primary)
	w.query(d.primary, "CREATE ROLE workpull LOGIN PASSWORD '"+d.password()+"'")
	w.query(d.primary, "CREATE DATABASE jobs OWNER workpull")
	w.rebuildReplica(d)
	w.create(w.databaseSecret("database", d.password()))
	return d
}

func (d *replicated) password() string { return fmt.Sprint("password-", d.passwords) }

func (w *world) databaseSecret(name, password string) *corev1.Secret {
	url := "postgres://workpull:" + password + "@database-1,database-2/jobs?target_session_attrs=read-write&sslmode=disable"
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: w.ns}, StringData: map[string]string{"url": url}}
}

// onServer runs a script in a server's pod, and returns its output.
func (w *world) onServer(server, script string) string {
	w.Helper()
	return strings.TrimSpace(w.kubectl("exec", server, "--", "/bin/sh", "-ec", script))
}

func (w *world) query(server, statement string) string {
	w.Helper()
	return strings.TrimSpace(w.kubectl("exec", server, "--", "psql", "-h", "/data", "-U", "postgres", "-Atc", statement))
}

func (w *world) startServer(server string) { w.onServer(server, "pg_ctl start -t 300 -l /data/log") }
func (w *world) crashServer(server string) { w.onServer(server, "pg_ctl stop -m immediate") }

// rebuildReplica copies the primary to the stopped replica, and waits until that streams.
func (w *world) rebuildReplica(d *replicated) {
	w.Helper()
	w.onServer(d.replica, "rm -rf $PGDATA; pg_basebackup -h "+d.primary+" -U postgres -D $PGDATA -R -c fast --no-sync")
	w.startServer(d.replica)
	w.awaitStreaming(d)
}

func (w *world) awaitStreaming(d *replicated) {
	w.Helper()
	w.eventually("the replica streams", func() error {
		if state := w.query(d.primary, "SELECT state FROM pg_stat_replication"); state != "streaming" {
			return fmt.Errorf("its state is %q", state)
		}
		return nil
	})
}
