package producer

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
)

// BenchmarkSubmit stores jobs of 200 bytes in the embedded queue, without workers.
func BenchmarkSubmit(b *testing.B) {
	payload := `"` + strings.Repeat("x", 198) + `"`
	for _, clients := range []int{1, 64} {
		b.Run(fmt.Sprintf("single/clients=%d", clients), func(b *testing.B) {
			post := embeddedIntake(b)
			for b.Loop() {
				var group errgroup.Group
				group.SetLimit(clients)
				for range 1000 {
					group.Go(func() error { return post("/v1/jobs", payload) })
				}
				require.NoError(b, group.Wait())
			}
			b.ReportMetric(float64(b.N*1000)/b.Elapsed().Seconds(), "jobs/s")
		})
	}
	for _, lines := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprintf("batch/lines=%d", lines), func(b *testing.B) {
			post, file := embeddedIntake(b), strings.Repeat(`{"json":`+payload+"}\n", lines)
			for b.Loop() {
				require.NoError(b, post("/v1/batch", file))
			}
			b.ReportMetric(float64(b.N*lines)/b.Elapsed().Seconds(), "jobs/s")
		})
	}
}

// embeddedIntake starts a producer, and returns a function that posts to it.
func embeddedIntake(b *testing.B) func(path, body string) error {
	return benchIntake(b, map[string]string{podenv.MaxPending: "10000000", podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: b.TempDir()})
}

// benchIntake is embeddedIntake for other settings, to which it adds the ports.
func benchIntake(b *testing.B, given map[string]string) func(path, body string) error {
	given[podenv.Producer], given[podenv.ControlPort] = "bench", "0"
	for _, name := range []string{podenv.AdminPort, podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.IntakePort, podenv.HealthPort} {
		given[name] = strconv.Itoa(testport.Free(b, 1)[0])
	}
	s := new(Settings)
	require.NoError(b, node.Parse(s, given))
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, s, slog.New(slog.DiscardHandler)) }()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	b.Cleanup(func() {
		client.CloseIdleConnections()
		cancel()
		require.NoError(b, ends(ended))
	})
	post := func(path, body string) error {
		response, err := client.Post("http://127.0.0.1:"+given[podenv.IntakePort]+path, "application/json", strings.NewReader(body))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if _, err = io.Copy(io.Discard, response.Body); err == nil && response.StatusCode >= 300 {
			return fmt.Errorf("post to %s: %s", path, response.Status)
		}
		return err
	}
	await.Until(b, "the producer accepts jobs", func() error { return post("/v1/jobs", "") })
	return post
}
