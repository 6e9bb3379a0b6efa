package intake

import (
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics counts and times the intake's requests. docs/reference/metrics.md is generated from the names and help texts.
type metrics struct {
	requests *prometheus.CounterVec
	lines    *prometheus.CounterVec
	seconds  prometheus.Histogram
}

func newMetrics(registry prometheus.Registerer) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "workpull_intake_requests_total",
			Help: "HTTP requests to the intake, by status code and by method: `GET`, `POST`, `HEAD`, `PUT`, `DELETE`, `OPTIONS`, `PATCH` or `other`.",
		}, []string{"method", "code"}),
		lines: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "workpull_intake_batch_lines_total",
			Help: "Lines of batches, by the status code of the line. The batch itself counts as one request.",
		}, []string{"code"}),
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "workpull_intake_request_duration_seconds", Help: "Time from an HTTP request to the intake to the end of its response. Requests with a `wait` above zero are left out.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 4, 9),
		}),
	}
	for _, code := range []string{"200", "202", "400", "409", "413", "429", "503"} {
		m.lines.WithLabelValues(code) // rate() misses the first batch of a series that does not start at 0
	}
	registry.MustRegister(m.requests, m.lines, m.seconds)
	return m
}

// measure counts and times requests.
func (m *metrics) measure(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		begin := time.Now()
		recorder := &codeRecorder{ResponseWriter: w, code: http.StatusOK}
		next.ServeHTTP(recorder, r)
		if wait, _ := waitOf(r.URL); wait == 0 {
			m.seconds.Observe(time.Since(begin).Seconds())
		}
		m.requests.WithLabelValues(method(r), strconv.Itoa(recorder.code)).Inc()
	})
}

// method returns the label for a request's method. All unknown methods share one label, because a client may send any
// word.
func method(r *http.Request) string {
	switch r.Method {
	case http.MethodGet, http.MethodPost, http.MethodHead, http.MethodPut, http.MethodDelete, http.MethodOptions, http.MethodPatch:
		return r.Method
	}
	return "other"
}

type codeRecorder struct {
	http.ResponseWriter
	code int
}

// WriteHeader notes the code.
func (c *codeRecorder) WriteHeader(code int) {
	c.code = code
	c.ResponseWriter.WriteHeader(code)
}

// Unwrap is for http.ResponseController.
func (c *codeRecorder) Unwrap() http.ResponseWriter { return c.ResponseWriter }
