package dev

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// Scripts rely on these names.
func TestStatusAsJSON(t *testing.T) {
	process := ProcessStatus{Name: "n", State: Busy, PID: 7, Restarts: 1, LastExit: "x", Since: time.Unix(0, 0).UTC()}
	text, err := json.Marshal(Status{
		Producers: []ProducerStatus{{process, "url", "dir", 9004, &Jobs{Waiting: 1, Running: 2, Delayed: 3, Scheduled: 6, Dead: 4, Done: 5}}},
		Pools:     []PoolStatus{{"w", "n", true, 2, "MaxReplicas", "Why.", []WorkerStatus{{process, "u", []string{"a"}}}, "b", "Overlap.", 120}},
		Page:      "p",
	})
	require.NoError(t, err)
	require.JSONEq(t, `{
		"producers": [{"name": "n", "state": "Busy", "pid": 7, "restarts": 1, "lastExit": "x", "since": "1970-01-01T00:00:00Z",
			"url": "url", "queueDir": "dir", "controlPort": 9004,
			"jobs": {"waiting": 1, "running": 2, "delayed": 3, "scheduled": 6, "dead": 4, "done": 5}}],
		"pools": [{"name": "w", "producer": "n", "suspended": true, "desired": 2, "limitedBy": "MaxReplicas", "message": "Why.",
			"workers": [{"name": "n", "state": "Busy", "pid": 7, "restarts": 1, "lastExit": "x", "since": "1970-01-01T00:00:00Z",
				"uid": "u", "running": ["a"]}], "budget": "b", "laneFault": "Overlap.", "idleTimeoutSeconds": 120}],
		"page": "p"}`, string(text))
}

func TestTableShowsUnknownCountsAndEscapesJobIDs(t *testing.T) {
	s := Status{
		Producers: []ProducerStatus{{ProcessStatus: ProcessStatus{Name: "jobs", State: NotReady}, URL: "url"}},
		Pools: []PoolStatus{{Name: "w", Desired: 2, Message: "Why.", Workers: []WorkerStatus{
			{ProcessStatus: ProcessStatus{Name: "w-0", State: Busy, PID: 7}, Running: []string{"a", "b\n"}},
			{ProcessStatus: ProcessStatus{Name: "w-1", State: Failing, Restarts: 3}},
		}}},
	}
	require.Equal(t, `
PRODUCER  STATE     WAITING  RUNNING  DELAYED  DEAD  DONE  URL
jobs      NotReady  -        -        -        -     -     url

POOL  DESIRED  BUSY  IDLE
w     2        1     0
w: Why.

WORKER  STATE    PID  RESTARTS  JOBS
w-0     Busy     7    0         a, b\n
w-1     Failing  -    3         -`, strings.Join(s.table(), "\n"))
}

func TestTableShowsScheduledJobs(t *testing.T) {
	s := Status{Producers: []ProducerStatus{{ProcessStatus: ProcessStatus{Name: "mails"}, Jobs: &Jobs{Scheduled: 6}}}}
	require.Contains(t, s.table(), "mails: 6 scheduled")
}

func TestTableShowsBudgetsAndTheirProblems(t *testing.T) {
	s := Status{Budgets: []v1alpha1.WorkerBudget{{
		ObjectMeta: metav1.ObjectMeta{Name: "ram"},
		Spec:       v1alpha1.WorkerBudgetSpec{Resource: "memory", Limit: resource.MustParse("4Gi")},
		Status: v1alpha1.WorkerBudgetStatus{
			Used: new(resource.MustParse("3Gi")), Need: new(resource.MustParse("6Gi")),
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: "why"}},
		},
	}}}
	require.Equal(t, `
BUDGET  RESOURCE  LIMIT  USED  NEED
ram     memory    4Gi    3Gi   6Gi
ram: why.`, strings.Join(s.table(), "\n"))
}
