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
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/e2e/internal/chaos"
)

var (
	chaosDuration = flag.Duration("chaos", 0, "how long TestChaos runs; without it, the test is skipped")
	chaosSeed     = flag.Uint64("seed", 0, "the seed of TestChaos; 0 draws one")
	chaosSetup    = flag.String("setup", "plain", "what TestChaos runs: plain or production")
	chaosFaults   = flag.String("faults", "", "the kinds of faults of the production set-up, separated by commas; empty is all")
)

// TestChaos is `make chaos`: a seeded mix of faults under load. Package chaos has the plan and the rules.
func TestChaos(t *testing.T) {
	if *chaosDuration == 0 {
		t.Skip("run it by `make chaos`")
	}
	outcome := chaos.Outcome{Seed: *chaosSeed, MaxReplicas: 6, Kinds: chaos.PlainKinds}
	run := (*world).runPlain
	switch {
	case *chaosSetup == "production":
		var err error
		outcome.Kinds, err = chaos.ParseKinds(*chaosFaults)
		require.NoError(t, err)
		run = (*world).runProduction
	case *chaosSetup != "plain":
		t.Fatalf("SETUP is %q, want plain or production", *chaosSetup)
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

// runPlain applies the plain manifest, and causes faults while the test submits batches through a pod of the namespace.
// The faults of all workers come first and one at a time, because they would leave the others nothing to hit.
func (w *world) runPlain(t *testing.T, outcome *chaos.Outcome) {
	w.applyPlain(func(object client.Object) {
		w.adaptToChaos(object)
		inPool(minReplicas(3))(object)
		if p, ok := object.(*v1alpha1.Producer); ok {
			recommendedMemory(p)
		}
	}, "--handler", "go", "--concurrency", "3", "--max-replicas", strconv.Itoa(outcome.MaxReplicas))
	w.awaitSize("workers", 3)
	in, start := w.startCaller(), time.Now()
	loading, stop := context.WithCancel(w.ctx)
	var load sync.WaitGroup
	load.Go(func() {
		t.Run("load", func(t *testing.T) { outcome.Accepted = in.within(t).submitLoad(loading, outcome.Seed) })
	})
	for _, step := range chaos.Opening(outcome.Seed) {
		outcome.Faults = append(outcome.Faults, inject(t, in, []chaos.Step{step}, time.Now())...)
	}
	end := time.Now().Add(*chaosDuration)
	outcome.Faults = append(outcome.Faults, inject(t, in, chaos.Plan(outcome.Seed, *chaosDuration), end)...)
	<-time.After(time.Until(end))
	stop()
	load.Wait()
	outcome.Duration = time.Since(start)
	in.letJobsEnd()
	outcome.States = in.finalStates(outcome.Accepted)
}

// adaptToChaos puts the suite's worker on the nodes that may be cut off, and keeps the outcome of each job until the end of a long run.
func (w *world) adaptToChaos(object client.Object) {
	inPool(w.recordsRuns, onNodes("node2", "node3"))(object)
	if p, ok := object.(*v1alpha1.Producer); ok && *chaosDuration > 30*time.Minute {
		p.Spec.Delivery.Results = &v1alpha1.Results{Retention: &metav1.Duration{Duration: 168 * time.Hour}}
	}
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

// letJobsEnd waits until the producer has no job left. A job that is unfinished after five minutes is left to the check.
func (i intake) letJobsEnd() {
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); <-time.After(time.Second) {
		if s := i.now(); s.Waiting+s.InFlight+s.Delayed == 0 {
			return
		}
	}
}

// finalStates returns the state of each job.
func (i intake) finalStates(jobs []chaos.Job) map[string]string {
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
