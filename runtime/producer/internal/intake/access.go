package intake

import (
	"log/slog"
	"net/http"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/loopback"
	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/internal/pace"
)

// Access decides which requests a port serves.
type Access interface {
	// admit reports whether a request may be served. If not, admit has written the refusal. The route is nil if the
	// request matches none.
	admit(w http.ResponseWriter, r *http.Request, to *route) bool
	// servesAdmin reports whether some client may use the admin routes.
	servesAdmin() bool
}

// Open returns a policy that serves all routes without credentials. On admin routes, it refuses requests that a web
// site makes through a browser.
func Open() Access { return openAccess{} }

// OpenWithoutAdmin is like Open, but refuses the admin routes. The function elsewhere returns the text that tells a
// client where to find them.
func OpenWithoutAdmin(elsewhere func() string) Access { return openAccess{elsewhere} }

// Guarded returns a policy that serves each route only to the callers that have the route's role. The function
// elsewhere is as in OpenWithoutAdmin.
func Guarded(guard *auth.Guard, elsewhere func() string, logger *slog.Logger) Access {
	return guardedAccess{guard, elsewhere, logger, pace.New(clock.RealClock{})}
}

// openAccess checks no credentials. It serves the admin routes only if adminElsewhere is nil.
type openAccess struct{ adminElsewhere func() string }

func (a openAccess) servesAdmin() bool { return a.adminElsewhere == nil }

func (a openAccess) admit(w http.ResponseWriter, r *http.Request, to *route) bool {
	if to == nil || !to.admin {
		return true
	}
	refused := checkLocal(r)
	if !a.servesAdmin() {
		refused = refusal(http.StatusForbidden, "the intake does not list jobs, return bodies or change jobs by selection", a.adminElsewhere())
	}
	if refused != nil {
		refused.write(w)
	}
	return refused == nil
}

// guardedAccess admits only the listed callers. It limits how often it logs each reason for a refusal.
type guardedAccess struct {
	guard          *auth.Guard
	adminElsewhere func() string
	logger         *slog.Logger
	refusals       *pace.Log
}

func (guardedAccess) servesAdmin() bool { return true }

func (a guardedAccess) admit(w http.ResponseWriter, r *http.Request, to *route) bool {
	role := auth.AnyRole
	if to != nil {
		role = to.role
	}
	refused := a.guard.Admit(r, role)
	if refused == nil {
		return true
	}
	if to != nil && to.admin && refused.Status == http.StatusForbidden {
		refused.Wanted += "; or " + a.adminElsewhere()
	}
	if unlogged, ok := a.refusals.Pass(refused.Problem); ok {
		a.logger.Warn("refused a request: "+refused.Problem, "port", "intake", "from", r.RemoteAddr, "unlogged", unlogged)
	}
	if refused.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Bearer realm="workpull"`)
	}
	refusal(refused.Status, refused.Problem, refused.Wanted).write(w)
	return false
}

// checkLocal refuses a request that a web site has made through a browser.
func checkLocal(r *http.Request) *reply {
	if problem, wanted := loopback.Check(r); problem != "" {
		return refusal(http.StatusForbidden, problem, wanted)
	}
	return nil
}
