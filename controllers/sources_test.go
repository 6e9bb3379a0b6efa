package controllers_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/producer"
	"github.com/workpull/operator/internal/relaystatus"
)

// withSources returns Producer jobs with an outbox for each name.
func withSources(ns string, names ...string) *v1alpha1.Producer {
	p := inPostgres(newProducer(ns, "jobs"), 1)
	for _, name := range names {
		p.Spec.Sources = new(append(p.Spec.SourceList(), v1alpha1.Source{
			Name: name, Postgres: &v1alpha1.PostgresSource{URLSecretKeyRef: v1alpha1.SecretKeyRef{Name: name, Key: "url"}},
		}))
	}
	return p
}

func operatorWithRelays(t *testing.T, ns, image string) (o *running, stop func()) {
	t.Helper()
	return operatorWith(t, ns, controllers.CacheOptions([]string{ns}), controllers.Options{Image: stock.Image, RelayImage: children.StockImage{Name: image}})
}

func relayOf(t *testing.T, ns, source string) *appsv1.Deployment {
	t.Helper()
	d := &appsv1.Deployment{}
	read(t, ns, "jobs-relay-"+source, d)
	return d
}

// relayServer answers the operator as a relay does.
type relayServer struct {
	address     string
	answer      atomic.Value // a string
	connections atomic.Int64
}

func serveReport(t *testing.T, answer string) *relayServer {
	t.Helper()
	s := &relayServer{}
	s.answer.Store(answer)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, s.answer.Load().(string)) }))
	server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		s.connections.Add(map[http.ConnState]int64{http.StateNew: 1, http.StateClosed: -1}[state])
	}
	server.Start()
	t.Cleanup(server.Close)
	s.address = server.Listener.Addr().String()
	return s
}

// relayPod creates a pod of the source's Deployment, as its controllers do. With a server, the pod runs.
func relayPod(t *testing.T, ns, source string, server *relayServer) *corev1.Pod {
	t.Helper()
	template := relayOf(t, ns, source).Spec.Template
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, GenerateName: "relay-", Labels: template.Labels}, Spec: template.Spec}
	if server == nil {
		create(t, pod)
		return pod
	}
	pod.Spec.Containers[0].Env = []corev1.EnvVar{{Name: relaystatus.EnvHealthAddress, Value: server.address}}
	create(t, pod)
	report(t, pod, func(s *corev1.PodStatus) {
		runs(true)(s)
		s.PodIP, s.PodIPs = "127.0.0.1", []corev1.PodIP{{IP: "127.0.0.1"}}
	})
	return pod
}

// statesOf returns a line for each source in the stored status.
func statesOf(t *testing.T, p *v1alpha1.Producer) string {
	t.Helper()
	var stored v1alpha1.Producer
	read(t, p.Namespace, p.Name, &stored)
	var lines []string
	for _, s := range stored.Status.Sources {
		lines = append(lines, fmt.Sprintf("%s %s: %s", s.Name, s.State, s.Message))
	}
	return strings.Join(lines, "\n")
}

// relayReconciler is a reconciler without a manager, so it asks no relay.
func relayReconciler(c client.Client, image string) *producer.Reconciler {
	r := producerReconciler(c, stopped())
	r.RelayImage.Name = image
	return r
}

// statesAfter reconciles once, at a time at which a change of a message is written.
func statesAfter(t *testing.T, r *producer.Reconciler, p *v1alpha1.Producer) string {
	t.Helper()
	r.Clock.(*clocktesting.FakePassiveClock).SetTime(r.Clock.Now().Add(countInterval))
	_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(p)})
	require.NoError(t, err)
	return statesOf(t, p)
}

func TestRelaysFollowTheSourcesOfAClosedProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	change(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}, func(n *corev1.Namespace) { n.Labels["pod-security.kubernetes.io/enforce"] = "restricted" })
	o, _ := operatorWithRelays(t, ns, "relay:1")
	p := withSources(ns)
	p.Spec.Intake.Auth, p.Spec.Intake.TLS = &v1alpha1.IntakeAuth{}, &v1alpha1.IntakeTLS{SecretName: "https"}
	p.Spec.Security.NetworkPolicy = &v1alpha1.NetworkPolicy{}
	create(t, p)
	requireCallers := func(accounts ...string) {
		t.Helper()
		quiet(t, o)
		for i, name := range accounts {
			accounts[i] = `{"serviceAccount":{"name":"` + name + `"},"roles":["Submit"]}`
		}
		require.JSONEq(t, "["+strings.Join(accounts, ",")+"]", string(waitForKeys(t, ns, "jobs").Data["jobs.callers"]))
	}
	requireCallers()
	var before, after appsv1.Deployment
	read(t, ns, "jobs-producer", &before)

	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Sources = withSources(ns, "a", "b", "c").Spec.Sources
		p.Spec.SourceList()[2].Template = &corev1.PodTemplateSpec{Spec: corev1.PodSpec{ServiceAccountName: "own"}}
	})
	requireCallers("jobs-relay", "own")
	waitForPolicies(t, ns, "jobs-producer", "jobs-relay", "jobs-workers")
	require.NoError(t, admitPod(t, ns, &relayOf(t, ns, "a").Spec.Template))
	require.Empty(t, eventsOf(t, t, p, v1alpha1.EventFieldsOverridden))

	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Sources = new(p.Spec.SourceList()[2:]) })
	requireCallers("own")
	require.Regexp(t, "^c Starting[^\n]*$", statesOf(t, p))
	require.Contains(t, waitForEvent(t, p, v1alpha1.EventChildDeleted), "Deployment jobs-relay-")

	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Sources = nil })
	requireCallers()
	require.Empty(t, statesOf(t, p))
	waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
	var left appsv1.DeploymentList
	require.NoError(t, api.List(t.Context(), &left, client.InNamespace(ns)))
	require.Len(t, left.Items, 1)
	read(t, ns, "jobs-producer", &after)
	require.Equal(t, before.ResourceVersion, after.ResourceVersion, "no producer pod is replaced")
}

func TestReportOfARelayReachesTheStatus(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operatorWithRelays(t, ns, "relay:1")
	p := withSources(ns, "orders")
	create(t, p)
	quiet(t, o)
	producerPod(t, ns, "jobs-producer-a", &rolledOut(t, ns).Spec.Template)
	waitForCondition(t, p, v1alpha1.ConditionReady, "False SourceStarting")

	first := serveReport(t, `{"state":"Failing","message":"no table"}`)
	relayPod(t, ns, "orders", first)
	require.Equal(t, "source orders: no table", waitForCondition(t, p, v1alpha1.ConditionReady, "False SourceFailing"))
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "False AsExpected")
	o.pass(30 * time.Second)
	quiet(t, o)
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "True SourceFailing")
	waitForCondition(t, p, v1alpha1.ConditionAvailable, "True Ready")
	waitForEvent(t, p, v1alpha1.ReasonSourceFailing)

	first.answer.Store(`{"state":"Working","waiting":3,"setAside":1}`)
	waitForCondition(t, p, v1alpha1.ConditionReady, "True Ready")
	require.EqualValues(t, []int64{3, 1}, []int64{*p.Status.Sources[0].Waiting, *p.Status.Sources[0].SetAside})
	require.Len(t, eventsOf(t, t, p, v1alpha1.ReasonSourceFailing), 1)
	quiet(t, o)
	before := relayOf(t, ns, "orders")

	stop()
	o, _ = operatorWithRelays(t, ns, "relay:2")
	quiet(t, o)
	require.Zero(t, o.statuses.Load(), "the state outlasts the restart")
	require.Equal(t, before.ResourceVersion, relayOf(t, ns, "orders").ResourceVersion, "an upgrade replaces no relay")

	change(t, p, func(p *v1alpha1.Producer) { p.Spec.SourceList()[0].Postgres.Table = "typo" })
	waitForCondition(t, p, v1alpha1.ConditionReady, "False SourceStarting")
	require.Equal(t, "relay:2", relayOf(t, ns, "orders").Spec.Template.Spec.Containers[0].Image)
	second := serveReport(t, `{"state":"Failing","message":"no table typo"}`)
	relayPod(t, ns, "orders", second)
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionReady, "False SourceFailing"), "typo", "although the old pod works")

	require.NoError(t, api.Delete(t.Context(), p))
	eventually(t, "no relay asked", func(c *complaints) { assert.Zero(c, first.connections.Load()+second.connections.Load()) })
}

func TestEachRelayNamesItsMissingSecret(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p, r := withSources(ns, "a", "b"), relayReconciler(api, "relay:1")
	create(t, p)
	statesAfter(t, r, p)
	for _, source := range []string{"a", "b"} {
		pod := relayPod(t, ns, source, nil)
		schedule(t, pod)
		report(t, pod, settingUp)
		record(t, pod, corev1.EventTypeWarning, "FailedMount", "secret "+source+" not found")
	}
	r.Clock = clocktesting.NewFakePassiveClock(time.Now().Add(countInterval))
	require.Regexp(t, "^a Failing: .*secret a not found\nb Failing: .*secret b not found$", statesAfter(t, r, p))
}

func TestCorrectedImageReplacesARelayThatCannotStart(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p := withSources(ns, "orders")
	create(t, p)
	require.Regexp(t, "Failing: .*--relay-image", statesAfter(t, relayReconciler(api, ""), p))
	for _, reason := range []string{"ImagePullBackOff", "CrashLoopBackOff"} {
		wrong := relayReconciler(api, "wrong")
		statesAfter(t, wrong, p)
		pod := relayPod(t, ns, "orders", nil)
		report(t, pod, func(s *corev1.PodStatus) {
			s.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}}
		})
		require.Contains(t, statesAfter(t, wrong, p), "Failing: pod "+pod.Name)
		require.EqualValues(t, 1, relayOf(t, ns, "orders").Generation)

		require.Contains(t, statesAfter(t, relayReconciler(api, "right"), p), "Starting")
		d := relayOf(t, ns, "orders")
		require.Equal(t, "right", d.Spec.Template.Spec.Containers[0].Image)
		end(t, pod)
		require.NoError(t, api.Delete(t.Context(), d))
	}
}

func TestFaultOfOneRelayLeavesTheOthersAlone(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p, r := withSources(ns, "account", "taken", "refused", "fine"), relayReconciler(api, "relay:1")
	for i, pod := range []corev1.PodSpec{{}, {RestartPolicy: corev1.RestartPolicyNever}, {}} {
		pod.ServiceAccountName = "jobs-relay"
		p.Spec.SourceList()[i+1].Template = &corev1.PodTemplateSpec{Spec: pod}
	}
	selector, template := podsAndLabels()
	taken := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-relay-taken"}, Spec: appsv1.DeploymentSpec{Selector: selector, Template: template}}
	byHand := taken.DeepCopy()
	byHand.Name, byHand.Labels = "relay", children.RelaySelector("jobs")
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-relay"}}
	create(t, p, taken, byHand, account)
	require.Regexp(t, "^account Failing: ServiceAccount jobs-relay exists .*serviceAccountName: jobs-relay in the source.*\n"+
		"taken Failing: Deployment jobs-relay-taken exists .*\nrefused Failing: .*restartPolicy.*\nfine Starting", statesAfter(t, r, p))
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "False AsExpected")
	result, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(p)})
	require.NoError(t, err)
	require.Positive(t, result.RequeueAfter, "no event tells when a name is free")

	fine := relayOf(t, ns, "fine")
	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Sources = nil
		p.Spec.Security.NetworkPolicy = &v1alpha1.NetworkPolicy{IntakeFrom: []v1alpha1.NetworkPeer{{PodSelector: metav1.SetAsLabelSelector(map[string]string{"a": "b c"})}}}
	})
	require.Empty(t, statesAfter(t, r, p))
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "True InvalidSpec")
	require.Equal(t, fine, relayOf(t, ns, "fine"), "a mistake stops no relay")

	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Security.NetworkPolicy = nil })
	statesAfter(t, r, p)
	require.True(t, apierrors.IsNotFound(api.Get(t.Context(), client.ObjectKeyFromObject(fine), fine)))
	for _, stranger := range []client.Object{taken, byHand, account} {
		requireUntouched(t, stranger)
	}
}

func TestProducerAdoptsTheRelaysOfItsNamesake(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	first, second := withSources(ns, "kept", "removed"), withSources(ns, "kept")
	create(t, first)
	statesAfter(t, relayReconciler(api, "relay:1"), first)
	left := dependents(t, first)
	removed := relayOf(t, ns, "removed")
	delete(left, removed.UID)
	deleteAlone(t, first)
	orphanAll(t, first)
	create(t, second)

	statesAfter(t, relayReconciler(api, "relay:2"), second)
	requireAdopted(t, second, left)
	require.True(t, apierrors.IsNotFound(api.Get(t.Context(), client.ObjectKeyFromObject(removed), removed)))
}

func TestRemovedRelayIsDeletedWhenTheRoleAllowsIt(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p := withSources(ns, "orders")
	create(t, p)
	statesAfter(t, relayReconciler(api, "relay:1"), p)
	removed := relayOf(t, ns, "orders")
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Sources = nil })
	o := restrictedOperator(t, ns)
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionDegraded, "True ChildFailed"), "delete Deployment jobs-relay-orders")

	grantPresentRole(t, ns)
	eventually(t, "the relay deleted", func(c *complaints) {
		reconcileAll(t, o)
		assert.True(c, apierrors.IsNotFound(api.Get(t.Context(), client.ObjectKeyFromObject(removed), removed)))
	})
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "False AsExpected")
}

// A miss in the cache is checked against the API server. No relay may be looked up in that way at rest.
func TestRelaysCostNoRequestAtRest(t *testing.T) {
	t.Parallel()
	for _, sources := range [][]string{nil, {"orders"}} {
		p, r := withSources(namespace(t), sources...), relayReconciler(api, "relay:1")
		r.ImagePullSecrets = []string{"registry"}
		create(t, p)
		statesAfter(t, r, p)
		var asked []string
		r.Live = interceptor.NewClient(api, interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
				asked = append(asked, fmt.Sprintf("%T %s", o, key.Name))
				return c.Get(ctx, key, o, opts...)
			},
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
				asked = append(asked, fmt.Sprintf("%T", list))
				return c.List(ctx, list, opts...)
			},
		})
		statesAfter(t, r, p)
		// Without a manager, NetworkPolicies have no cache.
		assert.Empty(t, slices.DeleteFunc(asked, func(what string) bool { return strings.Contains(what, "NetworkPolicy") }))

		var account corev1.ServiceAccount
		err := api.Get(t.Context(), client.ObjectKey{Namespace: p.Namespace, Name: "jobs-relay"}, &account)
		if sources == nil {
			require.True(t, apierrors.IsNotFound(err))
		} else {
			require.Equal(t, secrets("registry"), account.ImagePullSecrets)
		}
	}
}
