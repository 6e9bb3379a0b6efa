package controllers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// applySecurity applies Producer jobs with these fields in spec.security.
func applySecurity(t *testing.T, ns, fields string) {
	t.Helper()
	p := manifest(t, ns, typedProducer("security: {"+fields+"}"))
	require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.ApplyPatchType, asJSON(t, p)), client.FieldOwner("kubectl")))
}

func waitForPolicies(t *testing.T, ns string, want ...string) []networkingv1.NetworkPolicy {
	t.Helper()
	var list networkingv1.NetworkPolicyList
	eventually(t, "NetworkPolicies "+strings.Join(want, " "), func(c *complaints) {
		assert.NoError(c, api.List(t.Context(), &list, client.InNamespace(ns)))
		var names []string
		for _, policy := range list.Items {
			names = append(names, policy.Name)
		}
		assert.Equal(c, want, names)
	})
	return list.Items
}

func TestNetworkPoliciesFollowTheProducer(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns)
	applySecurity(t, ns, "")
	quiet(t, o)
	require.Equal(t, map[string]string{v1alpha1.LabelProducer: "jobs", v1alpha1.LabelHandlerPort: v1alpha1.HandlerPortClosed},
		waitForPolicies(t, ns, "jobs-handlers")[0].Spec.PodSelector.MatchLabels)
	var before, after appsv1.Deployment
	read(t, ns, "jobs-producer", &before)

	applySecurity(t, ns, "networkPolicy: {intakeFrom: [{ipBlock: {cidr: 10.0.0.0/8}}]}")
	made := waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
	require.Contains(t, made[0].String(), "10.0.0.0/8")
	applySecurity(t, ns, "networkPolicy: {}") // removes the object's last field
	eventually(t, "the client removed", func(c *complaints) {
		made = waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
		assert.NotContains(c, made[0].String(), "10.0.0.0/8")
	})
	quiet(t, o)

	require.NoError(t, api.Delete(t.Context(), &made[1]))
	waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
	change(t, made[0].DeepCopy(), func(p *networkingv1.NetworkPolicy) {
		p.Spec.Ingress = append(p.Spec.Ingress, networkingv1.NetworkPolicyIngressRule{})
		p.Spec.PodSelector.MatchLabels["matches"] = "nothing"
	})
	eventually(t, "the change undone", func(c *complaints) {
		var policy networkingv1.NetworkPolicy
		read(t, ns, "jobs-producer", &policy)
		assert.Equal(c, made[0].Spec, policy.Spec)
	})

	applySecurity(t, ns, "networkPolicy: {intakeFrom: [{podSelector: {matchLabels: {app: a b}}}]}")
	waitForCondition(t, newProducer(ns, "jobs"), v1alpha1.ConditionReady, "False InvalidSpec")
	require.Equal(t, made[0].Spec, waitForPolicies(t, ns, "jobs-producer", "jobs-workers")[0].Spec, "a mistake opens nothing")

	stop()
	applySecurity(t, ns, "")
	operator(t, ns)
	waitForPolicies(t, ns, "jobs-handlers")
	p := &v1alpha1.Producer{}
	read(t, ns, "jobs", p)
	eventually(t, "an event that names the deleted policies", func(c *complaints) {
		assert.Contains(c, strings.Join(eventsOf(t, c, p, v1alpha1.EventChildDeleted), "\n"), "NetworkPolicy jobs-producer, NetworkPolicy jobs-workers")
	})
	read(t, ns, "jobs-producer", &after)
	require.Equal(t, before.ResourceVersion, after.ResourceVersion, "no pod is replaced")
}

func TestWorkersKeepTheirIPv6ProbesWhileTheProducerHasNoPod(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	worker := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "worker", Labels: map[string]string{
			v1alpha1.LabelProducer: "jobs", v1alpha1.LabelComponent: v1alpha1.ComponentWorker,
		}},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "worker", Image: "worker"}}},
	}
	create(t, worker)
	worker.Status.PodIP = "fd00::1"
	require.NoError(t, api.Status().Update(t.Context(), worker))
	operator(t, ns)
	applySecurity(t, ns, "networkPolicy: {}")
	require.Contains(t, waitForPolicies(t, ns, "jobs-producer", "jobs-workers")[1].String(), "fd16:9254:")
}

func TestNetworkPoliciesOfUsersStay(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	plain := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-producer"}}
	labeled := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{
		Namespace: ns, Name: "jobs-workers", Labels: map[string]string{v1alpha1.LabelProducer: "jobs"},
	}}
	create(t, plain, labeled)
	o, _ := operator(t, ns)
	applySecurity(t, ns, "")
	quiet(t, o)
	waitForPolicies(t, ns, "jobs-handlers", "jobs-producer", "jobs-workers")

	applySecurity(t, ns, "networkPolicy: {}")
	require.Contains(t, waitForCondition(t, newProducer(ns, "jobs"), v1alpha1.ConditionReady, "False NameConflict"), "NetworkPolicy jobs-producer")
	now := waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
	require.Equal(t, plain.ResourceVersion, now[0].ResourceVersion)
	require.NotNil(t, metav1.GetControllerOf(&now[1]), "the policy with the Producer's label is adopted")
}

func TestOperatorWorksWithoutPermissionForNetworkPolicies(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o := restrictedOperator(t, ns, "networkpolicies")
	p := newProducer(ns, "jobs")
	applySecurity(t, ns, "")
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionReady, "False ChildFailed"), "patch and delete networkpolicies")
	waitForTemplate(t, ns, mutualTLS)

	applySecurity(t, ns, "networkPolicy: {}")
	grantPresentRole(t, ns)
	quiet(t, o)
	made := waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "False AsExpected")
	quiet(t, o)
	require.NoError(t, api.Delete(t.Context(), &made[0])) // only the watch can tell the operator
	waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
}

// grantPresentRole gives all permissions of this release to a restrictedOperator.
func grantPresentRole(t *testing.T, ns string) {
	t.Helper()
	var present rbacv1.ClusterRole
	read(t, "", "workpull-operator", &present)
	change(t, &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "operator"}}, func(r *rbacv1.Role) { r.Rules = present.Rules })
}

func TestUnwantedNetworkPoliciesAreDeletedWhenTheRoleAllowsIt(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	applySecurity(t, ns, "networkPolicy: {}")
	r := producerReconciler(api, stopped())
	_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKey{Namespace: ns, Name: "jobs"}})
	require.NoError(t, err)
	require.Regexp(t, "NetworkPolicy jobs-producer, NetworkPolicy jobs-workers, .*Deployment", recorded(r.Recorder), "policies come before pods")

	applySecurity(t, ns, "")
	quiet(t, restrictedOperator(t, ns, "networkpolicies"))
	waitForPolicies(t, ns, "jobs-producer", "jobs-workers")
	grantPresentRole(t, ns)
	waitForPolicies(t, ns, "jobs-handlers")
}

func TestInvalidClientsAreRefused(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	for _, c := range []struct {
		clients, want string
		stored        bool // the API server takes it, and the operator reports it
	}{
		{clients: "{podSelector: {}, namespaceSelector: {}}, {ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}, {ipBlock: {cidr: '::/0'}}"},
		{clients: "", want: "must not be empty"},
		{clients: "{}", want: "either ipBlock, or one or both"},
		{clients: "{podSelector: null}", want: "either ipBlock, or one or both"},
		{clients: "{podSelector: {}, ipBlock: {cidr: 10.0.0.0/8}}", want: "either ipBlock, or one or both"},
		{clients: "{podSelector: {app: shop}}", want: "app"},
		{clients: "{podSelector: {matchLabels: {}}}", want: "must have a label with a value"},
		{clients: "{namespaceSelector: {matchLabels: {}}}", want: "must have a label with a value"},
		{clients: "{ipBlock: {cidr: 10.1.2.3}}", want: "10.1.2.3/32 for one address"},
		{clients: "{ipBlock: {cidr: 10.1.2.3/8}}", want: "without host bits"},
		{clients: "{ipBlock: {cidr: 10.0.0.0/8, except: [a]}}", want: "except[0]"},
		{clients: strings.Join(slices.Repeat([]string{"{podSelector: {}}"}, 65), ", "), want: "at most 64"},
		{clients: "{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}}", want: "inside 10.0.0.0/8", stored: true},
		{clients: "{ipBlock: {cidr: 10.0.0.0/8, except: [10.0.0.0/8]}}", want: "a smaller network", stored: true},
		{clients: "{podSelector: {matchExpressions: [{key: a, operator: in, values: [b]}]}}", want: "must be In, NotIn", stored: true},
		{clients: "{namespaceSelector: {matchLabels: {team: a b}}}", want: "namespaceSelector.matchLabels", stored: true},
	} {
		for _, list := range []string{"intakeFrom", "metricsFrom"} {
			for judge, err := range verdicts(t, ns, typedProducer("security: {networkPolicy: {"+list+": ["+c.clients+"]}}")) {
				if c.want == "" || c.stored && judge == "the API server" {
					assert.NoError(t, err, "%s, about %s", judge, c.clients)
					continue
				}
				assert.ErrorContains(t, err, list, "%s, about %s", judge, c.clients)
				assert.ErrorContains(t, err, c.want, "%s, about %s", judge, c.clients)
			}
		}
	}
}

// A chart writes null for an empty value. The API server drops that label, and the selector would match every namespace.
func TestLabelWithoutAValueDoesNotAdmitAllNamespaces(t *testing.T) {
	t.Parallel()
	p := manifest(t, namespace(t), typedProducer("security: {networkPolicy: {intakeFrom: [{namespaceSelector: {matchLabels: {team: null}}}]}}"))
	require.ErrorContains(t, api.Create(t.Context(), p), "must have a label with a value")
}
