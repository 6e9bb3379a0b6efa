//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/traces"
)

var (
	replayed    = flag.String("replay", "", "the window or CSV file that BenchmarkReplay plays in real time")
	replayStart = flag.Duration("replay-start", 2*time.Minute, "how long the workers of BenchmarkReplay load")
)

// replay is one Producer and its pool, in a namespace of their own.
type replay struct {
	name string
	intake
}

// Two pools get the same jobs at the same times. One has default settings, and the other an idle timeout of 60 s.
func BenchmarkReplay(b *testing.B) {
	if *replayed == "" {
		b.Skip("run make bench-replay")
	}
	trace, err := traces.Open(*replayed)
	require.NoError(b, err)
	needOperator(b)
	begin := func(name string, idleSeconds *int32) replay {
		w := newWorld(b, name)
		return replay{name, w.open(w.pool("workers", "jobs", 0, autoscaled(int32(trace.MostAtOnce()), 0), func(p *v1alpha1.WorkerPool) {
			p.Spec.Autoscaling.IdleTimeoutSeconds = idleSeconds
			workerEnv(p, "E2E_LOAD", replayStart.String())
		}))}
	}
	both := []replay{begin("default", nil), begin("idle-60", new(int32(60)))}
	zero, ids := time.Now(), make([]string, len(trace.Jobs))
	var late time.Duration
	for i, j := range trace.Jobs {
		time.Sleep(time.Until(zero.Add(j.Arrival)))
		ids[i] = fmt.Sprint("job-", i)
		for _, r := range both {
			r.submit(ids[i], work{Sleep: j.Duration.String()})
		}
		if j.Arrival >= trace.From {
			late = max(late, time.Since(zero)-j.Arrival)
		}
	}
	b.ReportMetric(late.Seconds(), "latest-submission-s") // a part of the waits
	for _, r := range both {
		for last := time.Now(); len(r.of("end")) < len(ids); time.Sleep(time.Second) {
			if r.now().InFlight > 0 {
				last = time.Now()
			}
			require.Less(b, time.Since(last), *replayStart+5*time.Minute, "jobs wait, and none runs")
		}
		r.ranOnce(ids...)
	}
	if trace.Until == 0 {
		time.Sleep(traces.AfterLastJob)
	}
	for _, r := range both {
		f := r.measure(trace, zero, ids)
		for unit, value := range map[string]float64{"cost": f.Cost, "mean-s": f.Mean, "p95-s": f.P95, "pods": float64(f.Created), "unused": float64(f.Unused)} {
			b.ReportMetric(value, r.name+"-"+unit)
		}
	}
}

func (r replay) measure(trace *traces.Trace, zero time.Time, ids []string) traces.Figures {
	runs, worked := r.of("start"), map[string]bool{}
	starts := make([]time.Duration, len(ids))
	for i, id := range ids {
		starts[i], worked[runs[id][0].UID] = time.Unix(0, runs[id][0].Time).Sub(zero), true
	}
	var pods []traces.Pod
	for _, l := range r.lives(0) {
		if l.ended.IsZero() {
			l.ended = time.Now()
		}
		pods = append(pods, traces.Pod{Created: l.created.Sub(zero), Ended: l.ended.Sub(zero), Worked: worked[string(l.uid)]})
	}
	return trace.Measure(starts, pods, 1)
}
