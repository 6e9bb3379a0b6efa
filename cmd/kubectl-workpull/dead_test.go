package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/dev"
	"github.com/workpull/operator/job"
)

func TestDeadJobsAreExplainedOnceAndListedOnTheIntakesPort(t *testing.T) {
	p := start(t, project(t, `replicas: 1, worker: {handler: {exec: {command: [sh, -c, 'echo no recipient >&2; exit 65']}}}`))
	p.submitJSON("a", "")
	url := p.status.Load().Producers[0].URL + "/v1/reasons"
	advice := "Producer jobs has dead jobs. See why: curl " + url + "\n"
	p.awaitLog(advice)
	p.submitJSON("b", "")
	p.until("two dead jobs", func(s dev.ProducerStatus, _ []dev.WorkerStatus) bool { return s.Jobs != nil && s.Jobs.Dead == 2 })
	require.Equal(t, 1, strings.Count(p.log(), advice))

	response, err := http.Get(url)
	require.NoError(t, err)
	defer response.Body.Close()
	var answer job.Reasons
	require.NoError(t, json.NewDecoder(response.Body).Decode(&answer))
	require.Len(t, answer.Reasons, 1)
	require.Equal(t, 2, answer.Reasons[0].Count)
	require.Contains(t, answer.Reasons[0].Reason, "no recipient")
}
