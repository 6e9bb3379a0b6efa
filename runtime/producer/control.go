package producer

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/workpull/operator/runtime/control"
	controlendpoint "github.com/workpull/operator/runtime/control/endpoint"
	"github.com/workpull/operator/runtime/podenv"
)

// controlRetry is how long the process waits before it tries again to serve the control service.
const controlRetry = 2 * time.Second

// controlService is the control service of this process, whose endpoint comes and goes.
type controlService struct {
	*controlendpoint.Current
	ledger *ledger
	source *source
	watch  *queueWatch
	logger *slog.Logger
	stop   func()

	mu     sync.Mutex
	pauses map[string]int // of the last Inspect, by the UID of the pod
}

// Inspect implements control.Source. It also logs each new pause of a pod. The operator has it called every second.
func (c *controlService) Inspect(ctx context.Context) (*control.Snapshot, error) {
	s, err := c.Current.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	pauses := map[string]int{}
	for i := range s.Workers {
		w := &s.Workers[i]
		n, _ := w.Pauses.Get()
		if n == 0 || pauses[w.PodUID()] > 0 {
			continue
		}
		if pauses[w.PodUID()] = n; n != c.pauses[w.PodUID()] {
			c.logger.Warn("paused a worker pod, because it fails jobs that other pods finish", "pod", cmp.Or(w.Pod, w.PodUID()), "pauses", n)
		}
	}
	c.pauses = pauses
	return s, nil
}

// Drop implements control.Source. It also notes the end of the job for the clients of the intake.
func (c *controlService) Drop(ctx context.Context, id string) error {
	if err := c.Current.Drop(ctx, id); err != nil {
		return err
	}
	c.ledger.giveUp(id)
	return nil
}

// startControl serves the control service until its stop is called. With port 0 it is off.
func (p *process) startControl() *controlService {
	c := &controlService{Current: controlendpoint.NewCurrent(p.source.pods, p.intake.accepting), ledger: p.ledger, source: p.source, watch: p.watch, logger: p.logger}
	ctx, cancel := context.WithCancel(context.Background())
	var serving sync.WaitGroup
	switch s, port := p.settings, p.settings.ControlPort; port {
	case 0:
	case s.RemotingPort, s.GossipPort, s.PeersPort, s.LinkPort, s.IntakePort, s.HealthPort:
		p.logger.Warn("the control service is off, because another setting uses its port; workpull top and backup do not work", "port", port, "setting", podenv.ControlPort)
	default:
		serving.Go(func() { c.serve(ctx, net.JoinHostPort(s.ListenIP, strconv.Itoa(port)), p.logger) })
	}
	c.stop = func() {
		cancel()
		serving.Wait()
	}
	return c
}

// serve returns when ctx ends. If the port is taken it tries again, because jobs can be dispatched
// without the service.
func (c *controlService) serve(ctx context.Context, address string, logger *slog.Logger) {
	for warned := false; ; {
		listener, err := net.Listen("tcp", address)
		if err == nil {
			err, warned = control.Serve(ctx, listener, c), false
		}
		if ctx.Err() != nil {
			return
		}
		if !warned {
			logger.Warn("cannot serve the control service; retrying. Jobs are still dispatched, but workpull top and backup do not work", "address", address, "error", err)
			warned = true
		}
		if pause(ctx, controlRetry) != nil {
			return
		}
	}
}
