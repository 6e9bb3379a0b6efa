package producer

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

var historyJobs = flag.Int64("history-jobs", 10_000_000, "number of finished jobs in BenchmarkHistory")

// busyProducer has a worker with an empty handler. Its jobs have 70 kinds and 100,000 groups, and each ten-thousandth has a tag.
type busyProducer struct {
	b               *testing.B
	post            func(path, body string) error
	admin           string
	submitted, done atomic.Int64
}

func newBusyProducer(b *testing.B, given map[string]string) *busyProducer {
	p := &busyProducer{b: b, post: benchIntake(b, given)}
	p.admin = "http://localhost:" + given[podenv.AdminPort]
	ports := testport.Free(b, 2)
	environment := map[string]string{
		podenv.Producer: "bench", podenv.ProducerHost: "127.0.0.1", node.ProducerPort: given[podenv.RemotingPort], podenv.LinkPort: given[podenv.LinkPort],
		podenv.RemotingPort: strconv.Itoa(ports[0]), podenv.HealthPort: strconv.Itoa(ports[1]), podenv.PodName: "worker", podenv.PodUID: "uid", podenv.Concurrency: "8",
	}
	ended := make(chan error, 1)
	go func() {
		handle := func(context.Context, *worker.Job) error { p.done.Add(1); return nil }
		ended <- worker.Run(b.Context(), handle, worker.WithEnvironment(environment), worker.WithLogger(slog.New(slog.DiscardHandler)))
	}()
	b.Cleanup(func() { require.NoError(b, ends(ended)) })
	return p
}

// run returns the rate at which some jobs run.
func (p *busyProducer) run(jobs int64) float64 {
	began, until := time.Now(), p.submitted.Load()+jobs
	var clients errgroup.Group
	for clients.SetLimit(2); p.submitted.Load() < until; {
		for p.submitted.Load()-p.done.Load() > 20_000 {
			time.Sleep(time.Millisecond)
		}
		var file strings.Builder
		for range 1000 {
			n, tag := p.submitted.Add(1), ""
			if n%10_000 == 0 {
				tag = fmt.Sprintf(`,"tag":"scan-%d"`, n/1_000_000)
			}
			fmt.Fprintf(&file, `{"text":"x","group":"customer-%d","header":{"kind":"kind-%d"}%s}`+"\n", n*7919%100_000, n%70, tag)
		}
		clients.Go(func() error { return p.post("/v1/batch", file.String()) })
	}
	require.NoError(p.b, clients.Wait())
	for p.done.Load() < until {
		time.Sleep(time.Millisecond)
	}
	return float64(jobs) / time.Since(began).Seconds()
}

// search returns the time for a first page.
func (p *busyProducer) search(selection string) (time.Duration, error) {
	began := time.Now()
	response, err := http.Get(p.admin + "/v1/jobs?state=confirmed&" + selection)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	if err == nil && !strings.Contains(string(page), `"id"`) {
		err = fmt.Errorf("the first page of %s is %s", selection, page)
	}
	return time.Since(began), err
}

// BenchmarkHistory runs ten million jobs, and then further ones with and without a client that searches without a pause.
// It reports the slowest first page of each search, and the median share of the rate that is left beside them. Jobs
// with groups are not buffered at workers, so it takes about 20 minutes for each queue.
func BenchmarkHistory(b *testing.B) {
	for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
		b.Run(queue, func(b *testing.B) {
			given := map[string]string{podenv.Queue: queue, podenv.QueueDir: b.TempDir()}
			if queue == podenv.QueuePostgres {
				given[podenv.QueueURL] = pgtest.Shared(b).Database(b)
			}
			p := newBusyProducer(b, given)
			p.run(*historyJobs / 10)
			early := "from=" + time.Now().Add(-3*time.Second).UTC().Format(time.RFC3339) + "&to=" + time.Now().UTC().Format(time.RFC3339)
			b.ReportMetric(p.run(*historyJobs/10*9), "jobs/s")
			searches := map[string]string{"group": "group=customer-17", "tag": "tag=scan-0&from=1d", "kind": "kind=kind-5", "time": early}
			slowest := map[string]time.Duration{}
			var shares []float64
			for range 15 {
				alone := p.run(30_000)
				var searcher errgroup.Group
				var over atomic.Bool
				searcher.Go(func() error {
					for !over.Load() {
						for name, selection := range searches {
							took, err := p.search(selection)
							if slowest[name] = max(slowest[name], took); err != nil {
								return err
							}
						}
					}
					return nil
				})
				shares = append(shares, p.run(30_000)/alone)
				over.Store(true)
				require.NoError(b, searcher.Wait())
			}
			for name, took := range slowest {
				b.ReportMetric(float64(took.Milliseconds()), name+"-ms")
			}
			slices.Sort(shares)
			b.ReportMetric(shares[len(shares)/2], "share")
		})
	}
}
