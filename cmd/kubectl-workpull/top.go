package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/dev/console"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

const (
	// topTimeout is how long one sick producer can hold up the table.
	topTimeout    = 5 * time.Second
	watchInterval = 2 * time.Second
	// askedAtOnce bounds the producers that top connects to at a time.
	askedAtOnce = 16
	// progressWidth is how many characters of a progress's text a table shows.
	progressWidth = 60
)

type topFlags struct {
	connection
	watch, everywhere bool
}

func topCommand() *cobra.Command {
	f := new(topFlags)
	command := &cobra.Command{
		Use:   "top [PRODUCER]",
		Short: "Show the jobs and workers of each Producer",
		Long: `Show the jobs and workers of each Producer. With a name, also show its lanes, its
busiest kinds of job, its pools, and the jobs that each worker runs, with their
progress. OLDEST is the age of the oldest waiting job.

IN/S and OUT/S are the jobs that are accepted and done per second, over
the last 30 s. If a pool is in a WorkerBudget, also show how much each pool of that
budget needs, gets as its share, and uses. If a Producer has sources, also show
the state of each, and how many of its messages wait or were set aside.`,
		Example: "  kubectl workpull top -A\n  kubectl workpull top mails --watch",
		Args:    takes(0, 1),
	}
	command.Flags().BoolVarP(&f.watch, "watch", "w", false, "update every "+watchInterval.String()+" until Ctrl-C")
	command.Flags().BoolVarP(&f.everywhere, "all-namespaces", "A", false, "show the Producers of all namespaces")
	return f.attach(command, nothing, f.run)
}

// reading is what top knows of one Producer. It is also a line of -o json.
type reading struct {
	// Namespace is set with --all-namespaces.
	Namespace string `json:"namespace,omitempty"`
	Producer  string `json:"producer"`
	// Status is nil if there is an Error.
	Status *producer.Status `json:"status,omitempty"`
	Error  string           `json:"error,omitempty"`
	// Jobs are the counts in the Producer's own status. They are read only if there is an Error.
	Jobs  *v1alpha1.JobCounts `json:"jobs,omitempty"`
	Pools []site.Pool         `json:"pools,omitempty"`
	// Sources are from the Producer's own status, so they are also known if there is an Error.
	Sources []v1alpha1.SourceStatus `json:"sources,omitempty"`
	failed  bool                    // for another cause than the user's rights, or without any counts
}

func (f *topFlags) run(ctx context.Context, arguments []string) error {
	producers, err := f.choose(ctx, arguments)
	if err != nil {
		return err
	}
	if len(producers) == 0 {
		f.note("There is no Producer %s.", f.site)
		return nil
	}
	for screen := console.New(f.out); ; {
		readings, poolsErr := f.readAll(ctx, producers)
		for i := range readings {
			f.object(&readings[i])
		}
		text := tables(readings, len(arguments) > 0, poolsErr)
		if !f.watch {
			if f.text("%s", text); slices.ContainsFunc(readings, func(r reading) bool { return r.failed }) {
				return errReported
			}
			return nil
		}
		if !f.json {
			screen.Table(strings.Split(display.Lines(text), "\n"))
		}
		if err := errors.Join(screen.Err(), f.writeErr(), sleep.For(ctx, watchInterval)); err != nil {
			return err
		}
		f.refreshSources(ctx, producers, len(arguments) > 0)
	}
}

// refreshSources reads the sources and the crashes again, and keeps the connections to the producers. If the user named one Producer, it gets
// only that one, which needs no permission to list.
func (f *topFlags) refreshSources(ctx context.Context, producers []*site.Producer, named bool) {
	ctx, cancel := context.WithTimeoutCause(ctx, topTimeout, fmt.Errorf("no answer within %s", topTimeout))
	defer cancel()
	var err error
	latest := make([]*site.Producer, 1)
	if named {
		latest[0], err = f.site.Producer(ctx, producers[0].Name)
	} else {
		latest, err = f.site.Producers(ctx)
	}
	for _, p := range producers {
		if err != nil {
			p.Sources = site.UnreadSources(p.Sources, err)
			continue
		}
		p.Sources, p.Crashes = nil, ""
		if i := slices.IndexFunc(latest, func(l *site.Producer) bool { return l.Name == p.Name && l.Namespace == p.Namespace }); i >= 0 {
			p.Sources, p.Crashes = latest[i].Sources, latest[i].Crashes
		}
	}
}

func (f *topFlags) choose(ctx context.Context, arguments []string) ([]*site.Producer, error) {
	if len(arguments) == 0 {
		if err := f.open(ctx); err != nil {
			return nil, err
		}
		if f.everywhere {
			f.site = site.InNamespace(f.site, "")
		}
		return f.site.Producers(ctx)
	}
	if f.everywhere {
		return nil, errors.New("a name and --all-namespaces exclude each other: want -n NAMESPACE with the name")
	}
	p, err := f.producer(ctx, arguments[0])
	if err != nil {
		return nil, err
	}
	p.Waiting = nil // the table says why it does not answer
	return []*site.Producer{p}, nil
}

// readAll asks each producer once. The error says why the pools are unknown.
func (f *topFlags) readAll(ctx context.Context, producers []*site.Producer) (_ []reading, poolsErr error) {
	readings := make([]reading, len(producers))
	var pools []site.Pool
	var group errgroup.Group
	group.SetLimit(askedAtOnce)
	ask := func(request func(context.Context) error) {
		group.Go(func() error {
			ctx, cancel := context.WithTimeoutCause(ctx, topTimeout, fmt.Errorf("no answer within %s", topTimeout))
			defer cancel()
			return request(ctx)
		})
	}
	ask(func(ctx context.Context) (err error) {
		pools, err = f.site.Pools(ctx)
		return err
	})
	for i, p := range producers {
		ask(func(ctx context.Context) error {
			status, err := p.Status(ctx)
			if readings[i] = (reading{Namespace: p.Namespace, Producer: p.Name, Status: status, Sources: p.Sources}); err != nil {
				readings[i].Status, readings[i].Error = nil, site.WithCrashes(err, p.Crashes).Error()
				where := f.site
				if p.Namespace != "" {
					where = site.InNamespace(where, p.Namespace)
				}
				if o, err := site.OpenObject(ctx, where, p.Name, false); err == nil {
					readings[i].Jobs = o.Producer.Status.Jobs
				}
				readings[i].failed = readings[i].Jobs == nil || !site.Forbidden(err)
			}
			return nil
		})
	}
	poolsErr = group.Wait()
	for _, pool := range pools {
		if i := slices.IndexFunc(producers, func(p *site.Producer) bool { return p.Name == pool.Producer && p.Namespace == pool.Namespace }); i >= 0 {
			readings[i].Pools = append(readings[i].Pools, pool)
		}
	}
	return readings, poolsErr
}

// tables shows the readings with their sources and budgets. With details, it also shows their pools and slots.
func tables(readings []reading, details bool, poolsErr error) string {
	var b strings.Builder
	headings, first := []string{"NAMESPACE", "PRODUCER", "WAITING", "RUNNING", "DELAYED", "DEAD", "SCHEDULED", "OLDEST", "IN/S", "OUT/S", "WORKERS"}, 0
	if readings[0].Namespace == "" {
		first = 1
	}
	display.Table(&b, headings[first:], func(row func(...string)) {
		for i := range readings {
			row(append([]string{readings[i].Namespace}, readings[i].cells()...)[first:]...)
		}
	})
	if poolsErr != nil && !errors.Is(poolsErr, site.ErrNoPools) {
		fmt.Fprintf(&b, "The pools are unknown: %s\n", display.Cell(poolsErr.Error(), 300))
	}
	var listed []site.Pool // without details, their budgets come last
	for _, r := range readings {
		in := display.Optional(" in %s", r.Namespace)
		name := r.Producer + in
		switch {
		case r.Status == nil:
			fmt.Fprintf(&b, "%s: %s\n", name, display.Cell(r.Error, 300))
		case site.Refusal(r.Status) != "":
			fmt.Fprintf(&b, "%s accepts no jobs: %s\n", name, display.Cell(site.Refusal(r.Status), 300))
		}
		if s := r.Status; s != nil && s.Expired > 0 {
			fmt.Fprintf(&b, "%s: %s expired in the last %s\n", name, display.Counted(int(s.Expired), "job"), display.Since(s.Since))
		}
		if s := r.Status; s != nil && s.DiscardedResults > 0 {
			fmt.Fprintf(&b, "%s: %s discarded in the last %s, for exceeding spec.delivery.results.maxBytes or failing to encode\n",
				name, display.Counted(int(s.DiscardedResults), "result"), display.Since(s.Since))
		}
		for _, limit := range slices.Concat(display.Troubles(r.Status), r.templateError(), site.FailingEntries(r.Status), site.Holds(r.Status)) {
			fmt.Fprintf(&b, "%s: %s\n", name, limit)
		}
		if details || len(readings) == 1 && len(site.Lanes(r.Status)) > 0 {
			laneTable(&b, r.Status)
			kindTable(&b, r.Status)
		}
		if !details {
			for _, pool := range r.Pools {
				if len(pool.Problems) > 0 { // a pod that has crashed only a few times still counts as starting
					fmt.Fprintf(&b, "pool/%s: %s\n", pool.Name+in, display.Cell(pool.Problems[0], 300))
				}
			}
			listed = append(listed, r.Pools...)
			continue
		}
		if len(r.Pools) > 0 {
			b.WriteString("\n")
		}
		for _, pool := range r.Pools {
			b.WriteString(describePool(pool) + "\n")
		}
		b.WriteString(describeSources(r) + describeBudgets(r.Pools))
		if r.Status != nil && len(r.Status.Workers) > 0 {
			b.WriteString("\n")
			slotTable(&b, r.Status.Workers)
		}
	}
	if !details {
		b.WriteString(describeSources(readings...))
	}
	return b.String() + describeBudgets(listed)
}

// templateError returns a sentence with the last error of a new template, if a pool has gone back from one.
func (r *reading) templateError() []string {
	wentBack := func(p site.Pool) bool { return strings.Contains(strings.Join(p.Problems, ""), display.WentBack) }
	if r.Status == nil || r.Status.TemplateReason == "" || !slices.ContainsFunc(r.Pools, wentBack) {
		return nil
	}
	return []string{"The last error of a new template was: " + display.Cell(r.Status.TemplateReason, 1000)}
}

func (r *reading) cells() []string {
	s := r.Status
	if j := r.Jobs; j != nil {
		text := func(n int64) string { return strconv.FormatInt(n, 10) }
		return []string{r.Producer, text(j.Waiting + j.Buffered), text(j.Running), text(j.Delayed), text(j.Dead), text(j.Scheduled), "?", "?", "?", r.workers()}
	}
	if s == nil {
		return append([]string{r.Producer}, slices.Repeat([]string{"?"}, 9)...)
	}
	return []string{
		r.Producer, strconv.Itoa(site.Waiting(s)), strconv.Itoa(s.Running), strconv.Itoa(s.Delayed), strconv.Itoa(s.Dead),
		strconv.Itoa(s.Scheduled), oldest(s.OldestSeconds, s.OlderThanStart), rate(s.AcceptedPerSecond), rate(s.ConfirmedPerSecond), r.workers(),
	}
}

func oldest(seconds float64, olderThanStart bool) string {
	return cmp.Or(display.Oldest(seconds, olderThanStart), "-")
}

func rate(perSecond *float64) string {
	if perSecond == nil {
		return "?"
	}
	return display.Rate(*perSecond)
}

// workers counts pods. The producer knows the registered ones, and the pools know the others.
func (r *reading) workers() string {
	if r.Status == nil && len(r.Pools) == 0 {
		return "?"
	}
	busy, unavailable, count := map[string]bool{}, map[string]bool{}, map[string]int{}
	for _, w := range cmp.Or(r.Status, new(producer.Status)).Workers {
		pod, _, _ := strings.Cut(w.Identity, "/")
		busy[pod], unavailable[pod] = busy[pod] || w.InFlight > 0, unavailable[pod] || w.Unavailable
	}
	for pod, hasJob := range busy {
		switch {
		case unavailable[pod]:
			count["unavailable"]++
		case hasJob:
			count["busy"]++
		default:
			count["idle"]++
		}
	}
	for _, p := range r.Pools {
		if r.Status == nil {
			count["busy"], count["idle"] = count["busy"]+p.Busy, count["idle"]+p.Idle
		}
		count["starting"] += p.Starting
		if count["failing"] += p.Failed; p.Suspended {
			count["paused"]++
		}
	}
	text := fmt.Sprintf("%d busy, %d idle", count["busy"], count["idle"])
	for _, state := range []string{"unavailable", "starting", "failing"} {
		if count[state] > 0 {
			text += fmt.Sprintf(", %d %s", count[state], state)
		}
	}
	if count["paused"] > 0 {
		text += ", " + display.Counted(count["paused"], "pool") + " paused"
	}
	return text
}

// slotTable has the id and the progress last, because their width and direction then move no other column.
// It has no column for progress unless a job has some. The slots of a pod that have no job and the same state share a row below its jobs.
func slotTable(to *strings.Builder, slots []producer.WorkerStatus) {
	slices.SortFunc(slots, func(a, b producer.WorkerStatus) int {
		return cmp.Or(display.ComparePods(a.Pod, b.Pod), min(len(b.Running), 1)-min(len(a.Running), 1), cmp.Compare(a.Identity, b.Identity))
	})
	headings := []string{"POD", "STATE", "FOR", "ATTEMPT", "RUNS"}
	if slices.ContainsFunc(slots, func(w producer.WorkerStatus) bool { return w.Progress != nil }) {
		headings = append(headings, "PROGRESS")
	}
	vacant := map[vacancy]int{}
	for _, w := range slots {
		if w.Running == "" {
			vacant[vacancyOf(&w)]++
		}
	}
	display.Table(to, headings, func(row func(...string)) {
		for _, w := range slots {
			attempt, state := "-", slotState(&w)
			switch alike := vacant[vacancyOf(&w)]; {
			case w.Running != "":
				attempt = strconv.Itoa(w.Attempt)
			case alike == 0: // it has its row
				continue
			default:
				if delete(vacant, vacancyOf(&w)); alike > 1 {
					state += fmt.Sprintf(" (%d slots)", alike)
				}
			}
			row([]string{
				display.Cell(cmp.Or(w.Pod, w.Identity), idWidth), state, display.Since(w.Started), attempt,
				display.Cell(w.Running, idWidth), display.Progress(w.Progress, progressWidth),
			}[:len(headings)]...)
		}
	})
}

// vacancy is what the slots without a job have in common if they share a row.
type vacancy struct{ podUID, state string }

func vacancyOf(w *producer.WorkerStatus) vacancy {
	uid, _, _ := strings.Cut(w.Identity, "/")
	return vacancy{uid, slotState(w)}
}

func slotState(w *producer.WorkerStatus) string {
	switch {
	case w.Suspended:
		return "not answering"
	case w.Unavailable:
		return "unavailable"
	case w.Draining:
		return "draining"
	case w.Retired:
		return "retired"
	case w.Paused:
		return "paused"
	case w.InFlight > 0:
		return "busy"
	default:
		return "idle"
	}
}
