package worker_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// scripted is the function that testdata/batches.json describes.
func scripted(jobs []*worker.Job) ([]worker.BatchResult, error) {
	has := func(body string) bool {
		return slices.ContainsFunc(jobs, func(j *worker.Job) bool { return string(j.Body) == body })
	}
	bad := errors.New("bad input")
	switch {
	case has("raise"):
		panic(bad)
	case has("doom"):
		return nil, worker.Dead(bad)
	case has("snooze"):
		return nil, worker.Snooze(time.Second)
	case has("break"):
		return nil, worker.Broken(bad)
	case has("none"):
		return nil, nil
	case has("short"):
		return []worker.BatchResult{{}}, nil
	}
	var results []worker.BatchResult
	for _, j := range jobs {
		results = append(results, worker.BatchResult{Body: []byte(j.ID), Err: map[string]error{"error": bad, "dead": worker.Dead(bad)}[string(j.Body)]})
	}
	return results, nil
}

func TestBatchesFollowTheSharedCases(t *testing.T) {
	var file struct {
		Cases []struct {
			Name        string
			Size, Calls int
			Wait        float64
			Split       *bool
			Keyed       bool
			Jobs        map[string][2]any
		}
	}
	text, err := os.ReadFile("testdata/batches.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &file))
	for _, c := range file.Cases {
		synctest.Test(t, func(t *testing.T) {
			var jobs []worker.Job
			for body, each := range c.Jobs {
				for range int(each[0].(float64)) {
					jobs = append(jobs, worker.Job{ID: string(rune('A' + len(jobs))), Body: []byte(body)})
				}
			}
			o := worker.BatchOptions{Size: cmp.Or(c.Size, len(jobs)), Wait: time.Duration(cmp.Or(c.Wait, 3600) * 1e9), NoSplit: c.Split != nil}
			if c.Keyed {
				o.Key = func(j *worker.Job) string { return string(j.Body) }
			}
			calls := 0
			handler := worker.Batched(o, func(_ context.Context, jobs []*worker.Job) ([]worker.BatchResult, error) {
				calls++
				return scripted(jobs)
			})
			var runs sync.WaitGroup
			for _, j := range jobs {
				runs.Go(func() {
					var options []workertest.Option
					if string(j.Body) == "once" {
						options = append(options, workertest.WithLastAttempt())
					}
					r := workertest.Run(t.Context(), handler, j, options...)
					if assert.EqualValues(t, c.Jobs[string(j.Body)][1], r.Outcome, c.Name); r.Err == nil && string(j.Body) != "none" {
						assert.Equal(t, j.ID, string(r.Result.Body), c.Name)
					}
				})
			}
			runs.Wait()
			synctest.Wait()
			require.Equal(t, cmp.Or(c.Calls, calls), calls, c.Name)
		})
	}
}

func TestACallIsStoppedOnlyWhenAllItsJobsAre(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var call context.Context
		returns, ended := make(chan struct{}), make(chan string, 3)
		handler := worker.Batched(worker.BatchOptions{Size: 2}, func(ctx context.Context, _ []*worker.Job) ([]worker.BatchResult, error) {
			call = ctx
			<-returns
			return nil, nil
		})
		cancel := map[string]context.CancelFunc{}
		for _, id := range []string{"first", "last", "waiting"} {
			var ctx context.Context
			ctx, cancel[id] = context.WithCancel(t.Context()) //nolint:fatcontext // each job has its own
			go func() { workertest.Run(ctx, handler, worker.Job{ID: id}); ended <- id }()
			synctest.Wait()
		}
		for _, id := range []string{"waiting", "first"} {
			cancel[id]()
			require.Equal(t, id, <-ended)
			require.NoError(t, call.Err())
		}
		cancel["last"]()
		synctest.Wait()
		require.Error(t, call.Err())
		require.Empty(t, ended, "the last job keeps its slot until the function returns")
		require.Equal(t, workertest.Snoozed, workertest.Run(t.Context(), handler, worker.Job{}).Outcome, "no job waits for a function that hangs")
		close(returns)
		require.Equal(t, "last", <-ended)
	})
}
