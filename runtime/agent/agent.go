// Package agent passes jobs to a handler in any language. It is a worker of the Go SDK whose handler
// posts each job to a server, starts a command for it, or serves it to a loop that asks for jobs.
// docs/guides has the three protocols, and docs/decisions 014 and 015 have the reasons for the design.
//
// This package is the operator's own, and is not meant for other programs.
package agent

import (
	"context"
	"errors"
	"net/url"
	"os"
	"strings"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/worker"
)

// settings are those that the agent of an HTTP or pull handler has besides the settings of a worker.
type settings struct {
	Kind      string `env:"WORKPULL_HANDLER" envDefault:"http" oneof:"http,pull" from:"spec.worker.handler" usage:"whether the agent posts jobs to the handler, or the handler asks for them"`
	Port      int    `env:"WORKPULL_HANDLER_PORT" envDefault:"8080" min:"1" max:"65535" from:"spec.worker.handler.http.port" usage:"port on which an HTTP handler listens"`
	Path      string `env:"WORKPULL_HANDLER_PATH" envDefault:"/" from:"spec.worker.handler.http.path" usage:"path, with an optional query, to which jobs are posted"`
	KeepAlive bool   `env:"WORKPULL_HANDLER_KEEP_ALIVE" envDefault:"false" from:"spec.worker.handler.http.keepAlive" usage:"whether a connection to an HTTP handler is used for several jobs"`
	PullPort  int    `env:"WORKPULL_PULL_PORT" envDefault:"8082" min:"1" max:"65535" from:"operator" usage:"port of 127.0.0.1 on which a pull handler asks for jobs"`
	HungFile  string `env:"WORKPULL_HUNG_FILE" from:"operator" usage:"file in which the agent records a hung handler; while it exists, the agent exits at its start"`

	target *url.URL // Path, parsed
}

// Complete checks the path.
func (s *settings) Complete() (err error) {
	if s.target, err = url.ParseRequestURI(s.Path); err != nil || !strings.HasPrefix(s.Path, "/") || strings.ContainsAny(s.Path, " #") {
		return &node.SettingError{Setting: podenv.HandlerPath, Value: s.Path, Want: "a URL path such as /jobs"}
	}
	return nil
}

// Run passes jobs to an HTTP or pull handler until ctx ends or the process receives SIGTERM or SIGINT.
// It then drains like [worker.Run]. If a setting is invalid, the error is a [*node.SettingError]. Run also
// returns an error if an HTTP handler closes its port and does not open it again within a minute,
// and [worker.ErrHung] if the handler does not stop a canceled job. The handler must then be restarted.
func Run(ctx context.Context, environment map[string]string, options ...worker.Option) error {
	var s settings
	if err := node.Parse(&s, environment); err != nil {
		return node.WithoutFlag(err)
	}
	hung := hungFile(s.HungFile)
	if err := hung.check(); err != nil {
		return err
	}
	if s.Kind == podenv.HandlerPull {
		return hung.record(runPull(ctx, s.PullPort, environment, options))
	}
	return hung.record(runHTTP(ctx, &s, environment, options))
}

func runHTTP(ctx context.Context, s *settings, environment map[string]string, options []worker.Option) error {
	server := newServer(s.Port, environment[podenv.PodIP])
	ctx, exit := context.WithCancelCause(ctx)
	defer exit(nil)
	dog := &watchdog{clock: clock.RealClock{}, exit: exit}
	own := []worker.Option{worker.WithEnvironment(environment), worker.WithReadyCheck(dog.watch(server.find))}
	poster := newPoster(server, s.target, s.KeepAlive, clock.RealClock{})
	poster.logger = node.NewLogger(os.Stderr, (&node.Settings{LogLevel: environment[node.LogLevel]}).Level())
	err := worker.Run(ctx, dog.count(poster.post), append(own, options...)...)
	if cause := context.Cause(ctx); errors.As(cause, new(*connectError)) {
		return errors.Join(cause, err)
	}
	return err
}
