//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/e2e/internal/chaos"
)

var (
	chaosDuration = flag.Duration("chaos", 0, "how long TestChaos runs; without it, the test is skipped")
	chaosSeed     = flag.Uint64("seed", 0, "the seed of TestChaos; 0 draws one")
	chaosSetup    = flag.String("setup", "embedded", "what TestChaos runs: embedded or production")
	chaosFaults   = flag.String("faults", "", "the kinds of faults of the production set-up, separated by commas; empty is all")
)

// chaosBackoff is the longest backoff. Ten attempts take 75 s, so a worker is broken for long enough to use them up.
const chaosBackoff = 10 * time.Second

// TestChaos is `make chaos`: a seeded mix of faults under load. Package chaos has the plan and the rules.
func TestChaos(t *testing.T) {
	if *chaosDuration == 0 {
		t.Skip("run it by `make chaos`")
	}
	outcome := chaos.Outcome{Seed: *chaosSeed, MaxReplicas: 6, Drain: drain, Kinds: chaos.Kinds}
	run := (*world).runEmbedded
	switch {
	case *chaosSetup == "production":
		var err error
		outcome.Kinds, err = chaos.ParseKinds(*chaosFaults)
		require.NoError(t, err)
		run = (*world).runProduction
	case *chaosSetup != "embedded":
		t.Fatalf("SETUP is %q, want embedded or production", *chaosSetup)
	case *chaosFaults != "":
		t.Fatal("FAULTS needs SETUP=production")
	case *chaosDuration < chaos.Shortest:
		t.Fatalf("the duration is %s, want at least %s", *chaosDuration, chaos.Shortest)
	}
	if outcome.Seed == 0 {
		outcome.Seed = 1 + rand.Uint64N(1e6)
	}
	t.Logf("repeat this run with: make chaos SETUP=%s FAULTS=%s SEED=%d DURATION=%s", *chaosSetup, *chaosFaults, outcome.Seed, *chaosDuration)
	needOperator(t)
	w := newWorld(t, "chaos")
	w.keepLogs()
	run(w, t, &outcome)
	outcome.Attempts = attemptsOf(w.recorded())
	made, _ := w.history.workers(w, "workers", 0)
	outcome.Pods = len(made)
	summary, violations := outcome.Check()
	for _, violation := range violations {
		t.Error(violation)
	}
	kills := 0
	for _, fault := range outcome.Faults {
		if slices.Contains([]chaos.Kind{chaos.KillProducer, chaos.CrashNode, chaos.FreezeProducer, chaos.OperatorNode, chaos.RestartInOutage}, fault.Kind) {
			kills++
		}
	}
	if err := w.history.producerHarm(int32(kills)); err != nil {
		t.Error(err)
	}
	t.Logf("summary:\n%s", summary)
}

// runEmbedded causes overlapping faults while the test submits batches to a producer with an embedded queue.
func (w *world) runEmbedded(t *testing.T, outcome *chaos.Outcome) {
	in := w.openForChaos(outcome.MaxReplicas)
	start := time.Now()
	loading, stop := context.WithCancel(w.ctx)
	var load sync.WaitGroup
	load.Go(func() {
		t.Run("load", func(t *testing.T) { outcome.Accepted = in.within(t).submitLoad(loading, outcome.Seed) })
	})
	outcome.Faults = inject(t, in, chaos.Plan(outcome.Seed, *chaosDuration), start.Add(*chaosDuration))
	<-time.After(time.Until(start.Add(*chaosDuration)))
	stop()
	load.Wait()
	outcome.Duration = time.Since(start)
	outcome.States = in.finalStates(outcome.Accepted)
}

// openForChaos starts a Producer with a durable queue and NetworkPolicies, and an autoscaled pool on the nodes that may be cut off.
func (w *world) openForChaos(maxReplicas int) intake {
	w.Helper()
	w.create(
		w.producer("jobs", recommendedMemory, onVolume(w.volume()), closed, mutualTLS, remembering, func(p *v1alpha1.Producer) {
			p.Spec.Delivery.Backoff.Max.Duration = chaosBackoff
		}),
		w.pool("workers", "jobs", 0, autoscaled(int32(maxReplicas), 30), concurrency(3), onNodes("node2", "node3"), func(p *v1alpha1.WorkerPool) {
			p.Spec.Autoscaling.MinReplicas = ptr.To[int32](3)
		}),
	)
	w.awaitProducer("jobs")
	w.awaitSize("workers", 3)
	return w.intake("jobs")
}

// within returns the intake for a subtest. Only a subtest's own goroutine may end it.
func (i intake) within(t *testing.T) intake {
	w := *i.world
	w.TB = t
	return w.intake(i.name)
}

// submitLoad submits a batch each second until ctx ends, and returns the accepted jobs.
// It repeats a batch until that is accepted, and then catches up.
func (i intake) submitLoad(ctx context.Context, seed uint64) (accepted []chaos.Job) {
	next := time.Now()
	for jobs := range chaos.Load(seed) {
		var batch []byte
		for _, job := range jobs {
			batch = fmt.Appendf(batch, `{"id":%q,"json":{"sleep":%q,"pad":%q}}`+"\n", job.ID, job.Length, padding(job.Bytes))
		}
		i.eventually("a batch accepted", func() error {
			brief, cancel := context.WithTimeout(i.ctx, briefTimeout)
			defer cancel()
			answer, err := i.do(brief, http.MethodPost, "/v1/batch", batch)
			if err == nil && answer.code != http.StatusOK {
				err = fmt.Errorf("%d %s", answer.code, answer.body)
			}
			return err
		})
		accepted = append(accepted, jobs...)
		next = next.Add(time.Second)
		<-time.After(time.Until(next))
		if ctx.Err() != nil {
			break
		}
	}
	return accepted
}

// briefTimeout bounds a request during faults, because a deleted pod gives no answer.
const briefTimeout = 3 * time.Second

// briefStatus is status with briefTimeout.
func (i intake) briefStatus() (producer.Status, error) {
	w := *i.world
	var cancel context.CancelFunc
	w.ctx, cancel = context.WithTimeout(w.ctx, briefTimeout)
	defer cancel()
	return w.intake(i.name).status()
}

// finalStates waits until the producer has no job left, and returns the state of each job.
// A job that is unfinished after five minutes is left to the check.
func (i intake) finalStates(jobs []chaos.Job) map[string]string {
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); <-time.After(time.Second) {
		if s := i.now(); s.Waiting+s.InFlight+s.Delayed == 0 {
			break
		}
	}
	states := map[string]string{}
	for _, job := range jobs {
		i.eventually("the state of job "+job.ID, func() error {
			answer := i.call(http.MethodGet, "/v1/jobs/"+job.ID, nil)
			if answer.code == http.StatusServiceUnavailable {
				return errors.New(answer.body)
			}
			status := producer.JobStatus{State: "unknown"} // a 404 has no state
			err := json.Unmarshal([]byte(answer.body), &status)
			states[job.ID] = string(status.State)
			return err
		})
	}
	return states
}

// attemptsOf joins each start with its end.
func attemptsOf(records []record) []chaos.Attempt {
	var attempts []chaos.Attempt
	open := map[[2]string][]int{} // by process and job: a requeued job can return to the process that still runs it
	for _, r := range records {
		key := [2]string{r.Boot, r.Job}
		if r.Event == "start" {
			open[key] = append(open[key], len(attempts))
			attempts = append(attempts, chaos.Attempt{Job: r.Job, Pod: r.UID, Node: r.Node, Start: time.Unix(0, r.Time)})
			continue
		}
		// A broken worker fails the latest start at once. Runs end in the order of their starts.
		broken, n := r.Result == brokenResult, 0
		if broken {
			n = len(open[key]) - 1
		}
		a := &attempts[open[key][n]]
		a.End, a.Completed, a.Broken = time.Unix(0, r.Time), r.Result == "", broken
		open[key] = slices.Delete(open[key], n, n+1)
	}
	return attempts
}
