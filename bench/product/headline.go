package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/workpull/operator/bench/internal/load"
	"github.com/workpull/operator/bench/internal/local"
	"github.com/workpull/operator/bench/internal/series"
	"github.com/workpull/operator/bench/internal/stats"
	"github.com/workpull/operator/bench/internal/testbed"
)

// headline begins the name of each measure in this file, so that one expression selects them.
const headline = "headline: "

// emptyNode serves an empty handler with the TypeScript package.
const emptyNode = `node -e 'require("../client/typescript").serve(async () => {})'`

// peer is another job queue, which the program in ../peers runs.
type peer struct{ name, argument string }

var (
	nats       = peer{"NATS unsynced", "nats"}
	natsSynced = peer{"NATS synced", "nats-synced"}
	river      = peer{"River", "river"}
	asynq      = peer{"asynq", "asynq"}
	bullMQ     = peer{"BullMQ", "bullmq"}
)

// rival is a peer in a comparison.
type rival struct {
	peer
	jobs int     // a slow peer gets fewer than Workpull
	goal float64 // of Workpull's rate over the peer's; 0 is none
}

// comparison is one load on Workpull and on its rivals.
type comparison struct {
	name   string
	setup  setup
	load   load.Load
	rivals []rival
}

var comparisons = []comparison{
	{"batches, embedded", setup{}, batches, []rival{{natsSynced, 15_000, 0}, {nats, batches.Jobs, 1}}},
	{"batches, PostgreSQL", setup{postgres: true}, load.Load{Jobs: 100_000, Clients: 1, Batch: 1000}, []rival{{river, 100_000, 2}}},
	{"64 clients, embedded", setup{}, manyClients, []rival{{asynq, manyClients.Jobs, 2}}},
	{"64 clients, PostgreSQL", setup{postgres: true}, manyClients, []rival{{river, 16_000, 5}}},
	{"1 client, embedded", setup{}, oneClient, []rival{{natsSynced, oneClient.Jobs, 1}}},
	{"100 kB, embedded", setup{}, large, []rival{{natsSynced, large.Jobs, 1.5}}},
	{"100 kB, PostgreSQL", setup{postgres: true}, large, []rival{{river, large.Jobs / 2, 3}}},
	{"100 B to 1 MB, embedded", setup{}, mixed, []rival{{natsSynced, mixed.Jobs, 0}}},
	{"100 B to 1 MB, PostgreSQL", setup{postgres: true}, mixed, []rival{{river, mixed.Jobs / 2, 0}}},
	{"Node.js handler", setup{handler: emptyNode}, load.Load{Jobs: 30_000, Clients: 1, Batch: 1000}, []rival{{bullMQ, 30_000, 1.5}}},
}

// bounds has the bound of a comparison, by its name.
var bounds = map[string]*bound{
	"1 client, embedded": {"only HTTP and a sync", `"$BENCH_SELF" ` + syncRole, oneClient, false},
	"100 kB, embedded":   {"only HTTP and a sync", `"$BENCH_SELF" ` + syncRole, large, false},
	"100 kB, PostgreSQL": {"only HTTP and an INSERT", `"$BENCH_SELF" ` + insertRole, large, true},
	"Node.js handler":    {"only its server", emptyNode, load.Load{Jobs: 30_000, Clients: slots, Batch: 1}, false},
}

// lowLoad is fewer than 200 jobs a second.
var lowLoad = load.Load{Jobs: 1000, Clients: 1, Batch: 1, Pause: 5 * time.Millisecond}

func headlineExperiments(at folders) (all []series.Experiment) {
	for _, c := range comparisons {
		all = append(all, c.experiments(at, headline)...)
		if b := bounds[c.name]; b != nil {
			all = append(all, rate(headline+c.name+", "+b.name, func(ctx context.Context, _ *series.Run) ([]float64, error) { return b.measure(ctx, at) }))
		}
	}
	const waits = headline + "submit to start, "
	return append(all,
		single(at, headline+"batches with random ids, embedded", setup{ownIDs: true}, submitToDone(batches)),
		waitExperiment(waits+"embedded", on(at, setup{waits: true}, submitToStart)),
		waitExperiment(waits+natsSynced.name, natsSynced.waits(at)),
		waitExperiment(waits+"PostgreSQL", on(at, setup{waits: true, postgres: true}, submitToStart)),
		waitExperiment(waits+river.name, river.waits(at)),
		series.Experiment{
			Name: headline + "a million waiting",
			Measures: []series.Measure{
				{Name: headline + "a million waiting, producer's peak memory", Unit: "MB", Better: series.Lower, Bar: 400},
				{Name: headline + "a million waiting, restart to accepting", Unit: "s", Better: series.Lower, Bar: 2},
				{Name: headline + "a million waiting, peak memory after the restart", Unit: "MB", Better: series.Lower},
				{Name: headline + "a million waiting, time to submit them", Unit: "s", Better: series.Lower},
			},
			Once: on(at, setup{}, millionWaiting),
		})
}

// experiments returns the runs of the rivals, and then that of Workpull. Their names begin with a prefix.
func (c comparison) experiments(at folders, prefix string) (all []series.Experiment) {
	ours := single(at, prefix+c.name+", Workpull", c.setup, submitToDone(c.load))
	if c.load.Sizes != (load.Sizes{}) {
		ours.Once = on(at, c.setup, withPeak(submitToDone(c.load)))
		ours.Measures = append(ours.Measures, series.Measure{Name: prefix + c.name + ", producer's peak memory", Unit: "MB", Better: series.Lower})
	}
	for _, r := range c.rivals {
		name, l := prefix+c.name+", "+r.name, c.load
		l.Jobs = r.jobs
		all = append(all, rate(name, func(ctx context.Context, _ *series.Run) ([]float64, error) { return r.measure(ctx, at, l) }))
		ours.Measures = append(ours.Measures, series.Measure{
			Name: prefix + c.name + " ÷ " + r.name, Unit: series.Ratio, Better: series.Higher, Bar: r.goal, Of: name,
		})
	}
	return append(all, ours)
}

// measure returns the peer's rate, or the percentiles of its waits if the load has a pause.
func (p peer) measure(ctx context.Context, at folders, l load.Load) (_ []float64, err error) {
	dir, err := os.MkdirTemp(at.stores, "peer-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	args := []string{
		"-dir", dir, "-jobs", strconv.Itoa(l.Jobs), "-clients", strconv.Itoa(l.Clients), "-batch", strconv.Itoa(l.Batch),
		"-least", strconv.Itoa(l.Sizes.Least), "-most", strconv.Itoa(l.Sizes.Most), "-pause", l.Pause.String(),
	}
	if p == river {
		url, stop, failed := testbed.Postgres()
		if failed != nil {
			return nil, failed
		}
		defer func() { err = errors.Join(err, stop()) }()
		args = append(args, "-postgres", url)
	}
	command := exec.CommandContext(ctx, at.peers, append(args, p.argument)...)
	command.Stderr, command.SysProcAttr = os.Stderr, series.Orphaned
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("run %s (make bench-product builds the peers): %w", p.name, err)
	}
	if l.Pause > 0 {
		return percentiles(dir)
	}
	seconds, err := strconv.ParseFloat(strings.TrimSpace(string(output)), 64)
	return []float64{float64(l.Jobs) / seconds}, err
}

// waits returns a run that measures the percentiles of the peer's waits.
func (p peer) waits(at folders) func(context.Context, *series.Run) ([]float64, error) {
	return func(ctx context.Context, _ *series.Run) ([]float64, error) { return p.measure(ctx, at, lowLoad) }
}

func waitExperiment(name string, once func(context.Context, *series.Run) ([]float64, error)) series.Experiment {
	e := series.Experiment{Name: name, Once: once}
	for _, percentile := range []string{"p50", "p99"} {
		e.Measures = append(e.Measures, series.Measure{Name: e.Name + ", " + percentile, Unit: "ms", Better: series.Lower})
	}
	return e
}

func submitToStart(ctx context.Context, s *system) ([]float64, error) {
	if _, err := submitToDone(lowLoad)(ctx, s); err != nil {
		return nil, err
	}
	return percentiles(s.Dir)
}

// percentiles returns p50 and p99 of the waits of lowLoad.
func percentiles(dir string) ([]float64, error) {
	waits, err := load.Waits(dir)
	if err != nil {
		return nil, err
	}
	if len(waits) != lowLoad.Jobs {
		return nil, fmt.Errorf("%d jobs started, wanted %d", len(waits), lowLoad.Jobs)
	}
	return []float64{stats.Milliseconds(stats.Quantile(waits, 0.5)), stats.Milliseconds(stats.Quantile(waits, 0.99))}, nil
}

// millionWaiting fills the backlog except for one job, and kills the producer. The next producer is ready when it accepts that job.
func millionWaiting(ctx context.Context, s *system) ([]float64, error) {
	begun, err := s.submit(ctx, load.Load{Jobs: maxPending - 1, Clients: 1, Batch: 999}, batches.Payloads())
	if err != nil {
		return nil, err
	}
	submitted := time.Since(begun)
	pid, before, err := s.producer()
	if err != nil {
		return nil, err
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		return nil, err
	}
	for payload := batches.Payloads()(); ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		if response, err := s.Client.Post(s.URL+"/v1/jobs", "", strings.NewReader(payload)); err == nil && expect(response, http.StatusAccepted) == nil {
			break
		}
	}
	ready := time.Now()
	started, err := os.Stat(filepath.Join(s.Dir, "pid")) // written after local mode's pause, just before the producer starts
	if err != nil {
		return nil, err
	}
	if _, err := s.Await(ctx, "all jobs wait again", func(now local.Status) bool { return now.Waiting == maxPending }); err != nil {
		return nil, err
	}
	_, after, err := s.producer()
	return []float64{before, ready.Sub(started.ModTime()).Seconds(), after, submitted.Seconds()}, err
}
