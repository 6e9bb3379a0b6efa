package producer

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"

	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/internal/pace"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
)

// access decides which requests a port serves.
type access interface {
	// admit answers a request that is not served, and then returns false. The route is nil if the request has none.
	admit(w http.ResponseWriter, r *http.Request, to *route) bool
	// servesAdmin reports whether some client may use the admin routes.
	servesAdmin() bool
}

// openAccess needs no credentials. Admin routes are refused with adminRefusal, unless that is nil.
type openAccess struct{ adminRefusal func() *reply }

func (a openAccess) servesAdmin() bool { return a.adminRefusal == nil }

func (a openAccess) admit(w http.ResponseWriter, r *http.Request, to *route) bool {
	if to == nil || !to.admin {
		return true
	}
	refused := checkLocal(r)
	if !a.servesAdmin() {
		refused = a.adminRefusal()
	}
	if refused != nil {
		refused.write(w)
	}
	return refused == nil
}

// guardedAccess serves each route to the callers that have its role.
type guardedAccess struct {
	guard    *auth.Guard
	logger   *slog.Logger
	refusals *pace.Log
}

func (guardedAccess) servesAdmin() bool { return true }

func (a guardedAccess) admit(w http.ResponseWriter, r *http.Request, to *route) bool {
	caller, refused := a.guard.Authenticate(r.Context(), r.Header)
	if refused == nil && to != nil {
		refused = caller.Require(to.role)
	}
	if refused == nil {
		return true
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

// intakeAccess returns the access of the intake's port. A peer's address counts for nothing there, because a mesh connects from loopback.
func (p *process) intakeAccess() (access, error) {
	s := p.settings
	if s.CallersFile == "" {
		return p.openIntake(), nil
	}
	var err error
	if p.cluster, err = findCluster(p.logger); err != nil {
		return nil, err
	}
	guard, err := auth.New(auth.Options{
		Namespace: s.PodNamespace, Producer: s.Producer, CallersFile: s.CallersFile, APIKeysDir: s.APIKeysDir,
		Cluster: p.cluster, Logger: p.logger, Clock: clock.RealClock{},
	})
	if err != nil {
		return nil, &node.SettingError{Setting: podenv.CallersFile, Cause: err.Error()}
	}
	return guardedAccess{guard, p.logger, pace.New(clock.RealClock{})}, nil
}

// findCluster returns nil outside Kubernetes.
func findCluster(logger *slog.Logger) (*auth.Cluster, error) {
	if os.Getenv("KUBERNETES_SERVICE_HOST") == "" {
		return nil, nil
	}
	config, err := node.KubernetesConfig()
	if err != nil {
		return nil, err
	}
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("create the Kubernetes client: %w", err)
	}
	return auth.NewCluster(client, config.Host, config.BearerTokenFile, logger, clock.RealClock{}), nil
}
