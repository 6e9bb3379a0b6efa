package producer

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

// intakeAccess returns the access policy of the intake's port. The policy never trusts the pod's own addresses, because a
// service mesh connects from there.
func (p *process) intakeAccess() (intake.Access, error) {
	s := p.settings
	if s.CallersFile == "" {
		return p.admin.intakeAccess(), nil
	}
	var err error
	if p.cluster, err = findCluster(p.logger); err != nil {
		return nil, err
	}
	if p.cluster != nil {
		p.neighbors = auth.NewNeighbors(clock.RealClock{})
	}
	p.guard, err = auth.New(auth.Options{
		Namespace: s.PodNamespace, Producer: s.Producer, CallersFile: s.CallersFile, APIKeysDir: s.APIKeysDir,
		Cluster: p.cluster, Neighbors: p.neighbors, Logger: p.logger, Clock: clock.RealClock{},
	})
	if err != nil {
		return nil, &node.SettingError{Setting: podenv.CallersFile, Cause: err.Error()}
	}
	return intake.Guarded(p.guard, p.admin.directions, p.logger), nil
}

// followNeighbors watches the pods of the namespace until ctx ends. It begins when the callers first include them.
func (p *process) followNeighbors(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-p.neighbors.Needed():
		p.neighbors.Restore(p.notes)
		go p.neighbors.Keep(ctx, p.notes)
		p.pods.Addresses(ctx, p.settings.Producer, p.neighbors)
	}
}

// findCluster returns the client with which the intake checks the tokens of service accounts. It returns nil outside
// Kubernetes.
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

// loadHTTPS loads the intake's certificate and registers its metrics. It returns nil without a folder, and a
// *node.SettingError for bad files.
func loadHTTPS(folder string, registry prometheus.Registerer, logger *slog.Logger) (*httpserver.HTTPS, error) {
	if folder == "" {
		return nil, nil
	}
	https, err := httpserver.LoadHTTPS(folder, logger)
	if err != nil {
		return nil, &node.SettingError{Setting: podenv.IntakeTLSDir, Cause: err.Error()}
	}
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "workpull_intake_certificate_expiry_timestamp_seconds", Help: "When the certificate that the intake serves expires, in seconds since 1970. Absent without `intake.tls`.",
	}, func() float64 { return float64(https.Expiry().Unix()) }))
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "workpull_intake_certificate_invalid",
		Help: "1 if the Secret's certificate or key is invalid. The intake serves the last good one, and cannot restart. Absent without `intake.tls`.",
	}, func() float64 {
		if https.Stale() {
			return 1
		}
		return 0
	}))
	return https, nil
}
