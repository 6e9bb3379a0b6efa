package intake

import (
	"net/http"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// answerHealthCheck answers a load balancer's readiness check, which needs no credentials. It returns false for any
// other request, and then writes nothing.
func answerHealthCheck(availability *jobs.Availability, w http.ResponseWriter, r *http.Request) bool {
	switch {
	case r.URL.Path != podenv.ReadinessPath || r.Method != http.MethodGet && r.Method != http.MethodHead:
		return false
	case !availability.Active():
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		w.WriteHeader(http.StatusOK)
	}
	return true
}

// closeWhileInactive closes the connection with each answer of an inactive producer. A Service moves only
// new connections to the active pod, so a client that kept its connection would get 503 forever.
func closeWhileInactive(availability *jobs.Availability, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(&closingWriter{ResponseWriter: w, availability: availability}, r)
	})
}

// closingWriter checks whether the producer is active only when the answer is written, because the producer can be
// fenced during a request.
type closingWriter struct {
	http.ResponseWriter
	availability *jobs.Availability
}

// WriteHeader adds "Connection: close" if the producer is inactive. It then also shortens Retry-After to one second,
// because the next request may reach another pod.
func (w *closingWriter) WriteHeader(code int) {
	if !w.availability.Active() {
		w.Header().Set("Connection", "close")
		if w.Header().Get("Retry-After") != "" {
			w.Header().Set("Retry-After", "1")
		}
	}
	w.ResponseWriter.WriteHeader(code)
}

// Unwrap is for http.ResponseController.
func (w *closingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
