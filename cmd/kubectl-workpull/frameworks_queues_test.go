package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
)

func TestFrameworksSendDjangosQueuesToTheirLanesAndProducers(t *testing.T) {
	a := newApplication(t, 1)
	require.NoError(t, os.Mkdir(filepath.Join(a.dir, "keys"), 0o700))
	a.write("lanes", `{"lanes": [{"name": "mails"}, {"name": "imports", "kinds": ["*.read_prices"]}]}`)
	a.run("python3 check_queues.py " + a.guardedProducer("tasks") + " " + a.guardedProducer("billing"))
}

// guardedProducer starts a producer that admits only the key with its name, and returns its URL. Local mode would admit every caller.
func (a application) guardedProducer(name string) string {
	t := a.t
	a.write("keys/"+name, strings.Repeat(name, 8))
	a.write(name+"-callers", fmt.Sprintf(`[{"apiKey": %q, "roles": ["Submit", "Read"]}]`, name))
	environment := map[string]string{
		podenv.Producer: name, podenv.ControlPort: "0", podenv.AdminPort: "0", podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: t.TempDir(),
		podenv.APIKeysDir: filepath.Join(a.dir, "keys"), podenv.CallersFile: filepath.Join(a.dir, name+"-callers"), podenv.LanesFile: filepath.Join(a.dir, "lanes"),
	}
	for _, port := range []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort} {
		environment[port] = strconv.Itoa(testport.Free(t, 1)[0])
	}
	settings := new(producer.Settings)
	require.NoError(t, node.Parse(settings, environment))
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- producer.Run(ctx, settings, slog.New(slog.DiscardHandler)) }()
	t.Cleanup(func() {
		stop()
		assert.NoError(t, await.Value(t, "the producer ends", ended))
	})
	url := "http://127.0.0.1:" + environment[podenv.IntakePort]
	await.True(t, "the producer is ready", func() bool {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
		require.NoError(t, err)
		response, err := http.DefaultClient.Do(request)
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
	return url
}
