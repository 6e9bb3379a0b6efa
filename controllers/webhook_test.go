package controllers_test

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	reviewv1 "k8s.io/api/admission/v1"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// webhook is a validating webhook for one namespace.
type webhook struct {
	rule    atomic.Pointer[denial]
	denials atomic.Int64 // since it first acted
}

// denial is what a webhook denies, such as "CREATE pods", and the status code that it gives.
type denial struct {
	request string
	code    int32
}

// webhookDown is the code with which a webhook gives no review.
const webhookDown = -1

func (w *webhook) deny(request string, code int32) { w.rule.Store(&denial{request, code}) }

func (w *webhook) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	var review reviewv1.AdmissionReview
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		return
	}
	rule, asked := w.rule.Load(), review.Request
	denies := rule.request == fmt.Sprint(asked.Operation, " ", asked.Resource.Resource, asked.SubResource)
	if denies {
		w.denials.Add(1)
	}
	if denies && rule.code == webhookDown {
		http.Error(out, "not today", http.StatusBadGateway)
		return
	}
	review.Response = &reviewv1.AdmissionResponse{UID: asked.UID, Allowed: !denies, Result: &metav1.Status{Code: rule.code, Message: fmt.Sprintf("not today (%d)", w.denials.Load())}}
	_ = json.NewEncoder(out).Encode(review)
}

// newWebhook returns when the API server calls the webhook.
func newWebhook(t *testing.T, ns string) *webhook {
	t.Helper()
	w := &webhook{}
	w.deny("CREATE configmaps", 0)
	server := httptest.NewTLSServer(w)
	t.Cleanup(server.Close)
	config := &admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: ns}, Webhooks: []admissionv1.ValidatingWebhook{{
		Name: "policy.example.com", AdmissionReviewVersions: []string{"v1"}, SideEffects: new(admissionv1.SideEffectClassNone), TimeoutSeconds: new(int32(30)),
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: ns}},
		ClientConfig: admissionv1.WebhookClientConfig{URL: &server.URL,
			CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})},
		Rules: []admissionv1.RuleWithOperations{{Operations: []admissionv1.OperationType{admissionv1.OperationAll}, Rule: admissionv1.Rule{
			APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"*", "workerpools/scale", "workerpools/status"}, Scope: new(admissionv1.NamespacedScope),
		}}},
	}}}
	create(t, config)
	eventually(t, "the webhook acts", func(c *complaints) {
		probe := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "probe"}}
		assert.ErrorContains(c, api.Create(t.Context(), probe, client.DryRunAll), "not today")
	})
	w.denials.Store(0)
	return w
}

// requireCondition checks a condition of an object as it is now, and returns its message.
func requireCondition(t *testing.T, object client.Object, conditionType, want string, why ...any) string {
	t.Helper()
	read(t, object.GetNamespace(), object.GetName(), object)
	c := meta.FindStatusCondition(conditionsOf(object), conditionType)
	require.NotNil(t, c, why...)
	require.Equal(t, want, string(c.Status)+" "+c.Reason, why...)
	return c.Message
}

// Kyverno gives no code, which the API server turns into 400. With 404 and 409, a denial looks like a race.
func TestDenialReachesAConditionWhateverItsCode(t *testing.T) {
	t.Parallel()
	codes := []int32{0, 404, 409, webhookDown, 403, 429, 503}
	if testing.Short() {
		codes = codes[:4]
	}
	ns := namespace(t)
	hook, now := newWebhook(t, ns), stopped()
	producers, pools := producerReconciler(api, now), poolReconciler(api, now)
	for i, code := range codes {
		name := fmt.Sprint("case", i)
		producer, pool := newProducer(ns, name), newPool(ns, name, name, 1)
		pool.Spec.Eviction.Safe = v1alpha1.EvictionSafeNever
		create(t, producer, pool)
		refused := func(request, reason string, pods int) {
			t.Helper()
			hook.deny(request, code)
			now.SetTime(now.Now().Add(time.Minute))
			reconcile(t, pools, pool)
			message := requireCondition(t, pool, "Degraded", "True "+reason, "%s with %d", request, code)
			require.Contains(t, message, `webhook "policy.example.com"`, "%s with %d", request, code)
			require.Len(t, podsOf(t.Context(), t, ns, name), pods, "%s with %d", request, code)
		}

		hook.deny("CREATE deployments", code)
		_, err := producers.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(producer)})
		require.NoError(t, err, code)
		require.Contains(t, requireCondition(t, producer, "Degraded", "True ChildFailed", code), "not today")

		refused("CREATE poddisruptionbudgets", "ChildFailed", 1)
		scale(t, pool, 2)
		refused("CREATE pods", "PodForbidden", 1)
		setImage(t, pool, "example.com/worker:2")
		refused("CREATE controllerrevisions", "ChildFailed", 2)
		scale(t, pool, 0)
		refused("DELETE pods", "ChildFailed", 2)
		change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeAlways })
		refused("DELETE poddisruptionbudgets", "ChildFailed", 0)
	}
}

// A failed pod that may not be deleted keeps its place. Else the pool would grow with each failure.
func TestPoolGrowsBesideAPodThatItMayNotDelete(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	hook := newWebhook(t, ns)
	o, _ := operator(t, ns)
	pool := poolWithPods(t, ns, 2)
	hook.deny("DELETE pods", 0)
	report(t, podsOf(t.Context(), t, ns, "pool")["pool-0"], func(s *corev1.PodStatus) { s.Phase = corev1.PodFailed })
	require.Contains(t, waitForCondition(t, pool, "Degraded", "True ChildFailed"), "delete pod pool-0")
	scale(t, pool, 3)
	waitForPods(t, ns, "pool", "pool-0", "pool-1", "pool-2")
	reconcileAll(t, o)
	require.Equal(t, int64(3), o.podCreates.Load())

	hook.deny("UPDATE pods", 0)
	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Eviction.Safe = v1alpha1.EvictionSafeAlways })
	makeReady(t, waitForPods(t, ns, "pool", "pool-1", "pool-2", "pool-3"), "pool-2", "pool-3")
	quiet(t, o)
	require.Regexp(t, "failed to update the eviction annotations .* not today", requireCondition(t, pool, "Ready", "True Ready"))
}

func TestPoolScalesAlthoughItsScaleIsDenied(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	newWebhook(t, ns).deny("UPDATE workerpoolsscale", 0)
	o, _ := operator(t, ns)
	pool, producer := autoscaled(ns, 2, 3), working(t, ns)
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	pods := waitForPods(t, ns, "pool", "pool-0", "pool-1")
	start(t, producer, pods, "pool-0", 0)
	start(t, producer, pods, "pool-1", 0)
	waitForCondition(t, pool, "Ready", "True Ready")
	reconcileAll(t, o)
	require.Regexp(t, "failed to write spec.replicas: .* not today", requireCondition(t, pool, "Ready", "True Ready"))
	require.Equal(t, int32(2), pool.Status.LastDecision.Desired)
}

// A webhook that hangs holds each write until its time-out.
func TestFailedWebhookIsCalledOnceInABackoff(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	hook, now := newWebhook(t, ns), stopped()
	cache := &lagging{Client: api}
	r, pool := poolReconciler(cache, now), newPool(ns, "pool", "jobs", 5)
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	reconcile(t, r, pool)
	cache.catchUp(t, ns)
	hook.deny("DELETE pods", webhookDown)
	scale(t, pool, 0)
	reconcile(t, r, pool)
	reconcile(t, r, pool)
	require.Equal(t, int64(1), hook.denials.Load())
	requireCondition(t, pool, "Degraded", "True ChildFailed")

	hook.deny("", 0)
	now.SetTime(now.Now().Add(time.Second))
	reconcile(t, r, pool)
	require.Empty(t, podsOf(t.Context(), t, ns, "pool"))
	requireCondition(t, pool, "Degraded", "False AsExpected")
}

func TestRefusalStaysInTheStatusWhileTheCacheLags(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	hook, now := newWebhook(t, ns), stopped()
	cache := &lagging{Client: api}
	r, pool := poolReconciler(cache, now), newPool(ns, "pool", "jobs", 0)
	pool.Spec.RevisionHistoryLimit = new(int32(0))
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	reconcile(t, r, pool)
	first := pool.Spec.Template.Spec.Containers[0].Image
	setImage(t, pool, "example.com/worker:2")
	reconcile(t, r, pool)
	hook.deny("DELETE controllerrevisions", 0)
	setImage(t, pool, first) // the second template is then no way back
	scale(t, pool, 1)
	for range 2 { // the cache lacks the new pod the second time, and no deletion is planned
		reconcile(t, r, pool)
		requireCondition(t, pool, "Degraded", "True ChildFailed")
		now.SetTime(now.Now().Add(2 * time.Second))
	}
}

// Each write of the status causes a reconcile, so a new text in each must not cause a write.
func TestChangingTextOfARefusalWaits(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	hook, producer := newWebhook(t, ns), newProducer(ns, "jobs")
	r := producerReconciler(api, stopped())
	create(t, producer)
	for range 2 {
		hook.deny("CREATE deployments", 0)
		_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(producer)})
		require.NoError(t, err)
		require.Contains(t, requireCondition(t, producer, "Degraded", "True ChildFailed"), "not today (1)")
	}
}

func TestRefusedStatusIsAnEvent(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	newWebhook(t, ns).deny("UPDATE workerpoolsstatus", http.StatusNotFound)
	r, pool := poolReconciler(api, stopped()), newPool(ns, "pool", "jobs", 0)
	create(t, pool)
	_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(pool)})
	require.Error(t, err)
	require.Regexp(t, "Warning ChildFailed write status .* not today", recorded(r.Recorder))
}

// A Producer's template may have fields that are newer than the cluster. The API server answers those with 500.
func TestUndeclaredFieldIsARefusal(t *testing.T) {
	t.Parallel()
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: namespace(t), Name: "x"}}
	patch := `{"apiVersion": "v1", "kind": "Service", "spec": {"newer": true}}`
	err := api.Patch(t.Context(), service, client.RawPatch(types.ApplyPatchType, []byte(patch)), client.FieldOwner("test"))
	require.ErrorContains(t, err, "field not declared in schema")
	require.True(t, apply.Refused(err))
}

func TestPoolWarnsOfFieldsThatItsPodsLose(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, template := podsAndLabels()
	policy(t, ns, "", "pods", `[JSONPatch{op: "add", path: "/spec/hostname", value: "x"}, JSONPatch{op: "remove", path: "/spec/hostname"},
		JSONPatch{op: "add", path: "/spec/subdomain", value: "added"}, JSONPatch{op: "replace", path: "/spec/containers/0/image", value: "mirror"}]`,
		&corev1.Pod{Spec: template.Spec}, func(o client.Object) bool { return o.(*corev1.Pod).Spec.Subdomain != "" })
	r, pool := poolReconciler(api, stopped()), newPool(ns, "pool", "jobs", 1)
	createWithKeys(t, newProducer(ns, "jobs"), pool)
	reconcile(t, r, pool)
	require.NotContains(t, recorded(r.Recorder), "Warning", "added and changed values are no loss")

	change(t, pool, func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.Hostname = "lost" })
	reconcile(t, r, pool)
	require.Regexp(t, "Warning FieldsOverridden new pods lack fields of the template.*: spec.hostname\n", recorded(r.Recorder))
}
