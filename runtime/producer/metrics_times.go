package producer

import (
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
)

// timedKinds bounds the kinds that have histograms of their own, because each has 32 series.
const timedKinds = 200

// timeMetrics are the times of finished jobs by their kinds.
type timeMetrics struct {
	waiting, running *prometheus.HistogramVec

	mu    sync.Mutex
	kinds map[string][2]prometheus.Observer // saves each job the hashing of its labels
}

func newTimeMetrics(registry prometheus.Registerer) *timeMetrics {
	buckets := []float64{0.01, 0.03, 0.1, 0.3, 1, 3, 10, 30, 100, 300, 1000, 3600, 14400}
	m := &timeMetrics{
		waiting: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "workpull_kind_wait_seconds", Buckets: buckets,
			Help: "Time for which a finished job's last attempt was due before it started. Beyond 200 kinds, further ones have the kind `(other)`.",
		}, []string{"kind"}),
		running: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "workpull_kind_run_seconds", Buckets: buckets, Help: "Time of a confirmed job's successful attempt, for the same kinds.",
		}, []string{"kind"}),
		kinds: map[string][2]prometheus.Observer{},
	}
	registry.MustRegister(m.waiting, m.running)
	return m
}

func (m *timeMetrics) observe(j *job.Info) {
	of := m.of(j.Kind)
	if waited, known := j.Waited(); known {
		of[0].Observe(waited.Seconds())
	}
	if ran, known := j.Ran(); known {
		of[1].Observe(ran.Seconds())
	}
}

func (m *timeMetrics) of(kind string) [2]prometheus.Observer {
	m.mu.Lock()
	defer m.mu.Unlock()
	of, known := m.kinds[kind]
	if !known && len(m.kinds) >= timedKinds {
		kind = job.OtherKinds
		of, known = m.kinds[kind]
	}
	if !known {
		label := strings.ToValidUTF8(kind, "\uFFFD")
		of = [2]prometheus.Observer{m.waiting.WithLabelValues(label), m.running.WithLabelValues(label)}
		m.kinds[strings.Clone(kind)] = of
	}
	return of
}
