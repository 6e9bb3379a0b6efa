package page

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

func TestLinesPutTroubleFirst(t *testing.T) {
	var lines []line
	add := func(name string, s producer.Status, pool site.Pool, tones ...string) {
		v := producerView{summary: summary{Name: name, Status: &s}, Pools: []poolView{{Pool: pool}}}
		if s.Accepting == "" {
			s.Accepting = "yes"
		}
		for _, tone := range tones {
			v.Pools[0].Tones = append(v.Pools[0].Tones, toneCount{tone, 1})
		}
		lines = append(lines, lineOf(&v))
	}
	add("busy", producer.Status{Waiting: 9, OldestSeconds: 900}, site.Pool{}, toneBusy)
	add("waking", producer.Status{Waiting: 9, OldestSeconds: 5}, site.Pool{}, toneStarting)
	add("joining", producer.Status{Waiting: 9, Blocked: 9, Dependent: 9}, site.Pool{}, toneSick)
	add("overdue", producer.Status{Periodic: 3, FailingPeriodic: 2}, site.Pool{}, toneIdle)
	add("limited", producer.Status{Waiting: 9, OldestSeconds: 900, RateLimit: producer.RateLimitStatus{Jobs: 1, WaitSeconds: 600}}, site.Pool{})
	add("resting", producer.Status{}, site.Pool{Suspended: true})
	add("late", producer.Status{Expired: 2}, site.Pool{}, toneIdle)
	add("degraded", producer.Status{}, site.Pool{Problems: []string{"no image"}}, toneIdle)
	add("dying", producer.Status{Dead: 1200}, site.Pool{}, toneIdle, toneSick)
	add("unscheduled", producer.Status{Waiting: 1, OldestSeconds: 61}, site.Pool{}, toneStarting)
	add("crashing", producer.Status{Waiting: 1}, site.Pool{}, toneSick)
	add("paused", producer.Status{Waiting: 1}, site.Pool{Suspended: true})
	add("full", producer.Status{Accepting: "no: the backlog is full"}, site.Pool{}, toneBusy)
	gpus, old := &site.Budget{Name: "gpus"}, producer.Status{Waiting: 1, OldestSeconds: 900}
	add("no turn", old, site.Pool{Budget: gpus, LimitedBy: "Budget"})
	add("no place yet", old, site.Pool{Budget: gpus, Desired: 1})
	add("no budget", old, site.Pool{Budget: gpus, LimitedBy: "Budget", Problems: []string{"WorkerBudget gpus does not exist"}})
	add("no node", old, site.Pool{Budget: gpus, Desired: 1}, toneStarting)
	lines = append(lines, lineOf(&producerView{summary: summary{Name: "gone", Problem: &absence{label: "unreachable"}}}))
	slices.SortStableFunc(lines, compareLines)

	var got []string
	for _, l := range lines {
		words := []string{l.Name}
		for _, r := range l.Remarks {
			words = append(words, r.Text)
		}
		got = append(got, strings.Join(words, ", "))
	}
	require.Equal(t, []string{
		"gone, unreachable", "full, accepts no jobs",
		"unscheduled, backlog without workers", "crashing, backlog without workers, 1 sick pod", "paused, backlog without workers, 1 pool paused",
		"no budget, backlog without workers, pool has a problem", "no node, backlog without workers",
		"overdue, 2 periodic jobs failing", "dying, 1,200 dead jobs, 1 sick pod", "joining, 1 sick pod", "degraded, pool has a problem", "late, 2 expired jobs",
		"limited, at a limit", "resting, 1 pool paused", "no turn, waits for its budget", "no place yet, waits for its budget", "busy", "waking",
	}, got)
}

func TestALineJudgesEachLaneByItsOwnPools(t *testing.T) {
	for want, lane := range map[string]job.LaneStatus{
		"":                        {Pools: []string{"mailers"}},
		"backlog without workers": {Pools: []string{"gpus"}},
		"lane paused":             {Pools: []string{"gpus"}, Paused: true},
		"lane without a pool":     {NoPool: true},
	} {
		lane.Name, lane.Waiting, lane.OldestSeconds = "pages", 3, 900
		status := &job.Status{Accepting: "yes", Waiting: 3, OldestSeconds: 900, Lanes: []job.LaneStatus{lane, {Name: job.DefaultLane, Pools: []string{"mailers"}}}}
		l := lineOf(&producerView{summary: summary{Status: status}, Pools: []poolView{
			{Pool: site.Pool{Name: "gpus"}}, {Pool: site.Pool{Name: "mailers"}, Tones: []toneCount{{toneBusy, 1}}},
		}})
		var got []string
		for _, r := range l.Remarks {
			got = append(got, r.Text)
		}
		require.Equal(t, want, strings.Join(got, ", "))
	}
}

func TestALineRepeatsWhatTheProducerSaysOfStuckJobs(t *testing.T) {
	for want, s := range map[string]job.Status{
		"bad: jobs stuck":           {Stuck: []job.Stuck{{Cause: job.Overdue, Kind: "a"}, {Cause: job.Overdue, Kind: "b"}}, Workers: []job.WorkerStatus{{InFlight: 1}}},
		"bad: a kind only fails":    {Stuck: []job.Stuck{{Cause: job.OnlyFailing}}, Workers: []job.WorkerStatus{{}}},
		"warn: jobs run long":       {Stuck: []job.Stuck{{Cause: job.Unjudged}}, Workers: []job.WorkerStatus{{InFlight: 1}}},
		"warn: handler unavailable": {Workers: []job.WorkerStatus{{Draining: true, Unavailable: true}}},
	} {
		s.Accepting, s.Waiting, s.OldestSeconds = "yes", 9, 900
		l := lineOf(&producerView{summary: summary{Status: &s}, Pools: poolViews(nil, tilesOf("jobs", nil, &s), true)})
		require.Len(t, l.Remarks, 1, want)
		require.Equal(t, want, l.Remarks[0].Tone()+": "+l.Remarks[0].Text)
	}
}
