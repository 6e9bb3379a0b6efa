package worker

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics of a worker's process. docs/reference/metrics.md is generated from the names and help texts.
type metrics struct {
	running prometheus.Gauge
	seconds *prometheus.HistogramVec
}

func newMetrics(registry prometheus.Registerer, registered func(context.Context) (int, error), link func() bool) *metrics {
	m := &metrics{
		running: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "workpull_worker_jobs_running", Help: "Jobs that are running in the handler.",
		}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "workpull_worker_handler_duration_seconds",
			Help:    "Time that the handler took, by outcome: `confirmed`, `rejected`, `snoozed`, `dead`, `canceled`, `timed_out`, or `interrupted` (the worker shut down before the job finished).",
			Buckets: prometheus.ExponentialBuckets(0.001, 4, 10),
		}, []string{"outcome"}),
	}
	for _, outcome := range []string{done, failed, snoozed, dead, canceled, timedOut, interrupted} {
		m.seconds.WithLabelValues(outcome)
	}
	registry.MustRegister(m.running, m.seconds,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "workpull_worker_registered_endpoints", Help: "Slots of this worker that are registered with the producer.",
		}, func() float64 {
			ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
			defer cancel()
			count, _ := registered(ctx) // a slot that does not answer counts as unregistered
			return float64(count)
		}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "workpull_worker_link_up", Help: "1 while the connection to the producer is open, otherwise 0.",
		}, func() float64 {
			if link() {
				return 1
			}
			return 0
		}),
	)
	return m
}
