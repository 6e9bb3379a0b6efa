package worker

import (
	"context"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/workpull"
)

func start(t *testing.T, system string, port int) *node.Node {
	t.Helper()
	s := &node.Settings{System: system, PodIP: "127.0.0.1", RemotingPort: port}
	n, err := node.Start(await.Context(t), s, node.Options{Role: node.Attached, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	t.Cleanup(func() { n.Stop(context.Background()) })
	return n
}

// The link's greeting finds out which producer is there. Where a name has several
// addresses, such as localhost, the controllers find no producer at any of them.
func TestLinkGoesToTheOtherProducer(t *testing.T) {
	ports := testport.Free(t, 3)
	start(t, "workpull-other", ports[1])
	l := &locator{
		system: start(t, "workpull-test", ports[0]).System, host: "localhost", port: ports[1], endpoint: "thumbs",
		lookup: func(context.Context, string) ([]string, error) { return []string{"127.0.0.1", "127.0.0.1"}, nil },
	}
	// As in a worker's process: the first endpoint sets how the system's questions travel.
	_, err := workpull.Spawn(t.Context(), l.system, "worker", new(endpoint), append(node.SpawnOptions(),
		workpull.AsReliableWorkPullingWorker(l.endpoint, workpull.WithReliableRemoteProducerFunc(l.find)))...)
	require.NoError(t, err)
	await.Until(t, "the other producer's address is found", func() error { // an answer may come too late
		host, err := l.findLink(t.Context())
		if err == nil {
			require.Equal(t, "127.0.0.1", host)
		}
		return err
	})
	_, err = l.findHost(t.Context())
	require.ErrorContains(t, err, "producer not found at any of the 2 addresses of localhost")

	silent := *l
	silent.port = ports[2] // nobody listens
	_, err = silent.findLink(t.Context())
	require.ErrorContains(t, err, "producer not found at any of the 2 addresses of localhost")
}

func TestOtherProducerNamesTheSetting(t *testing.T) {
	for _, c := range []struct {
		name          string
		system        string // of the worker, when it is set
		reached, want string
	}{
		{"name", "", "workpull-media-icons", `wants producer "thumbs", but the producer at 10.0.0.1:9003 is "icons": change WORKPULL_PRODUCER,`},
		{"namespace", "", "workpull-default-thumbs", `wants producer "workpull-media-thumbs", but the producer at 10.0.0.1:9003 is "workpull-default-thumbs": change WORKPULL_POD_NAMESPACE,`},
		{"name and namespace", "", "workpull-default-icons", `change WORKPULL_SYSTEM,`},
		{"the producer's system is set", "", "mine", `change WORKPULL_SYSTEM,`},
		{"the worker's system is set", "mine", "workpull-media-thumbs", `wants producer "mine", but the producer at 10.0.0.1:9003 is "workpull-media-thumbs": change WORKPULL_SYSTEM,`},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := new(Settings)
			require.NoError(t, node.Parse(s, map[string]string{
				"WORKPULL_PRODUCER": "thumbs", "WORKPULL_POD_NAMESPACE": "media", "WORKPULL_SYSTEM": c.system, "WORKPULL_PRODUCER_HOST": "thumbs",
			}))
			require.ErrorContains(t, s.otherProducer("10.0.0.1", c.reached), c.want)
		})
	}
}
