//go:build e2e

package restart

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

var kills = flag.Int("kills", 40, "how often the producer of keys, tags and periodic entries is killed")

const keys, entries, fanOut = 8, 8, 20

// The worker outlives each producer. It reports its jobs to the next one, so no job has a reason to run twice.
func TestKeysJoinsAndPeriodicEntriesSurviveKills(t *testing.T) {
	for _, queue := range []string{podenv.QueueEmbedded, podenv.QueuePostgres} {
		t.Run(queue, func(t *testing.T) {
			t.Parallel()
			s := &system{T: t, producerEnv: ports(t)}
			maps.Copy(s.producerEnv, map[string]string{role: "stock", podenv.Queue: queue, podenv.QueueDir: filepath.Join(t.TempDir(), "queue")})
			if queue == podenv.QueuePostgres {
				s.producerEnv[podenv.QueueURL] = pgtest.Shared(t).Database(t)
			}
			s.startProducer("")
			a := startApplication(s)
			var callers sync.WaitGroup
			for n := range keys {
				callers.Go(func() { a.edit(fmt.Sprint("key-", n)) })
			}
			callers.Go(a.fanOut)
			callers.Go(a.schedule)
			for range *kills {
				a.awaitRuns(1 + rand.IntN(300))
				end(s.producer, syscall.SIGKILL)
				s.startProducer("")
			}
			a.stopping.Store(true)
			callers.Wait()
			t.Logf("%d runs; %d joins, %d replacements and %d periodic runs", a.runs.Load(), a.joins.Load(), a.replaced.Load(), a.periodic.Load())
			require.Positive(t, a.joins.Load()*a.replaced.Load()*a.periodic.Load())
		})
	}
}

// application submits jobs and runs them, and checks each run against those before it.
type application struct {
	*testing.T
	jobs     *client.Client
	stopping atomic.Bool

	runs, joins, replaced, periodic atomic.Int64

	mu      sync.Mutex
	ended   map[string]bool  // by id, for each job that has started
	running map[string]bool  // by key or entry
	latest  map[string]int64 // the version of a key's last run, or the due time of an entry's
}

func startApplication(s *system) *application {
	jobs, err := client.New("http://127.0.0.1:"+s.producerEnv[podenv.IntakePort], client.Config{RetryFor: 5 * time.Minute})
	require.NoError(s, err)
	a := &application{T: s.T, jobs: jobs, ended: map[string]bool{}, running: map[string]bool{}, latest: map[string]int64{}}
	environment := ports(s.T)
	maps.Copy(environment, map[string]string{
		podenv.Concurrency: "16", podenv.ProducerHost: "127.0.0.1", podenv.LinkPort: s.producerEnv[podenv.LinkPort], "WORKPULL_PRODUCER_PORT": s.producerEnv[podenv.RemotingPort],
	})
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(s, worker.Run(ctx, a.handle, worker.WithEnvironment(environment))) })
	s.Cleanup(func() { stop(); running.Wait() })
	return a
}

func (a *application) awaitRuns(more int) {
	wanted := a.runs.Load() + int64(more)
	await.True(a, "jobs run", func() bool { return a.runs.Load() >= wanted || a.stopping.Load() || a.Failed() })
}

func (a *application) handle(ctx context.Context, j *worker.Job) error {
	series := j.Header["series"]
	position, _ := strconv.ParseInt(string(j.Body), 10, 64) // only jobs with a key have a number
	if !j.Due().IsZero() {
		position = j.Due().Unix()
		a.periodic.Add(1)
	}
	a.begin(j, series, position)
	defer a.finish(j, series)
	time.Sleep(rand.N(20 * time.Millisecond))
	switch {
	case j.After != "":
		return a.join(ctx, j.After)
	case string(j.Body) == "die":
		return worker.Dead(errors.New("hopeless"))
	}
	worker.SetResult(ctx, []byte(j.ID), "text/plain")
	return nil
}

func (a *application) begin(j *worker.Job, series string, position int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, again := a.ended[j.ID]
	assert.False(a, again, "job %s runs twice", j.ID)
	if a.ended[j.ID] = false; series != "" {
		assert.False(a, a.running[series], "job %s overlaps another of %s", j.ID, series)
		assert.Greater(a, position, a.latest[series], "job %s runs after a later one", j.ID)
		a.running[series], a.latest[series] = true, position
	}
	for n := 0; j.After != "" && n < fanOut; n++ {
		assert.True(a, a.ended[fmt.Sprint(j.After, "-", n)], "the join %s runs before its job %d has ended", j.ID, n)
	}
}

func (a *application) finish(j *worker.Job, series string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ended[j.ID], a.running[series] = true, false
	a.runs.Add(1)
}

func (a *application) awaitPosition(series string, wanted int64) {
	await.True(a, fmt.Sprint(series, " reaches ", wanted), func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return a.latest[series] >= wanted
	})
}

// edit submits ever later versions with one key. Now and then it pauses, and the last version must run.
func (a *application) edit(key string) {
	for version := int64(1); ; version++ {
		receipt, err := a.jobs.Submit(a.Context(), client.Job{JSON: version, Header: map[string]string{"series": key}, Options: job.Options{UniqueKey: key}})
		if !assert.NoError(a, err) {
			return
		} else if receipt.Replaced != "" {
			a.replaced.Add(1)
		}
		if stopping := a.stopping.Load(); stopping || rand.IntN(10) == 0 {
			if a.awaitPosition(key, version); stopping {
				return
			}
		}
	}
}

func diesIn(n int) bool { return n%7 == 3 }

func (a *application) fanOut() {
	for round := 0; !a.stopping.Load(); round++ {
		tag := fmt.Sprint("import-", round)
		var jobs []client.Job
		for n := range fanOut {
			jobs = append(jobs, client.Job{ID: fmt.Sprint(tag, "-", n), Body: []byte(map[bool]string{true: "die"}[diesIn(n)]), Options: job.Options{Tag: tag}})
		}
		_, err := a.jobs.SubmitMany(a.Context(), append(jobs, client.Job{ID: tag, Options: job.Options{After: tag}}))
		if err == nil || onlyDied(err) {
			_, err = a.jobs.Result(a.Context(), tag)
		}
		if !assert.NoError(a, err) {
			return
		}
		a.joins.Add(1)
	}
}

// onlyDied reports whether a batch was refused only the jobs that die. After a kill has cut off its answer, they can be
// dead before the client repeats it.
func onlyDied(err error) bool {
	batch, ok := errors.AsType[*client.BatchError](err)
	for n := 0; ok && n < len(batch.Errors); n++ {
		refused, _ := errors.AsType[*client.RefusedError](batch.Errors[n])
		ok = batch.Errors[n] == nil || diesIn(n) && refused != nil && refused.Job != nil && refused.Job.State == job.Dead
	}
	return ok
}

func (a *application) join(ctx context.Context, tag string) error {
	var got, want []job.Outcome
	for outcome, err := range a.jobs.Outcomes(ctx, tag) {
		assert.NoError(a, err)
		got = append(got, outcome)
	}
	for n := range fanOut {
		id := fmt.Sprint(tag, "-", n)
		if want = append(want, job.Outcome{ID: id, State: job.Confirmed, Body: []byte(id), ContentType: "text/plain"}); diesIn(n) {
			want[n] = job.Outcome{ID: id, State: job.Dead, Reason: "hopeless"}
		}
	}
	assert.ElementsMatch(a, want, got)
	return nil
}

// schedule keeps some entries that must run to the end, and makes and removes another all the time.
func (a *application) schedule() {
	for n := range entries {
		name := fmt.Sprint("entry-", n)
		_, err := a.jobs.Schedule(a.Context(), name, client.Job{Header: map[string]string{"series": name}}, client.Schedule{Every: time.Second})
		assert.NoError(a, err)
		defer func() { a.awaitPosition(name, time.Now().Unix()) }()
	}
	for !a.stopping.Load() && !a.Failed() {
		made, err := a.jobs.Schedule(a.Context(), "yearly", client.Job{}, client.Schedule{Every: 8760 * time.Hour})
		assert.NoError(a, err)
		a.awaitRuns(20)
		found, err := a.jobs.Periodic(a.Context(), "yearly")
		assert.True(a, err == nil && found.Next.Equal(made.Next), "the entry is %+v: %v", found, err)

		assert.NoError(a, a.jobs.Unschedule(a.Context(), "yearly"))
		a.awaitRuns(20)
		_, err = a.jobs.Periodic(a.Context(), "yearly")
		assert.Error(a, err, "a removed entry is back")
	}
}
