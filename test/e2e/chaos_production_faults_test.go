//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/test/e2e/internal/chaos"
)

func (j *injection) stopDatabase() {
	active := j.producerPod("jobs")
	j.during(j.database.primary, func() {
		j.crashServer(j.database.primary)
		<-time.After(j.step.Length)
		j.startServer(j.database.primary)
		j.Logf("the database is back after %.1f s", time.Since(j.fault.From).Seconds())
		j.awaitSubmission()
	})
	j.awaitStreaming(j.database)
	j.staysActive(active)
}

// staysActive fails the fault if it has made another pod the active one.
func (j *injection) staysActive(pod *corev1.Pod) {
	j.Helper()
	j.awaitRecovery()
	if now := j.producerPod("jobs"); now.UID != pod.UID {
		j.Errorf("pod %s has taken over from %s", now.Name, pod.Name)
	}
}

func (j *injection) cutDatabase() {
	active := j.producerPod("jobs")
	j.during("pod "+active.Name, func() {
		dropped, restore := j.drop("ip saddr "+active.Status.PodIP+" tcp dport 5432", active.Spec.NodeName)
		defer restore()
		j.awaitTakeOver("jobs", active.Name, j.fault.From)
		j.awaitSubmission()
		j.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonStandbyNotReady, "")
		j.must(dropped(), "the cut had no effect")
	})
}

// promote loses the commits of the step's length. The caller then submits the jobs of that time again.
func (j *injection) promote() {
	d := j.database
	j.during(d.replica, func() {
		j.query(d.replica, "ALTER SYSTEM SET primary_conninfo = ''")
		j.query(d.replica, "SELECT pg_reload_conf()")
		<-time.After(j.step.Length)
		j.crashServer(d.primary)
		j.onServer(d.replica, "pg_ctl promote")
		d.primary, d.replica = d.replica, d.primary
		j.awaitSubmission()
		j.tellCaller("resubmit", strconv.AppendInt(nil, j.fault.From.Add(-chaos.ReplicaLag).UnixNano(), 10))
		j.eventually("the lost jobs submitted again", func() error {
			if _, err := os.Stat(filepath.Join(j.records, "resubmit")); err == nil {
				return errors.New("the caller has not finished")
			}
			return nil
		})
	})
	j.rebuildReplica(d)
}

func (j *injection) changePassword() {
	d, active := j.database, j.producerPod("jobs")
	d.passwords++
	j.during("role workpull", func() {
		j.must(env.api.Update(j.ctx, j.databaseSecret("database", d.password())), "change the Secret")
		j.query(d.primary, "ALTER ROLE workpull PASSWORD '"+d.password()+"'")
		j.query(d.primary, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'workpull'")
		j.awaitSubmission()
	})
	if now := j.pod(active.Name); now.Status.ContainerStatuses[0].RestartCount != active.Status.ContainerStatuses[0].RestartCount {
		j.Errorf("pod %s has restarted", active.Name)
	}
}

func (j *injection) rollOut() {
	j.during("Producer jobs", func() {
		j.kubectl("rollout", "restart", "deployment/jobs-producer")
		j.kubectl("rollout", "status", "deployment/jobs-producer", patience)
	})
}

func (j *injection) rollOutBadly() {
	active, wrong := j.producerPod("jobs"), j.databaseSecret("wrong", "wrong")
	j.create(wrong)
	defer j.kubectl("delete", "secret", wrong.Name)
	use := func(secret string) {
		update(j.world, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Queue.Postgres.URLSecretKeyRef.Name = secret })
	}
	j.during("Producer jobs", func() {
		use(wrong.Name)
		defer use("database")
		j.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonStandbyNotReady, "")
		if _, err := env.kubectl(j.ctx, "-n", j.ns, "rollout", "status", "deployment/jobs-producer", "--timeout=2s"); err == nil {
			j.Error("kubectl reports a successful rollout")
		}
		if now := j.producerPod("jobs"); now.UID != active.UID {
			j.Errorf("pod %s has taken over from %s", now.Name, active.Name)
		}
	})
}

func (j *injection) releaseBadly() {
	j.during("pool workers", func() {
		release := j.fault.From.Format(time.RFC3339)
		good := j.deploy("bad "+release, failsJobs)
		defer j.deploy("fix "+release, doesJobs)
		j.plugin().refuses(v1alpha1.ReasonJobsFail, rolloutStatus()...)
		j.awaitWayBack(good)
	})
	j.plugin().run("rollout", "status", "pool/workers") // it waits for one long job after another
}

func (j *injection) crashProducerNode() { j.crashNodeOf(j.activeOffSafeNode()) }

func (j *injection) crashOperatorNode() {
	active := j.activeOffSafeNode()
	standby := j.leadFrom(active.Spec.NodeName)
	j.awaitRecovery()
	j.crashNodeOf(active)
	j.wantLeader(standby)
}

func (j *injection) crashNodeOf(active *corev1.Pod) {
	node := active.Spec.NodeName
	j.fault.Node = node
	j.during(node, func() {
		defer j.crash(node)()
		j.awaitTakeOver("jobs", active.Name, j.fault.From)
		j.awaitSubmission()
		<-time.After(time.Until(j.fault.From.Add(j.step.Length)))
	})
}

// freezeProducer leaves the client's connection open, and the pod's kernel still acknowledges what arrives.
func (j *injection) freezeProducer() {
	active := j.producerPod("jobs")
	j.during("pod "+active.Name, func() {
		j.kill(active, "SIGSTOP")
		j.awaitTakeOver("jobs", active.Name, j.fault.From)
		j.awaitSubmission()
	})
	j.must(env.api.Delete(j.ctx, active, client.GracePeriodSeconds(1)), "delete pod "+active.Name)
}

func (j *injection) freezeAPIServer() {
	active := j.producerPod("jobs")
	server, err := apiServerProcess()
	j.must(err, "find the API server's process")
	j.during("the API server", func() {
		j.must(syscall.Kill(server, syscall.SIGSTOP), "freeze the API server")
		defer func() { j.must(syscall.Kill(server, syscall.SIGCONT), "let the API server go on") }()
		if j.step.Kind == chaos.RestartInOutage {
			j.kill(active, "SIGKILL")
		}
		<-time.After(j.step.Length)
		j.awaitSubmission()
	})
	j.eventually("the API server back", func() error {
		if _, err := env.kubectl(j.ctx, "get", "--raw", "/readyz"); err != nil {
			return fmt.Errorf("it is not ready: %w", err)
		}
		return nil
	})
	j.staysActive(active)
}
