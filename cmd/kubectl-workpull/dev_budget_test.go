package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev"
)

// budgetProject returns a folder with a budget of two GPUs, the pool mailers with one GPU a worker, and the pool large
// of a second Producer.
func budgetProject(t *testing.T, autoscalingOfLarge, requestOfLarge string) string {
	t.Helper()
	const pair = `
---
{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {name: %[1]s}, spec: {queue: {memory: {}}}}
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: %[2]s}
spec:
  producerRef: {name: %[1]s}
  budget: {name: gpus}
  autoscaling: {targetJobsPerSlot: 1, idleTimeoutSeconds: 3600, %[3]s}
  worker: {flowControlWindow: 1}
  drain: {timeout: 1h}
  template: {spec: {containers: [{name: worker, image: model, resources: {limits: {%[4]s}}}]}}
`
	dir := t.TempDir()
	text := "{apiVersion: workpull.dev/v1alpha1, kind: WorkerBudget, metadata: {name: gpus}, spec: {resource: nvidia.com/gpu, limit: 2, minTurnSeconds: 1}}" +
		fmt.Sprintf(pair, "jobs", "mailers", "maxReplicas: 4", "nvidia.com/gpu: 1") + fmt.Sprintf(pair, "other", "large", autoscalingOfLarge, requestOfLarge)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(text), 0o600))
	return dir
}

// runLarge keeps a stopping worker until the file "exit" exists.
const runLarge = `--run=large=TEST_ROLE=worker "$TEST_PROGRAM"; echo leaving; until [ -e exit ]; do sleep 0.05; done`

func TestPlacesOfABudgetChangeHandsWhenProcessesHaveEnded(t *testing.T) {
	t.Parallel()
	p := start(t, budgetProject(t, "maxReplicas: 1", "nvidia.com/gpu: 2"), runWorker, runLarge)
	p.submitToProducer(1, "first")
	p.awaitLog("| start first\n")
	p.submit("a", "b", "c")
	p.awaitBudget("large needs 2, gets 0, has 2 [Busy]; mailers needs 3, gets 2, has 0 []")

	p.finish("first")
	p.awaitLog("| leaving\n")
	p.awaitBudget("large needs 0, gets 0, has 2 [Stopping]; mailers needs 3, gets 2, has 0 []")
	p.finish("exit")
	p.awaitBudget("large needs 0, gets 0, has 0 []; mailers needs 3, gets 2, has 2 [Busy Busy]")

	_, workers := p.workers(2, dev.Busy)
	kill(t, workers[0].PID)
	p.awaitLog("Restarting " + workers[0].Name)
	p.awaitBudget("large needs 0, gets 0, has 0 []; mailers needs 3, gets 2, has 2 [Busy Busy]")

	// The idle workers give way, long before their idle timeout.
	p.finish("a", "b", "c", "second")
	p.submitToProducer(1, "second")
	p.awaitLog("| done second\n")
	require.Equal(t, 1, strings.Count(p.log(), "| start first\n"), "the job was not interrupted")
	require.NotContains(t, p.log(), "mailers-2")
	require.NotContains(t, p.log(), "Ignored in WorkerPool")
}

func TestPoolThatCannotJoinItsBudgetIsNamed(t *testing.T) {
	t.Parallel()
	for request, want := range map[string]string{
		"nvidia.com/gpu: 3": "one pod of pool large requests 3 nvidia.com/gpu, but the limit of WorkerBudget gpus is 2",
		"amd.com/gpu: 1":    "the pods of pool large request no nvidia.com/gpu",
	} {
		p := start(t, budgetProject(t, "maxReplicas: 1", request), runWorker, runLarge)
		require.Equal(t, 1, p.exitCode(), request)
		require.Contains(t, p.log(), want)
	}
}

func TestMinimumsAboveABudgetAreLogged(t *testing.T) {
	t.Parallel()
	p := start(t, budgetProject(t, "minReplicas: 2, maxReplicas: 2", "nvidia.com/gpu: 2"), runWorker, runLarge)
	p.finish("exit")
	p.awaitLog("WorkerBudget gpus: the minReplicas of pool large need 4 nvidia.com/gpu, and the limit is 2")
	p.awaitBudget("large needs 4, gets 2, has 2 [Idle]; mailers needs 0, gets 0, has 0 []")
}

// submitToProducer is submit for the Producer with an index.
func (p *plugin) submitToProducer(index int, id string) {
	p.t.Helper()
	p.until("the producer", func(dev.ProducerStatus, []dev.WorkerStatus) bool {
		return p.status.Load().Producers[index].State == dev.Ready
	})
	response, err := http.Post(p.status.Load().Producers[index].URL+"/v1/jobs?id="+id, "text/plain", strings.NewReader(id))
	require.NoError(p.t, err)
	require.NoError(p.t, response.Body.Close())
	require.Equal(p.t, http.StatusAccepted, response.StatusCode)
}

// awaitBudget waits until the amounts and the workers of the budget's pools read as wanted.
func (p *plugin) awaitBudget(want string) {
	p.t.Helper()
	p.await(want, func() error {
		s := p.status.Load()
		var parts []string
		for _, part := range s.Budgets[0].DeepCopy().Status.Pools {
			var states []string
			for _, w := range s.Pools[slices.IndexFunc(s.Pools, func(pool dev.PoolStatus) bool { return pool.Name == part.Name })].Workers {
				states = append(states, w.State)
			}
			parts = append(parts, fmt.Sprintf("%s needs %s, gets %s, has %s %v", part.Name, &part.Need, &part.Share, &part.Used, states))
		}
		if got := strings.Join(parts, "; "); got != want {
			return fmt.Errorf("the budget is: %s", got)
		}
		return nil
	})
}
