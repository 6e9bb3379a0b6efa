// Package intake is a producer's HTTP interface. It routes and parses requests, passes them to the job service, and
// writes the answers. The intake refuses a request only for its form, its credentials or the memory that it needs.
// Every decision about a job is the service's, and refusalOf in reply.go maps the service's errors to status codes.
package intake

import (
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// Config has the settings and the dependencies of an Intake.
type Config struct {
	Jobs   *jobs.Service
	Server *httpserver.Server
	Pods   *WorkerPods
	Budget budget.Budget
	// Status has the fields of GET /v1/status that never change: Producer, Queue, Since and LocalMode, and
	// ResultRetention and MaxResultBytes if results are kept.
	Status job.Status
	// OpenAPI is the document that describes the routes, in YAML.
	OpenAPI  []byte
	Registry prometheus.Registerer
	Logger   *slog.Logger
}

// Timeouts bound the upload of a batch. Tests change them while no request is in progress.
type Timeouts struct {
	// Upload bounds the time for the whole body. Silence bounds the wait for its next byte.
	Upload, Silence time.Duration
}

// Intake provides the HTTP handlers of a producer's ports. All handlers share one set of limits, so a second port adds
// no memory for uploads or downloads.
type Intake struct {
	Timeouts *Timeouts
	Sources  *SourceBacklogs

	jobs        *jobs.Service
	submissions *submitHandler
	status      *statusHandler
	shedder     *loadShedder
	metrics     *metrics
	routes      []route
}

// New returns an intake and registers its metrics. Call Configure before it serves.
func New(c Config) *Intake {
	i := &Intake{
		Timeouts: &Timeouts{Upload: 5 * time.Minute, Silence: httpserver.ReadTimeout},
		Sources:  &SourceBacklogs{bySource: map[string]sourceBacklog{}},
		jobs:     c.Jobs, metrics: newMetrics(c.Registry),
		status:  &statusHandler{jobs: c.Jobs, pods: c.Pods, fixed: c.Status},
		shedder: &loadShedder{server: c.Server, pacing: new(pacing), limit: c.Budget.Pressure, used: usedMemory, brake: c.Jobs.Brake},
	}
	views := jobViews{pods: c.Pods, retention: time.Duration(c.Status.ResultRetention)}
	i.submissions = &submitHandler{
		jobs: c.Jobs, server: c.Server, views: views, timeouts: i.Timeouts, uploads: newUploads(c.Budget, c.Jobs.Brake), pacing: i.shedder.pacing, lines: i.metrics.lines,
		backlogs: i.Sources,
	}
	i.routes = newRoutes(i.submissions, &queryHandler{jobs: c.Jobs, views: views}, newResultHandler(c.Jobs, views, c.Budget, c.Status.MaxResultBytes),
		&changeHandler{jobs: c.Jobs, views: views, logger: c.Logger}, &periodicHandler{jobs: c.Jobs, views: views}, i.status, serveOpenAPI(c.OpenAPI))
	return i
}

// Configure sets the limit of a job's body in bytes, and the settings that the status shows.
func (i *Intake) Configure(maxJobBytes int64, shown map[string]string) {
	i.submissions.maxBytes.Store(maxJobBytes)
	i.status.settings.Store(&shown)
}

// SetRates sets the rates of accepted and confirmed jobs that the status shows, in jobs per second. Nil means that a
// rate is not known.
func (i *Intake) SetRates(accepted, confirmed *float64) {
	i.status.rates.Store(&rates{accepted, confirmed})
}

// SetTemplateReason sets the last error of a new template that the status shows.
func (i *Intake) SetTemplateReason(reason string) { i.status.templateReason.Store(&reason) }

// Handler returns the handler of the intake's port.
func (i *Intake) Handler(policy Access) http.Handler {
	return closeWhileInactive(i.jobs.Availability, i.metrics.measure(i.shedder.protect(i.router(policy))))
}

// AdminHandler returns the handler of the admin port. It serves every route without credentials, but refuses requests
// that a web site makes through a browser. Its requests are not counted in the metrics.
func (i *Intake) AdminHandler() http.Handler {
	routes := i.router(Open())
	return closeWhileInactive(i.jobs.Availability, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refused := checkLocal(r); refused != nil {
			refused.write(w)
			return
		}
		routes.ServeHTTP(w, r)
	}))
}

// ServeSummary answers with the part of the status that the operator needs. It names no job, because the health
// port needs no credentials.
func (i *Intake) ServeSummary(w http.ResponseWriter, r *http.Request) { i.status.summary(w, r) }
