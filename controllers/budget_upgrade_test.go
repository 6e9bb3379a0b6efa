package controllers_test

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/internal/testing/await"
)

// requireHealing checks an operator that cannot read WorkerBudgets for a cause, before and after a repair.
func requireHealing(t *testing.T, o *running, cause string, repair func()) {
	t.Helper()
	chat := newModel(t, o.ns, "chat", "1", 1)
	waitForFault(t, o, chat.pool, "BudgetUnavailable", "WorkerBudget gpus cannot be read: "+cause)
	create(t, newProducer(o.ns, "jobs"), newPool(o.ns, "pool", "jobs", 1))
	waitForPods(t, o.ns, "pool", "pool-0")
	require.Empty(t, podsOf(t.Context(), t, o.ns, "chat"))

	repair()
	waitForFault(t, o, chat.pool, "BudgetUnavailable", "WorkerBudget gpus does not exist")
	budget := newBudget(o.ns, gpu, "1")
	create(t, budget)
	chat.busy(t, "chat-0") // repair may have waited so long for other tests that the pool counts as starved
	waitForCondition(t, chat.pool, "Degraded", "False AsExpected")
	waitForCondition(t, budget, "Ready", "True Ready")
}

func TestOperatorWorksUntilTheCRDOfBudgetsArrives(t *testing.T) {
	ns := namespace(t)
	crd := envtest.CRDInstallOptions{Paths: []string{filepath.Join("..", "config", "crd", "bases", "workpull.dev_workerbudgets.yaml")}, MaxTime: await.Patience}
	install := sync.OnceFunc(func() {
		_, err := envtest.InstallCRDs(apiConfig, crd)
		require.NoError(t, err)
	})
	t.Cleanup(install)
	require.NoError(t, envtest.UninstallCRDs(apiConfig, crd))
	eventually(t, "the end of the CRD", func(c *complaints) {
		err := api.List(t.Context(), untyped.List(v1alpha1.WorkerBudgetKind))
		assert.True(c, apierrors.IsNotFound(err) || meta.IsNoMatchError(err))
	})

	o, _ := operator(t, ns)
	requireHealing(t, o, "the cluster lacks the CRD workerbudgets.workpull.dev", func() {
		install()
		t.Parallel() // no sooner, because the other tests need the CRD
	})
	lines := o.linesWith(`"error"=.*workerbudget|workerbudget.*"error"=|optional`)
	require.Len(t, lines, 1)
	require.Contains(t, lines[0], "the cluster lacks an optional CRD")
}

// Each watched namespace has a Role of its own. A budget needs the permission only in its namespace.
func TestOperatorWorksUntilItsRoleAllowsBudgets(t *testing.T) {
	t.Parallel()
	ns, other := namespace(t), namespace(t)
	var current rbacv1.ClusterRole
	read(t, "", "workpull-operator", &current)
	earlier := current.DeepCopy().Rules
	for i := range earlier {
		earlier[i].Resources = slices.DeleteFunc(earlier[i].Resources, func(r string) bool { return strings.HasPrefix(r, "workerbudgets") })
	}
	for _, in := range []string{ns, other} {
		name := metav1.ObjectMeta{Namespace: in, Name: "operator"}
		create(t, &rbacv1.Role{ObjectMeta: name, Rules: earlier}, &rbacv1.RoleBinding{
			ObjectMeta: name,
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name.Name},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: ns}},
		})
	}

	o, _ := operatorAs(t, ns, ns, controllers.CacheOptions([]string{ns, other}), controllers.Options{Image: stock.Image, IgnoreNodes: true})
	requireHealing(t, o, "the operator's role may not list workerbudgets", func() {
		change(t, &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "operator"}}, func(r *rbacv1.Role) { r.Rules = current.Rules })
	})
	lines := o.linesWith(`"error"=.*workerbudget|workerbudget.*"error"=`)
	require.Len(t, lines, 2, "one line for each namespace")
	for _, line := range lines {
		require.Contains(t, line, "the operator's role lacks an optional permission")
	}
}
