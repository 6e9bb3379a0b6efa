package metrics

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/workerbudget"
	"github.com/workpull/operator/internal/testing/scrape"
)

func inMail(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: "mail", Name: name}
}

func cores(amount string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(amount)}
}

// sharedCores has a budget with room for four pods. Its one pool has one pod, and needs six.
func sharedCores() *workerbudget.Accounts {
	accounts := workerbudget.NewAccounts(func(types.NamespacedName) {}, func(types.NamespacedName) {})
	accounts.Define(inMail("cores"), &v1alpha1.WorkerBudgetSpec{Resource: corev1.ResourceCPU, Limit: resource.MustParse("2200m")})
	accounts.Observe(inMail("mailers"), workerbudget.Pool{Budget: "cores", Weight: 1, Producer: "jobs", Pod: cores("500m"), Used: cores("500m")})
	accounts.Expect(inMail("cores"), nil)
	accounts.Ask(inMail("mailers"), &workerbudget.Demand{Need: 6, Want: 6, Has: 1}, time.Unix(1, 0))
	return accounts
}

func TestTheSeriesOfABudgetAreCurrentAndEndWithTheirObjects(t *testing.T) {
	const (
		ofBudget = `{budget="cores",namespace="mail",resource="cpu"}`
		ofMember = `{budget="cores",namespace="mail",pool="mailers",producer="jobs",resource="cpu"}`
	)
	c, _, registry := complete()
	budgets := func() scrape.Samples {
		samples := scrape.Registry(t, registry)
		maps.DeleteFunc(samples, func(name string, _ float64) bool { return !strings.HasPrefix(name, "workpull_budget_") })
		return samples
	}
	require.True(t, c.Budgets.Take(inMail("mailers"), cores("500m")))
	require.Equal(t, scrape.Samples{
		"workpull_budget_limit" + ofBudget: 2.2, "workpull_budget_need" + ofBudget: 3,
		"workpull_budget_pool_need" + ofMember: 3, "workpull_budget_pool_share" + ofMember: 2, "workpull_budget_pool_used" + ofMember: 1,
	}, budgets())

	c.Budgets.Leave(inMail("mailers"))
	require.Equal(t, scrape.Samples{"workpull_budget_limit" + ofBudget: 2.2, "workpull_budget_need" + ofBudget: 0}, budgets())

	c.Budgets.Observe(inMail("mailers"), workerbudget.Pool{Budget: "cores", Weight: 1, Producer: "jobs"})
	c.Budgets.Undefine(inMail("cores"), "does not exist")
	require.Empty(t, budgets())
}
