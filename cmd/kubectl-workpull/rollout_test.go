package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/site"
)

func TestARestartCountsOnlyThePeriodicEntriesOfClientsAsALoss(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "periodic: [{name: digest, every: 24h}]", "")
	ctx := await.Context(t)
	where, err := site.OpenURL(ctx, p.status.Load().Producers[0].URL, httpapi.Client{})
	require.NoError(t, err)
	loss, harmless := lossOf(ctx, where, "jobs")
	require.True(t, harmless, loss)

	producer, err := where.Producer(ctx, "jobs")
	require.NoError(t, err)
	_, err = producer.Schedule(ctx, "report", []byte(`{"every": "24h"}`))
	require.NoError(t, err)
	loss, harmless = lossOf(ctx, where, "jobs")
	require.False(t, harmless)
	require.Contains(t, loss, `the periodic entries that clients have made, such as "report"`)
}
