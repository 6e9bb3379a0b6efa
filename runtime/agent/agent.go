// Package agent passes jobs to a handler in any language. It is a worker of the Go SDK whose handler
// posts each job to a server, starts a command for it, or serves it to a loop that asks for jobs.
// docs/guides has the three protocols, and docs/decisions 014 and 015 have the reasons for the design.
//
// This package is the operator's own, and is not meant for other programs.
package agent

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
)

// Run passes jobs to an HTTP or pull handler until ctx ends or the process receives SIGTERM or SIGINT.
// It then drains like [worker.Run]. If a setting is invalid, the error is a [*node.SettingError]. Run also
// returns an error if an HTTP handler closes its port and does not open it again within a minute,
// and [worker.ErrHung] if the handler does not stop a canceled job, and nothing kills it. It must then be restarted.
func Run(ctx context.Context, environment map[string]string, options ...worker.Option) error {
	var s settings
	if err := node.Parse(&s, environment); err != nil {
		return node.WithoutFlag(err)
	}
	hung := hungFile(s.HungFile)
	if err := hung.check(); err != nil {
		return err
	}
	kills := &killRequests{logger: newLogger(environment)}
	if hung != "" {
		kills.socket = filepath.Join(filepath.Dir(s.HungFile), podenv.KillSocket)
		options = append([]worker.Option{worker.WithKill(kills.request)}, options...)
	}
	if s.Kind == podenv.HandlerPull {
		return hung.record(runPull(ctx, s.PullPort, kills, environment, options))
	}
	return hung.record(runHTTP(ctx, &s, kills, environment, options))
}

func newLogger(environment map[string]string) *slog.Logger {
	return node.NewLogger(os.Stderr, (&node.Settings{LogLevel: environment[node.LogLevel]}).Level())
}

func runHTTP(ctx context.Context, s *settings, kills *killRequests, environment map[string]string, options []worker.Option) error {
	server := newServer(s.Port, environment[podenv.PodIP])
	server.claim.file, server.claim.port, server.claim.needsCall = s.ServeFile, s.ServePort, s.Path != "/"
	ctx, exit := context.WithCancelCause(ctx)
	defer exit(nil)
	dog := &watchdog{clock: clock.RealClock{}, exit: exit}
	poster := newPoster(server, s, clock.RealClock{})
	checkPort := dog.watch(server.find)
	own := []worker.Option{worker.WithEnvironment(environment), worker.WithReadyCheck(func(ctx context.Context) error {
		if err := checkPort(ctx); err != nil {
			return err
		}
		return poster.checkReady(ctx)
	})}
	poster.logger = kills.logger
	poster.reports, poster.progress = newOneWayReports(kills.logger), newProgressServer(kills.logger)
	defer poster.progress.close()
	err := worker.Run(ctx, dog.count(poster.post), append(own, options...)...)
	if cause := context.Cause(ctx); errors.As(cause, new(*connectError)) {
		return errors.Join(cause, err)
	}
	return err
}
