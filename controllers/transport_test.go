package controllers_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

const plain, mutualTLS = v1alpha1.TransportPlain, v1alpha1.TransportMutualTLS

// producerWithTransport has a queue that survives a switch.
func producerWithTransport(ns, name string, transport v1alpha1.Transport) *v1alpha1.Producer {
	p := newProducer(ns, name)
	p.Spec.Queue = v1alpha1.Queue{Postgres: &v1alpha1.PostgresQueue{}}
	p.Spec.Queue.Postgres.URLSecretKeyRef.Name, p.Spec.Queue.Postgres.URLSecretKeyRef.Key = "database", "url"
	p.Spec.Security.Transport = transport
	return p
}

func switchTo(t *testing.T, p *v1alpha1.Producer, transport v1alpha1.Transport) {
	t.Helper()
	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Security.Transport = transport })
}

// waitForKeys waits until the Secret has the entries of exactly these Producers.
func waitForKeys(t *testing.T, ns string, producers ...string) (secret *corev1.Secret) {
	t.Helper()
	var want []string
	for _, name := range producers {
		want = append(want, name+".callers", name+".lanes", name+".next", name+".periodic", name+".producer", name+".rotation", name+".trust", name+".worker")
	}
	eventually(t, "the keys of "+strings.Join(producers, " "), func(c *complaints) {
		secret = &corev1.Secret{}
		err := api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: children.KeysSecret}, secret)
		assert.Equal(c, len(want) == 0, apierrors.IsNotFound(err), err)
		assert.Equal(c, want, slices.Sorted(maps.Keys(secret.Data)))
	})
	return secret
}

func waitForTemplate(t *testing.T, ns string, want v1alpha1.Transport) (template corev1.PodTemplateSpec) {
	t.Helper()
	eventually(t, "a Deployment with "+string(want), func(c *complaints) {
		var d appsv1.Deployment
		assert.NoError(c, api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "jobs-producer"}, &d))
		template = d.Spec.Template
		assert.Equal(c, want, children.TransportOf(&template.Spec))
	})
	return template
}

func TestKeysLastAsLongAsTheirProducerAndItsPods(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	jobs, mail := producerWithTransport(ns, "jobs", mutualTLS), producerWithTransport(ns, "mail", mutualTLS)
	create(t, newPool(ns, "pool", "jobs", 1), jobs, mail)
	o, stop := operator(t, ns)
	first := waitForKeys(t, ns, "jobs", "mail")
	require.Empty(t, first.OwnerReferences, "the garbage collector would take the keys from the workers of a deleted Producer")
	pods := waitForPods(t, ns, "pool", "pool-0")
	require.Equal(t, mutualTLS, children.TransportOf(&pods["pool-0"].Spec))
	makeReady(t, pods, "pool-0")

	change(t, jobs, func(p *v1alpha1.Producer) { p.Annotations = map[string]string{v1alpha1.AnnotationRotate: "1"} })
	quiet(t, o)
	o.pass(10 * time.Minute)
	reconcileAll(t, o)
	waitForEvent(t, jobs, v1alpha1.EventKeysRotated)
	rotated := waitForKeys(t, ns, "jobs", "mail")
	require.NotEqual(t, first.Data["jobs.worker"], rotated.Data["jobs.worker"])
	require.Equal(t, first.Data["mail.worker"], rotated.Data["mail.worker"])
	quiet(t, o)
	require.Contains(t, waitForCondition(t, jobs, v1alpha1.ConditionSecured, "False NotVerified"), "steps left in the key rotation: 2")

	require.NoError(t, api.Delete(t.Context(), rotated))
	waitForKeys(t, ns, "jobs", "mail")

	stop()
	require.NoError(t, api.Delete(t.Context(), jobs))
	require.NoError(t, api.Delete(t.Context(), mail))
	o, _ = operator(t, ns)
	quiet(t, o)
	kept := waitForKeys(t, ns, "jobs")

	again := producerWithTransport(ns, "jobs", mutualTLS)
	create(t, again)
	waitForCondition(t, again, v1alpha1.ConditionSecured, "False NotVerified")
	require.Equal(t, kept.Data["jobs.trust"], waitForKeys(t, ns, "jobs").Data["jobs.trust"], "the new Producer trusts the old worker")
	require.NoError(t, api.Delete(t.Context(), again))
	end(t, pods["pool-0"])
	waitForKeys(t, ns)
}

func TestSwitchWaitsForBusyWorkersAndCanBeReverted(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	producer, p, pool := working(t, ns), producerWithTransport(ns, "jobs", plain), newPool(ns, "pool", "jobs", 1)
	create(t, p, pool)
	pods := waitForPods(t, ns, "pool", "pool-0")
	busy, old := pods["pool-0"], &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-producer-0"}}
	change(t, old, func(pod *corev1.Pod) {
		pod.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "jobs-producer-a", UID: "a", Controller: new(true)}}
	})
	// A worker that a user runs does not hold up the switch.
	create(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "by-hand", Labels: children.PoolLabels("none", "jobs")}, Spec: pool.Spec.Template.Spec})
	producer.Hold(string(busy.UID), 1)
	makeReady(t, pods, "pool-0")
	waitForCondition(t, p, v1alpha1.ConditionSecured, "False Plain")
	require.Equal(t, plain, p.Status.Transport)
	before := waitForTemplate(t, ns, plain)

	switchTo(t, p, mutualTLS)
	retired(t, producer, busy)
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionProgressing, "True SwitchingTransport"), "finish their jobs and stop: pool-0")
	waitForCondition(t, pool, v1alpha1.ConditionReady, "False SwitchingTransport")
	waitForCondition(t, p, v1alpha1.ConditionSecured, "False Plain")
	require.Equal(t, before, waitForTemplate(t, ns, plain))

	switchTo(t, p, plain)
	retired(t, producer)
	require.Equal(t, before, waitForTemplate(t, ns, plain))

	switchTo(t, p, mutualTLS)
	producer.Hold(string(busy.UID), 0)
	waitForPods(t, ns, "pool", "pool-0!")
	quiet(t, o)
	waitForTemplate(t, ns, plain)
	o.pass(2 * time.Hour) // its node is lost, so the pod never ends
	reconcileAll(t, o)
	waitForTemplate(t, ns, mutualTLS)
	require.Contains(t, waitForEvent(t, p, v1alpha1.EventPodsReplaced), "because of a change to spec.security.transport; accepted jobs are kept")
	quiet(t, o)
	require.Equal(t, int64(1), o.podCreates.Load(), "no worker starts beside the old producer")

	end(t, old)
	require.Equal(t, mutualTLS, children.TransportOf(&waitForPods(t, ns, "pool", "pool-0!", "pool-1")["pool-1"].Spec))
}

// The producer's program may fail with TLS. The pool would wait for its answer, and it for the pool.
func TestSwitchEndsAlthoughTheProducerIsSilent(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	p := producerWithTransport(ns, "jobs", mutualTLS)
	create(t, p, autoscaled(ns, 1, 3))
	pod := waitForPods(t, ns, "pool", "pool-0")["pool-0"]
	schedule(t, pod)
	report(t, pod, runs(false))
	switchTo(t, p, plain)
	eventually(t, "the worker deleted", func(c *complaints) {
		o.pass(time.Minute)
		reconcileAll(t, o)
		assert.Positive(c, o.podDeletes.Load())
	})
	end(t, pod)
	waitForTemplate(t, ns, plain)
}

func TestWithoutKeysNoPodIsCreatedOrStopped(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	running, fresh := producerWithTransport(ns, "jobs", plain), producerWithTransport(ns, "mail", "")
	first, stop := operator(t, ns)
	create(t, running)
	waitForTemplate(t, ns, plain)
	quiet(t, first)
	stop()
	require.NoError(t, api.Delete(t.Context(), waitForKeys(t, ns, "jobs")))
	o := restrictedOperator(t, ns, "secrets")
	foreign := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: children.KeysSecret}, Data: map[string][]byte{"jobs.txt": []byte("mine")}}
	create(t, fresh, foreign, newPool(ns, "pool", "jobs", 1), newPool(ns, "mail", "mail", 1))
	waitForPods(t, ns, "pool", "pool-0")
	waitForTemplate(t, ns, plain)
	switchTo(t, running, mutualTLS)
	wait := func(condition, message string) {
		quiet(t, o)
		for _, p := range []*v1alpha1.Producer{running, fresh} {
			require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionReady, condition), message)
		}
		waitForTemplate(t, ns, plain)
		require.Error(t, api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "mail-producer"}, &appsv1.Deployment{}))
		require.Equal(t, []int64{1, 0}, []int64{o.podCreates.Load(), o.podDeletes.Load()})
	}
	wait("False ChildFailed", "let the operator get, list, watch, create, patch and delete the Secret workpull-security")
	grantPresentRole(t, ns)
	wait("False NameConflict", "does not have the type workpull.dev/security")

	require.NoError(t, api.Delete(t.Context(), foreign, client.Preconditions{ResourceVersion: &foreign.ResourceVersion}))
	reconcileAll(t, o)
	waitForPods(t, ns, "mail", "mail-0")
	for _, request := range []authorizationv1.ResourceAttributes{{Verb: "get", Name: "database"}, {Verb: "list"}, {Verb: "watch"}, {Verb: "create"}} {
		request.Namespace, request.Resource = ns, "secrets"
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: ns, ResourceAttributes: &request}}
		create(t, review)
		require.False(t, review.Status.Allowed, "%+v", request)
	}
}

func TestInvalidTransportsAreRefused(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	for judge, err := range verdicts(t, ns, typedProducer("security: {transport: mtls}")) {
		require.ErrorContains(t, err, `"Plain", "MutualTLS"`, judge)
	}
	memory, ephemeral := newProducer(ns, "memory"), producerWithTransport(ns, "ephemeral", plain)
	ephemeral.Spec.Queue = v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}
	create(t, memory, ephemeral)
	set := func(p *v1alpha1.Producer, security string) error {
		return api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"security":`+security+`}}`)))
	}
	has := func(p *v1alpha1.Producer, transport v1alpha1.Transport) {
		p.Status.Transport = transport
		require.NoError(t, api.Status().Update(t.Context(), p))
	}
	has(memory, mutualTLS)
	has(ephemeral, plain)
	require.ErrorContains(t, set(memory, `{"transport":"Plain"}`), "create a second Producer")
	require.ErrorContains(t, set(ephemeral, `{"transport":"MutualTLS"}`), "create a second Producer")
	require.ErrorContains(t, set(ephemeral, `null`), "create a second Producer")
	require.NoError(t, set(memory, `{"transport":"MutualTLS"}`))
	require.NoError(t, set(memory, `null`))
	require.NoError(t, set(ephemeral, `{"networkPolicy":{}}`))
	has(memory, plain)
	require.NoError(t, set(memory, `{"transport":"Plain"}`), "the pods have that already")
}
