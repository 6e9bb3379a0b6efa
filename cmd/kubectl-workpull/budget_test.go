package main

import (
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

// checkBudgets puts pools of two Producers into a budget in shop. It shares the API server of the other commands' test,
// in which Bob may list everything but budgets, and forward no port.
func (c cluster) checkBudgets(shop cluster) {
	const (
		ours  = "workpull.dev/v1alpha1"
		pool  = `spec: {producerRef: {name: %s}, budget: {name: gpus}, autoscaling: {maxReplicas: 6}, template: {spec: {containers: [{name: worker, image: x}]}}}`
		table = `POOL     PRODUCER  NEED  SHARE  USED
llama    jobs      6     2      3
whisper  audio     3     2      1
`
		amounts = " has a limit of 4 nvidia.com/gpu. Its pools need 9 and use 4.\n"
	)
	shop.put(ours, "WorkerPool", "llama", fmt.Sprintf(pool, "jobs"))
	shop.put(ours, "WorkerPool", "whisper", fmt.Sprintf(pool, "audio"))
	c.put(ours, "WorkerBudget", "gpus", `spec: {limit: 77}`) // no pool of this namespace names it
	require.Regexp(c, "^llama has .*\n(.*\n)*WorkerBudget gpus: it cannot be read: .*forbidden", c.do(0, "explain pool/llama -n shop --as bob"))

	c.put("rbac.authorization.k8s.io/v1", "ClusterRole", "budgets", `rules: [{apiGroups: [workpull.dev], resources: [workerbudgets], verbs: [list]}]`)
	c.put("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "budgets", `roleRef: {kind: ClusterRole, name: budgets}, subjects: [{kind: User, name: bob}]`)
	await.True(c, "Bob may list budgets", func() bool {
		return strings.HasSuffix(c.do(0, "top -A --as bob"), "\n\nWorkerBudget gpus in shop: it does not exist\n")
	})

	shop.put(ours, "WorkerBudget", "gpus", `spec: {resource: nvidia.com/gpu, limit: 4}`)
	require.Contains(c, c.do(0, "top -n shop --as bob"), "WorkerBudget gpus has a limit of 4 nvidia.com/gpu.\n  the operator has not seen the latest spec yet\n")
	shop.put(ours, "WorkerBudget", "gpus", `status: {observedGeneration: 1, need: 9, used: 4, `+conditions(1, "Ready True Ready")+`, pools: [
		{name: llama, producer: jobs, need: 6, share: 2, used: 3}, {name: whisper, producer: audio, need: 3, share: 2, used: 1}]}`)
	for _, command := range []string{"top", "top jobs", "explain jobs", "explain pool/whisper"} {
		_, budget, _ := strings.Cut(c.do(0, command+" -n shop --as bob"), "\n\nWorkerBudget gpus")
		require.Equal(c, amounts+table, budget, command)
	}
	require.Contains(c, c.do(0, "top -A --as bob"), "\n\nWorkerBudget gpus in shop"+amounts+table)
	require.Contains(c, c.do(0, "top -n shop --as bob -o json"), `"budget":{"name":"gpus","resource":"nvidia.com/gpu","limit":"4","need":"9","used":"4","pools":[{"name":"llama"`)
	require.NotContains(c, strings.ToLower(c.do(0, "top --as bob")+c.do(0, "top --as bob -o json")), "budget")

	shop.put(ours, "WorkerBudget", "gpus", "status: {"+conditions(1, "Ready False MinimumsExceedBudget")+"}")
	require.Contains(c, c.do(0, "top -n shop --as bob"), amounts+"  the cause\n"+table)
}
