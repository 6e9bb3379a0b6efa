package page

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

// mostTiles bounds the tiles of a pool, unless the overview shows its Producer alone.
const mostTiles = 24

// mostCards is the highest number of Producers that the overview shows with their plots and pods.
const mostCards = 3

type overview struct {
	Site     string
	Problems []string
	// Lines has each Producer, those in trouble first. It is empty if the address names one.
	Lines     []line
	Producers []producerView
	// Budgets are those of the pools of all these Producers.
	Budgets []budgetView
	// Orphans are the pools whose Producer does not exist.
	Orphans []site.Pool
}

// summary has the counts of a Producer. Status is nil until it answers, and while it has a Problem.
type summary struct {
	Name    string
	Status  *producer.Status
	Problem *absence
	// Crashes says how its process has lately ended, unless the Problem does.
	Crashes string
}

type producerView struct {
	summary
	Plots   []plot
	LastDay []plot
	Pools   []poolView
	Sources []sourceView
	Lanes   laneTable
	Kinds   kindTable
	// NoPools is set if the site is known to have no pool for it.
	NoPools bool
}

// poolView is a pool with its pods. Pods that are in no known pool have one without a name.
type poolView struct {
	site.Pool
	Tiles []tile
	// Hidden counts the pods that have no tile.
	Hidden int
	Tones  []toneCount
	// PausedLanes says which of its lanes are paused.
	PausedLanes string
}

type toneCount struct {
	Tone string
	Pods int
}

type stateCount struct {
	State job.State
	Jobs  int
}

func (s *server) overview(ctx context.Context, q *query) (any, error) {
	r, err := s.watches.latest(ctx)
	if err != nil {
		return nil, err
	}
	shown := r.producers
	if q.Producer != "" {
		one, err := r.find(s.site, q.Producer)
		if err != nil {
			return nil, err
		}
		shown = []reading{*one}
	}
	o := overview{Site: s.site.String(), Problems: r.problems()}
	var all []site.Pool
	for i := range shown {
		p := &shown[i]
		pools := r.poolsOf(p.Name)
		all = append(all, pools...)
		v := producerView{
			summary: p.summary(), Pools: poolViews(pools, tilesOf(p.Name, p.judged(r.pods), p.status), q.Producer != ""), NoPools: r.poolsErr == nil && len(pools) == 0,
			Sources: sourceViews(p.sources), Lanes: lanesOf(p.Name, p.status, q.Producer != ""), Kinds: kindsOf(p.Name, p.status, q.Producer != ""),
		}
		for i := range v.Pools {
			v.Pools[i].PausedLanes = site.PausedLanes(p.status, v.Pools[i].Name)
		}
		if q.Producer == "" {
			o.Lines = append(o.Lines, lineOf(&v))
		}
		if len(shown) <= mostCards {
			v.Plots = p.history.plots(time.Now(), !errors.Is(r.poolsErr, site.ErrNoPools))
			v.LastDay = s.days.plots(s.ctx, p)
			o.Producers = append(o.Producers, v)
		}
	}
	o.Budgets = budgetViews(all)
	slices.SortStableFunc(o.Lines, compareLines)
	for _, pool := range r.pools {
		if _, err := r.find(s.site, pool.Producer); err != nil && r.listErr == nil && q.Producer == "" {
			o.Orphans = append(o.Orphans, pool)
		}
	}
	return o, nil
}

func (r *reading) summary() summary {
	s := summary{Name: r.Name, Status: r.status, Crashes: r.crashes}
	if errors.As(r.err, &s.Problem) && strings.Contains(s.Problem.text, s.Crashes) {
		s.Crashes = ""
	}
	return s
}

// judged does not blame pods for being unready while their producer is away, because no worker is ready without it.
func (r *reading) judged(pods []site.Pod) []site.Pod {
	if problem := r.summary().Problem; r.crashes == "" && (problem == nil || problem.forbidden) {
		return pods
	}
	pods = slices.Clone(pods)
	for i := range pods {
		if pods[i].State == site.PodNotReady {
			pods[i].State = podCutOff
		}
	}
	return pods
}

// States counts the jobs of each state. The counts are 0 without a Status.
func (s summary) States() []stateCount {
	status := s.Status
	if status == nil {
		status = new(producer.Status)
	}
	return stateCounts(job.Counts{Scheduled: status.Scheduled, Waiting: site.Waiting(status), Running: status.Running, Delayed: status.Delayed, Dead: status.Dead})
}

func stateCounts(c job.Counts) []stateCount {
	return []stateCount{{job.Scheduled, c.Scheduled}, {job.Waiting, c.Waiting}, {job.Running, c.Running}, {job.Delayed, c.Delayed}, {job.Dead, c.Dead}}
}

// Expired counts the jobs that have expired since the producer started.
func (s summary) Expired() int {
	if s.Status == nil {
		return 0
	}
	return int(s.Status.Expired)
}

// Done counts the jobs that were confirmed since the producer started.
func (s summary) Done() string {
	if s.Status == nil {
		return "–"
	}
	return number(int(s.Status.Confirmed))
}

// Oldest is the age of the oldest waiting job.
func (s summary) Oldest() string {
	if s.Status == nil {
		return "–"
	}
	return cmp.Or(display.Oldest(s.Status.OldestSeconds, s.Status.OlderThanStart), "–")
}

// Rates are the jobs that are accepted and done per second.
func (s summary) Rates() [2]string {
	rates := [2]string{"–", "–"}
	if s.Status != nil {
		for i, rate := range []*float64{s.Status.AcceptedPerSecond, s.Status.ConfirmedPerSecond} {
			if rate != nil {
				rates[i] = display.Rate(*rate)
			}
		}
	}
	return rates
}

// Holds describes what holds jobs back.
func (s summary) Holds() []string { return site.Holds(s.Status) }

// Failing describes the failures while no job succeeds, or returns "".
func (s summary) Failing() string { return strings.Join(display.Failing(s.Status), " ") }

// Stuck has a remark for each way in which jobs get nowhere while the lane as a whole does not fail.
func (s summary) Stuck() (remarks []remark) {
	add := func(kind trouble, text string, causes ...string) {
		for _, cause := range causes {
			if cause != "" {
				remarks = append(remarks, remark{kind, text, cause})
			}
		}
	}
	add(failingJobs, "jobs stuck", display.StuckKinds(s.Status, job.Overdue)...)
	add(failingJobs, "a kind only fails", display.StuckKinds(s.Status, job.OnlyFailing)...)
	add(sickPool, "handler unavailable", display.Unavailable(s.Status))
	add(doubtful, "jobs run long", display.StuckKinds(s.Status, job.Unjudged)...)
	add(doubtful, "jobs run long", display.StuckKinds(s.Status, job.Overlong)...)
	add(doubtful, "jobs only snooze", display.StuckKinds(s.Status, job.OnlySnoozed)...)
	return remarks
}

// Refusal says why a producer that answers accepts no jobs.
func (s summary) Refusal() string {
	if s.Status == nil {
		return ""
	}
	return site.Refusal(s.Status)
}

// poolViews gives each tile to the pool that its name begins with.
func poolViews(pools []site.Pool, tiles []tile, all bool) []poolView {
	views := make([]poolView, len(pools)+1)
	for i, p := range pools {
		views[i].Pool = p
	}
	for _, t := range tiles {
		name, _ := display.SplitPod(t.Name)
		i := slices.IndexFunc(pools, func(p site.Pool) bool { return p.Name == name })
		if i < 0 {
			i = len(pools)
		}
		views[i].Tiles = append(views[i].Tiles, t)
	}
	if len(views[len(pools)].Tiles) == 0 {
		views = views[:len(pools)]
	}
	for i := range views {
		if views[i].countTones(); !all {
			views[i].cut()
		}
	}
	return views
}

func (v *poolView) countTones() {
	pods := map[string]int{}
	for i := range v.Tiles {
		pods[v.Tiles[i].Tone]++
	}
	v.Tones = toneCounts(pods)
}

func toneCounts(pods map[string]int) (counts []toneCount) {
	for _, tone := range []string{toneBusy, toneIdle, toneStarting, toneUnavailable, toneRetiring, toneUnknown, toneSick} {
		if pods[tone] > 0 {
			counts = append(counts, toneCount{tone, pods[tone]})
		}
	}
	return counts
}

// cut keeps mostTiles tiles. Sick pods come first then, because they are hard to find among hundreds.
func (v *poolView) cut() {
	if v.Hidden = max(0, len(v.Tiles)-mostTiles); v.Hidden == 0 {
		return
	}
	var sick, others []tile
	for _, t := range v.Tiles {
		if t.Tone == toneSick {
			sick = append(sick, t)
		} else {
			others = append(others, t)
		}
	}
	v.Tiles = append(sick, others...)[:mostTiles]
}
