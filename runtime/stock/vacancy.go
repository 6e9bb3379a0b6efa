package stock

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/workpull/operator/runtime/control"
)

const (
	// registration is longer than the workers of a living pod need to register with a new
	// controller, one after another.
	registration = 5 * time.Second
	// absence is how long a pod has to be without a registered worker to count as gone. It is
	// longer than the lease, for which workers ignore a producer with a new queue.
	absence = 20 * time.Second
)

// pod is a worker's pod as the user named it, and what a command has seen of it.
type pod struct {
	name, uid string
	said      string // what was last said of it
	seen      bool   // some worker of it was registered
	idle      bool   // its workers held no job when they were last registered
	state     occupancy
	since     time.Time // since when the state is like that
}

// occupancy is what the registered workers of a pod hold.
type occupancy int

const (
	absent occupancy = iota // none is registered
	busy
	vacant
)

// say prints a line when there is something new to say.
func (p *pod) say(out io.Writer, workers, held int) {
	text := "is retired and holds no job"
	switch {
	case workers == 0:
		text = "is retired, and none of its workers is registered"
	case held == 1:
		text = "is retired and holds 1 job"
	case held > 1:
		text = fmt.Sprintf("is retired and holds %d jobs", held)
	}
	if text != p.said {
		p.said = text
		fmt.Fprintf(out, "%s %s\n", p.name, text)
	}
}

// empty notes what a pod holds and reports whether that may be believed: either its workers have
// held no job for long enough, or they are gone.
func (p *pod) empty(now time.Time, workers, held int) bool {
	state := vacant
	switch {
	case workers == 0:
		state = absent
	case held > 0:
		state = busy
	}
	if state != p.state || p.since.IsZero() {
		p.state, p.since = state, now
	}
	if state != absent {
		p.idle = state == vacant
	}
	switch {
	case state == vacant, state == absent && p.idle:
		return now.Sub(p.since) >= registration
	case state == absent:
		return p.seen && now.Sub(p.since) >= absence
	}
	return false
}

// awaitEmpty follows retired pods until they hold no job. It gives no orders, so that a release
// from elsewhere stands, and ends the wait.
func awaitEmpty(ctx context.Context, client *control.Client, pods []pod, out, errors io.Writer) error {
	views, stop := watch(ctx, client)
	defer stop()
	began, silent := time.Now(), false
	for {
		var view control.View
		select {
		case <-ctx.Done():
			return errInterrupted
		case view = <-views:
		}
		now := time.Now()
		if view.Err != nil || view.Stale(now) {
			if !silent { // it may be about to open its queue again
				fmt.Fprintln(errors, "the producer does not answer; retrying:", why(&view))
			}
			silent = true
			for i := range pods {
				pods[i].since = time.Time{} // what they held meanwhile is not known
			}
			continue
		}
		silent = false
		left, err := look(now, view.Snapshot, pods, now.Sub(began) < registration, out)
		if left == 0 || err != nil {
			return err
		}
	}
}

// why says why a view is of no use.
func why(v *control.View) string {
	if v.Err == nil {
		return fmt.Sprintf("no update for %v", control.StaleAfter)
	}
	_, reason := answer(v.Err)
	return reason
}

// holding is what the registered workers of a pod hold together.
type holding struct {
	workers, held int
	released      bool // some worker is not retired
}

func holdings(s *control.Snapshot) map[string]holding {
	pods := map[string]holding{}
	for i := range s.Workers {
		w := &s.Workers[i]
		h := pods[w.PodUID()]
		h.workers, h.held, h.released = h.workers+1, h.held+w.InFlight, h.released || !w.Retired
		pods[w.PodUID()] = h
	}
	return pods
}

// look says what pods hold and returns how many may hold a job. A released pod is an error,
// unless the state may be older than the retirement.
func look(now time.Time, s *control.Snapshot, pods []pod, older bool, out io.Writer) (left int, err error) {
	all := holdings(s)
	for i := range pods {
		p := &pods[i]
		h := all[p.uid]
		if h.released && older {
			left++
			continue
		}
		if h.released {
			return len(pods), fmt.Errorf("%s receives jobs again: it was released, or it restarted together with the producer", p.name)
		}
		p.seen = p.seen || h.workers > 0
		p.say(out, h.workers, h.held)
		if !p.empty(now, h.workers, h.held) {
			left++
		}
	}
	return left, nil
}
