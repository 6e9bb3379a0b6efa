package site

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/runtime/stock"
)

// local is a run of kubectl workpull dev.
type local struct{ server httpapi.Client }

// Local returns the site of local mode, whose own server has this URL.
func Local(server string) Site {
	return &local{httpapi.Client{URL: server, Transport: httpapi.NewTransport(nil)}}
}

func (*local) String() string { return "in local mode" }

func (l *local) call(ctx context.Context, method, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	answer, err := l.server.Send(ctx, method, path, nil)
	if err != nil {
		return fmt.Errorf("local mode does not answer: %w", err)
	}
	return answer.Decode(into)
}

func (l *local) status(ctx context.Context) (s dev.Status, err error) {
	err = l.call(ctx, http.MethodGet, "/status", &s)
	return s, err
}

func (l *local) Producers(ctx context.Context) ([]*Producer, error) {
	s, err := l.status(ctx)
	var all []*Producer
	for _, p := range s.Producers {
		all = append(all, &Producer{
			Client: httpapi.Client{URL: p.URL, Transport: l.server.Transport}, Name: p.Name, Key: p.Name, Dir: filepath.Dir(p.QueueDir),
			Crashes: recentExits(&p.ProcessStatus),
		})
	}
	slices.SortFunc(all, func(a, b *Producer) int { return cmp.Compare(a.Name, b.Name) })
	return all, err
}

// recovery is how long a producer must have been ready until its exits no longer matter.
const recovery = time.Minute

func recentExits(p *dev.ProcessStatus) string {
	if p.Restarts == 0 || p.State != dev.Failing && time.Since(p.Since) > recovery {
		return ""
	}
	text := fmt.Sprintf("its process has ended %s, last with %s", display.Counted(p.Restarts, "time"), p.LastExit)
	if p.StartError == "" || strings.HasPrefix(p.LastExit, "signal") { // the last line of a killed process names no cause
		return text
	}
	return text + ": " + p.StartError
}

func (l *local) Producer(ctx context.Context, name string) (*Producer, error) {
	return find(ctx, l, name)
}

func (l *local) Pools(ctx context.Context) ([]Pool, error) {
	s, err := l.status(ctx)
	var all []Pool
	for _, p := range s.Pools {
		count := map[string]int{}
		for _, w := range p.Workers {
			count[w.State]++
		}
		pool := Pool{
			Name: p.Name, Producer: p.Producer, Suspended: p.Suspended, Desired: p.Desired, LimitedBy: p.LimitedBy, IdleTimeoutSeconds: p.IdleTimeoutSeconds,
			Ready: count[dev.Ready] + count[dev.Busy] + count[dev.Idle], Starting: count[dev.Starting], Stopping: count[dev.Stopping], Failed: count[dev.Failing],
		}
		if p.LimitedBy != "" || !p.Suspended {
			pool.Decision = p.Message
		}
		if i := slices.IndexFunc(p.Workers, func(w dev.WorkerStatus) bool { return w.State == dev.Failing }); i >= 0 {
			pool.Problems = []string{exitOf(&p.Workers[i]), "The log of kubectl workpull dev has its whole output."}
		} else if i := slices.IndexFunc(p.Workers, func(w dev.WorkerStatus) bool { return w.ReadyHint != "" }); i >= 0 && isReady(&s, p.Producer) {
			pool.Problems = []string{p.Workers[i].ReadyHint}
		}
		if p.LaneFault != "" {
			pool.Problems = append(pool.Problems, p.LaneFault)
		}
		if p.Budget != "" {
			pool.Budget = &Budget{Name: p.Budget}
			pool.Budget.fill(s.Budgets)
		}
		all = append(all, pool)
	}
	slices.SortFunc(all, func(a, b Pool) int { return cmp.Compare(a.Name, b.Name) })
	return all, err
}

// isReady reports whether a producer is ready. No worker becomes ready before that, whatever its program does.
func isReady(s *dev.Status, producer string) bool {
	return slices.ContainsFunc(s.Producers, func(p dev.ProducerStatus) bool { return p.Name == producer && p.State == dev.Ready })
}

func exitOf(w *dev.WorkerStatus) string {
	if w.StartError == "" {
		return fmt.Sprintf("%s ended (%s).", w.Name, w.LastExit)
	}
	return fmt.Sprintf("%s ended before it was ready (%s): %s", w.Name, w.LastExit, w.StartError)
}

// podStates has the states of processes, except those of a ready one.
var podStates = map[string]PodState{dev.Starting: PodStarting, dev.NotReady: PodNotReady, dev.Failing: PodFailing, dev.Stopping: PodStopping}

func (l *local) WatchPods(context.Context) func(context.Context) ([]Pod, error) {
	return func(ctx context.Context) ([]Pod, error) {
		s, err := l.status(ctx)
		var all []Pod
		for _, p := range s.Pools {
			for _, w := range p.Workers {
				pod := Pod{Name: w.Name, UID: w.UID, Producer: p.Producer, State: cmp.Or(podStates[w.State], PodReady), Since: w.Since, Restarts: w.Restarts}
				if w.PID != 0 {
					pod.Place = fmt.Sprint("pid ", w.PID)
				}
				if w.State == dev.Failing {
					pod.Cause = w.LastExit
				}
				all = append(all, pod)
			}
		}
		return all, err
	}
}

func (l *local) Suspend(ctx context.Context, pool string, suspend bool) error {
	return l.call(ctx, http.MethodPost, fmt.Sprintf("/pools/%s?suspend=%t", url.PathEscape(pool), suspend), new(struct{}))
}

func (l *local) PauseLane(ctx context.Context, producer, lane string, pause bool) (change LaneChange, err error) {
	path := fmt.Sprintf("/producers/%s/lanes?lane=%s&pause=%t", url.PathEscape(producer), url.QueryEscape(lane), pause)
	err = l.call(ctx, http.MethodPost, path, &change.Changed)
	return change, err
}

// IsLocal reports whether a site is local mode.
func IsLocal(s Site) bool {
	_, ok := s.(*local)
	return ok
}

// RestartLocal replaces the workers of a pool in local mode.
func RestartLocal(ctx context.Context, s Site, pool string) error {
	l, ok := s.(*local)
	if !ok {
		return ErrNoPools
	}
	return l.call(ctx, http.MethodPost, "/pools/"+url.PathEscape(pool)+"/restart", new(struct{}))
}

// Run runs the command in this process, which shares the files and the ports of local mode.
func (l *local) Run(ctx context.Context, producer string, arguments []string, in io.Reader, out, report io.Writer) error {
	s, err := l.status(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(s.Producers, func(p dev.ProducerStatus) bool { return p.Name == producer })
	if i < 0 {
		return &NotFoundError{l, "Producer", producer, nil}
	}
	environment := map[string]string{
		podenv.Producer: producer, podenv.Queue: podenv.QueueEmbedded,
		podenv.QueueDir: s.Producers[i].QueueDir, podenv.ControlPort: fmt.Sprint(s.Producers[i].ControlPort),
	}
	if in == nil {
		in = strings.NewReader("")
	}
	if stock.Run(ctx, arguments, environment, in, out, report) != 0 {
		return ErrFailed
	}
	return nil
}
