package main

import (
	"fmt"
	"io"
	"math"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/testing/traces"
)

// maxDays bounds the virtual time that a pool needs for all jobs, and so the time of a simulation.
const maxDays = 64

// setup is a trace, and the pods that run it.
type setup struct {
	*traces.Trace
	// A pod starts in start on average. The part slowness of that is exponentially distributed.
	start, slowness time.Duration
	most, slots     int // maxReplicas and worker.concurrency
	seed            uint64
}

func newSetup(t *traces.Trace, start time.Duration, slots int) *setup {
	return &setup{Trace: t, start: start, slowness: start / 5, slots: slots, most: min((t.MostAtOnce()+slots-1)/slots, maxReplicas), seed: 1}
}

// work is the sum of the jobs' durations, up to a century.
func (s *setup) work() (sum time.Duration) {
	for _, j := range s.Jobs {
		sum = min(sum+j.Duration, 100*365*24*time.Hour)
	}
	return sum
}

// scaler creates and deletes the pods of a world.
type scaler interface{ begin(*world) }

// The kinds of scalers.
const (
	byWorkpull  = "Workpull"
	byHPA       = "HPA+KEDA"
	byScaledJob = "ScaledJob"
	byHand      = "Fixed pool"
)

// byDefault is the setting of a scaler that was given only its maximum.
const byDefault = "default"

// contestant is a scaler with one setting.
type contestant struct {
	kind, setting string
	make          func() scaler
}

// result is what a contestant made of a setup.
type result struct {
	kind, setting string
	traces.Figures
}

// contest has the results of all contestants. The first is Workpull's default.
type contest struct {
	*setup
	results []result
}

func play(s *setup, with scaler) *world {
	w := newWorld(s)
	with.begin(w)
	w.run(s.Until)
	return w
}

func (w *world) figures() traces.Figures { return w.Measure(w.begun, w.ended, w.slots) }

func hold(s *setup) contest {
	all := contestants(s)
	c := contest{s, make([]result, len(all))}
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i, one := range all {
		group.Go(func() error {
			c.results[i] = result{one.kind, one.setting, play(s, one.make()).figures()}
			return nil
		})
	}
	_ = group.Wait() // they cannot fail
	return c
}

func contestants(s *setup) []contestant {
	idleTimes := []time.Duration{10 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 20 * time.Minute}
	all := []contestant{workpull(byDefault, func(*ours) {})}
	for _, idle := range idleTimes {
		all = append(all, workpull(fmt.Sprint("idleTimeoutSeconds: ", idle.Seconds()), func(o *ours) { o.idle, o.chooses = idle, false }))
	}
	for _, spare := range []int{1, 4, 16} {
		all = append(all, workpull(fmt.Sprint("spareReplicas: ", spare), func(o *ours) { o.spare = spare }))
	}
	for _, drain := range []time.Duration{5 * time.Second, 3 * time.Minute} {
		all = append(all, workpull(fmt.Sprint("targetDrainSeconds: ", drain.Seconds()), func(o *ours) { o.drain = drain }))
	}
	all = append(all, contestant{byHPA, byDefault, func() scaler { return defaultKEDA() }})
	for _, jobs := range []float64{0.75, 1, 1.5, 3} {
		for _, idle := range idleTimes[1:] {
			all = append(all, contestant{byHPA, fmt.Sprintf("target %g, idle %s", jobs, short(idle)), func() scaler { return tunedKEDA(jobs, idle) }})
		}
	}
	for _, idle := range idleTimes {
		all = append(all, contestant{byScaledJob, "idle " + short(idle), func() scaler { return &scaledJob{poll: time.Second, idle: idle} }})
	}
	for _, pods := range fixedSizes(s) {
		all = append(all, contestant{byHand, display.Counted(pods, "pod"), func() scaler { return fixedPool(pods) }})
	}
	return all
}

func workpull(setting string, set func(*ours)) contestant {
	return contestant{byWorkpull, setting, func() scaler {
		o := defaults()
		set(o)
		return o
	}}
}

// fixedSizes returns sizes from the mean load up to the maximum, each a sixth more than the last.
func fixedSizes(s *setup) (sizes []int) {
	last := s.Jobs[len(s.Jobs)-1]
	load := s.work().Seconds() / (last.Arrival + last.Duration + time.Second).Seconds() / float64(s.slots)
	for pods := int(min(math.Ceil(load), maxReplicas)); pods < s.most; pods += max(1, pods/6) {
		sizes = append(sizes, pods)
	}
	return append(sizes, s.most)
}

// fixedPool has so many pods, which are ready from the beginning.
type fixedPool int

func (n fixedPool) begin(w *world) {
	w.nextStart = func() time.Duration { return 0 }
	w.create(int(n))
}

func (c *contest) result(kind, setting string) result {
	return c.results[slices.IndexFunc(c.results, func(r result) bool { return r.kind == kind && r.setting == setting })]
}

func (c *contest) print(out io.Writer) {
	display.Table(out, []string{"SCALER", "SETTING", "COST", "MEAN WAIT", "P95 WAIT", "PODS CREATED", "WITHOUT A JOB"}, func(row func(...string)) {
		for _, r := range c.results {
			row(r.kind, r.setting, fmt.Sprintf("%.2f", r.Cost), wait(r.Mean), wait(r.P95), fmt.Sprint(r.Created), fmt.Sprint(r.Unused))
		}
	})
	fmt.Fprintln(out, "\nThe cost is the time for which pods exist, divided by the time that the jobs alone would need.")
}

func wait(seconds float64) string {
	if seconds < 20 {
		return fmt.Sprintf("%.1f s", seconds)
	}
	return fmt.Sprintf("%.0f s", seconds)
}

func short(d time.Duration) string {
	if d > 2*time.Minute && d%time.Minute == 0 {
		return fmt.Sprintf("%d min", d/time.Minute)
	}
	return fmt.Sprintf("%g s", d.Seconds())
}
