package dev

import (
	"context"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
)

// These are the values of a pod's readiness probe. A process that is not ready is asked more often.
const (
	probePeriod      = time.Second
	probeTimeout     = time.Second
	failureThreshold = 3
)

// probe follows the readiness of one process, in its own goroutine.
type probe struct {
	ready atomic.Bool
	pid   atomic.Int64 // as the process reports it; 0 before its first answer
	stop  context.CancelFunc
}

func startProbe(port int) *probe {
	ctx, stop := context.WithCancel(context.Background())
	p := &probe{stop: stop}
	go p.run(ctx, "http://"+address(port)+podenv.ReadinessPath)
	return p
}

func (p *probe) run(ctx context.Context, url string) {
	client := &http.Client{Timeout: probeTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	for failures := 0; ctx.Err() == nil; {
		if p.ask(client, url) {
			failures = 0
			p.ready.Store(true)
		} else if failures++; failures >= failureThreshold {
			p.ready.Store(false)
		}
		if p.ready.Load() {
			time.Sleep(probePeriod)
		} else {
			time.Sleep(tick)
		}
	}
}

func (p *probe) ask(client *http.Client, url string) (ready bool) {
	response, err := client.Get(url)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	if pid, err := strconv.ParseInt(response.Header.Get(node.PIDHeader), 10, 32); err == nil {
		p.pid.Store(pid)
	}
	return response.StatusCode == http.StatusOK
}
