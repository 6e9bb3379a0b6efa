package elastic

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

func TestFailedReportOfAnEndedPodIsRepeated(t *testing.T) {
	producer := controltest.New()
	producer.Hold("a", 1)
	port, _ := producer.Serve(t)
	client, err := control.Dial(fmt.Sprint("passthrough:///127.0.0.1:", port), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer client.Close()
	l := &link{
		connection: &connection{client: client}, snapshot: &control.Snapshot{}, heard: time.Now().Add(time.Hour), // never stale
		holdings: map[types.UID]*holding{"a": {}}, ended: []types.UID{"a", "not listed any more"},
	}
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	l.reportEnds(canceled)
	require.Equal(t, []types.UID{"a"}, l.ended)
	require.NotZero(t, l.reportAt)

	await.True(t, "the report", func() bool {
		l.reportAt = time.Time{}
		l.reportEnds(t.Context())
		return len(l.ended) == 0
	})
	s, err := producer.Inspect(t.Context())
	require.NoError(t, err)
	require.Empty(t, s.Workers)
}
