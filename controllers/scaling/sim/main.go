// Command sim plays traces of jobs in virtual time under this operator's Decide, under KEDA, and with fixed pools. It
// prints what each costs, and how long jobs wait.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/testing/traces"
)

// maxReplicas and maxSlots are the limits of a WorkerPool.
const maxReplicas, maxSlots = 1000, 100

type options struct {
	trace, plot, page string
	start             string
	most, slots       int
}

func main() {
	var o options
	flag.StringVar(&o.trace, "trace", "", "play this CSV `file` with the columns arrival_seconds and duration_seconds, or a public window such as llm-code")
	flag.StringVar(&o.start, "start", "30s", "how long a pod takes from its creation until it takes jobs")
	flag.IntVar(&o.most, "max", 0, "maxReplicas; by default, enough for all jobs that could run at once")
	flag.IntVar(&o.slots, "concurrency", 1, "how many jobs a pod runs at once")
	flag.StringVar(&o.plot, "plot", "", "draw cost against wait into this SVG `file`")
	flag.StringVar(&o.page, "page", "", "play all public windows, and update the figures in this Markdown `file`")
	flag.Parse()
	debug.SetGCPercent(400) // the heap is small, and each decision leaves garbage
	if err := o.run(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "sim-scaling:", err)
		os.Exit(1)
	}
}

func (o *options) run(out io.Writer) error {
	switch {
	case o.trace != "":
		return o.playTrace(out)
	case o.page != "" && o.plot != "":
		return writeEvidence(o.page, o.plot)
	}
	return errors.New("nothing to play: want the name of a CSV file in TRACE or -trace")
}

func (o *options) playTrace(out io.Writer) error {
	start, err := time.ParseDuration(o.start)
	switch {
	case err != nil || start < 0 || start > time.Hour:
		return fmt.Errorf("the start time is %q; want a time with a unit, such as 45s or 2m, from 0s to 1h", o.start)
	case o.most < 0 || o.most > maxReplicas:
		return fmt.Errorf("the maximum is %d; want 1 to %d pods", o.most, maxReplicas)
	case o.slots < 1 || o.slots > maxSlots:
		return fmt.Errorf("the concurrency is %d; want 1 to %d jobs", o.slots, maxSlots)
	}
	t, err := traces.Open(o.trace)
	if err != nil {
		return err
	}
	s := newSetup(t, start, o.slots)
	if o.most > 0 {
		s.most = o.most
	}
	if days := s.work().Hours() / 24 / float64(s.most*s.slots); days > maxDays {
		return fmt.Errorf("the jobs would keep %d pods busy for %.0f days; want at most %d, and durations in seconds", s.most, days, maxDays)
	}
	fmt.Fprintf(out, "%s has %s. A pod runs %d at once, and starts in %s. A pool has at most %s.\n\n",
		t.Name, display.Counted(len(t.Jobs), "job"), s.slots, short(s.start), display.Counted(s.most, "pod"))
	c := hold(s)
	c.print(out)
	if t.Until == 0 {
		fmt.Fprintf(out, "Pods count until %s after the last job, so that each idle timeout can end.\n", short(traces.AfterLastJob))
	}
	if o.plot == "" {
		return nil
	}
	return draw(o.plot, []contest{c}, 1)
}
