// Command operator reconciles Producers and WorkerPools.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/internal/recurrence"
)

// leaderElectionID is the name of the Lease.
const leaderElectionID = "operator.workpull.dev"

// Client-side limits towards the API server, which has limits of its own.
const (
	clientQPS   = 200
	clientBurst = 400
)

func main() {
	err := run(os.Args[1:], os.Stderr)
	if errors.Is(err, flag.ErrHelp) {
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "operator:", err)
		os.Exit(1)
	}
}

func run(args []string, output io.Writer) error {
	s, err := parseSettings(args, output)
	if err != nil {
		return err
	}
	ctrl.SetLogger(zap.New(zap.UseFlagOptions(&s.log)))

	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("load the Kubernetes client configuration: %w", err)
	}
	config.QPS, config.Burst = clientQPS, clientBurst
	scheme, err := controllers.NewScheme()
	if err != nil {
		return err
	}
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme:                  scheme,
		Cache:                   controllers.CacheOptions(s.namespaces),
		Metrics:                 metricsserver.Options{BindAddress: s.metricsAddress},
		HealthProbeBindAddress:  s.healthAddress,
		LeaderElection:          s.leaderElect,
		LeaderElectionID:        leaderElectionID,
		LeaderElectionNamespace: s.leaderNamespace,
		// The process ends right after the manager does, so the next leader
		// need not wait for the Lease to run out.
		LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return fmt.Errorf("create the manager: %w", err)
	}
	group, err := chooseFSGroup(config, s.fsGroup)
	if err != nil {
		return err
	}
	namespace, err := ownNamespace()
	if err != nil {
		return err
	}
	options := controllers.Options{
		Image: s.image, RelayImage: s.relayImage, ImagePullSecrets: s.pullSecrets, FSGroup: group, IgnoreNodes: len(s.namespaces) > 0, Metrics: metrics.Registry,
		OperatorNamespace: namespace, WatchNamespaces: s.namespaces,
	}
	if err := controllers.SetupWithOptions(mgr, options); err != nil {
		return err
	}
	if err := mgr.AddHealthzCheck("ping", healthz.Ping); err != nil {
		return fmt.Errorf("add the liveness check: %w", err)
	}
	if err := mgr.AddReadyzCheck("ping", healthz.Ping); err != nil {
		return fmt.Errorf("add the readiness check: %w", err)
	}
	if err := requirePods(mgr); err != nil {
		return fmt.Errorf("add the readiness check for the pod cache: %w", err)
	}
	ctrl.Log.Info("starting", "timeZones", recurrence.ZoneRelease())
	if err := mgr.Start(ctrl.SetupSignalHandler()); err != nil {
		return fmt.Errorf("run the manager: %w", err)
	}
	return nil
}

// requirePods keeps the operator unready until it has listed the pods. The manager waits for that without a time-out,
// also if a permission is missing.
func requirePods(mgr ctrl.Manager) error {
	pods, err := mgr.GetCache().GetInformer(context.Background(), &corev1.Pod{})
	if err != nil {
		return err
	}
	return mgr.AddReadyzCheck("pods", func(*http.Request) error {
		if !pods.HasSynced() {
			return errors.New("the pod cache has not synced yet")
		}
		return nil
	})
}
