package producer

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/runtime/internal/podnotes"
)

// Two namespaces of one API server stand for those of two clusters. The queue has the same name in both.
func TestAProducerOfAnotherClusterLeavesTheQueueAlone(t *testing.T) {
	t.Parallel()
	config, folder := sharedAPIServer(t), t.TempDir()
	set := map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: pgtest.Shared(t).Database(t)}
	start := func(pod, namespace string, outage error) *running {
		p, r := inProcess(t, settings(t, set))
		p.database.owner = namespaceOwner(func() (*rest.Config, error) { return config, outage }, namespace, podnotes.Open(folder, pod, p.logger))
		r.runs(t, p)
		return r
	}
	production := start("first", "default", nil)
	production.becomesReady(t, "the first producer is ready")
	production.answers(t, 202, "POST", "/v1/jobs?id=a", "x")

	staging := start("staging", "kube-public", nil)
	await.True(t, "the probe names the cause", func() bool {
		_, text, _ := staging.probe(podenv.ReadinessPath)
		return strings.Contains(text, "belongs to another installation")
	})
	staging.answers(t, 503, "POST", "/v1/jobs?id=b", "x")
	production.answers(t, 202, "POST", "/v1/jobs?id=c", "x")
	require.NoError(t, production.stop())

	for pod, outage := range map[string]error{"of a new Producer": nil, "first": errors.New("the API server is down")} {
		again := start(pod, "default", outage)
		again.becomesReady(t, "the pod "+pod+" is ready")
		require.Equal(t, 2, again.status(t).Waiting)
		require.NoError(t, again.stop())
	}
}
