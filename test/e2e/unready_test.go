//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// A pod that runs and is not ready gives its cause to the operator.
func TestWhatKeepsRunningPodsFromBeingReadyIsNamed(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "unready")
	w.create(
		&corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Name: "database", Namespace: w.ns},
			StringData: map[string]string{"url": "postgres://workpull:secret-word@127.0.0.1:5432/jobs"},
		},
		w.producer("stored", inPostgres(1)), w.producer("jobs"),
	)
	w.awaitProducer("jobs")
	w.intake("jobs").awaitNoAnnouncements()
	w.create(w.pool("no-dns", "jobs", 1, func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.DNSPolicy = corev1.DNSNone
		p.Spec.Template.Spec.DNSConfig = &corev1.PodDNSConfig{Nameservers: []string{"127.0.0.1"}}
	}))
	w.awaitCause("no-dns", v1alpha1.ReasonScaling, "DNS does not answer for jobs-producer")
	w.eventually("the Producer names its database", func() error {
		p := &v1alpha1.Producer{}
		if err := w.get("stored", p); err != nil {
			return err
		}
		c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReady)
		if c == nil || !strings.Contains(c.Message, "127.0.0.1:5432") || strings.Contains(c.Message, "secret-word") {
			return fmt.Errorf("condition Ready is %+v", c)
		}
		return nil
	})
}

// A pool that comes before its Producer, as in one file, causes no Warning. Neither do a ServiceAccount, a Secret and a
// ConfigMap that come after the pods that need them.
func TestObjectsAppliedTogetherGiveNoWarning(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "together")
	named := metav1.ObjectMeta{Namespace: w.ns, Name: "late"}
	late := corev1.LocalObjectReference{Name: named.Name}
	fromSecret := []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: late}}}
	start := time.Now()
	w.create(
		w.pool("workers", "jobs", 3), w.producer("jobs"), w.pool("members", "jobs", 1, asMembers),
		w.pool("probed", "jobs", 1, func(p *v1alpha1.WorkerPool) {
			p.Spec.Template.Spec.Containers[0].LivenessProbe = &corev1.Probe{ProbeHandler: corev1.ProbeHandler{
				TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(podenv.DefaultHealthPort)}}}
		}),
		w.pool("reads", "jobs", 1, func(p *v1alpha1.WorkerPool) { p.Spec.Template.Spec.Containers[0].EnvFrom = fromSecret }),
		w.pool("account", "jobs", 1, func(p *v1alpha1.WorkerPool) {
			p.Spec.Template.Spec.ServiceAccountName, p.Spec.Template.Spec.AutomountServiceAccountToken = late.Name, new(false)
		}),
		w.producer("account", onSafeNode, func(p *v1alpha1.Producer) { p.Spec.Template.Spec.ServiceAccountName = late.Name }),
		w.producer("reads", onSafeNode, func(p *v1alpha1.Producer) {
			p.Spec.Template.Spec.Containers[0].EnvFrom = []corev1.EnvFromSource{{ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: late}}}
		}),
	)
	w.awaitCause("account", v1alpha1.ReasonPodForbidden, `serviceaccount "late" not found`)
	w.awaitCause("reads", v1alpha1.ReasonContainerConfigError, `secret "late" not found`)
	w.create(&corev1.ServiceAccount{ObjectMeta: named}, &corev1.Secret{ObjectMeta: named}, &corev1.ConfigMap{ObjectMeta: named})
	for _, pool := range []string{"workers", "members", "probed", "reads", "account"} {
		w.awaitPool(pool)
	}
	w.awaitProducer("account")
	w.awaitProducer("reads")

	var events corev1.EventList
	w.must(env.api.List(w.ctx, &events, client.InNamespace(w.ns), client.MatchingFields{"type": corev1.EventTypeWarning}), "list events")
	for _, e := range events.Items {
		report := t.Logf // Kubernetes warns of the late objects, and of a probe that comes before the port is open
		if warnsInGrace(&e, start) || w.unreadyInStartupWait(&e) {
			report = t.Errorf
		}
		report("%s %s: %s: %s", e.InvolvedObject.Kind, e.InvolvedObject.Name, e.Reason, e.Message)
	}
}

// warnsInGrace reports whether the operator recorded an Event before a grace that began after start could have ended.
// A slow machine may outlast a grace. A grace may be a second short, because the time of a creation has whole seconds.
func warnsInGrace(e *corev1.Event, start time.Time) bool {
	grace := 29 * time.Second
	if e.Reason == v1alpha1.ReasonProducerNotFound {
		grace = 4 * time.Second
	}
	return e.ReportingController == "workpull-operator" && e.EventTime.Sub(start) < grace
}

// unreadyInStartupWait reports whether a probe got status 503 while the startup probe should still have waited.
func (w *world) unreadyInStartupWait(e *corev1.Event) bool {
	w.Helper()
	if !strings.HasSuffix(e.Message, "statuscode: 503") {
		return false
	}
	waits := map[string]time.Duration{podenv.ProducerContainer: 10 * time.Second, podenv.WorkerContainer: time.Minute}
	return slices.ContainsFunc(w.pod(e.InvolvedObject.Name).Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil && e.FirstTimestamp.Sub(c.State.Running.StartedAt.Time) < waits[c.Name]
	})
}
