// Package agent is the program that runs beside an HTTP handler. It is a worker of the Go SDK whose
// handler posts each job to a server in the same pod. docs/guides/http-handlers.md has the protocol,
// and docs/decisions/014-http-handlers.md the reasons for the design.
package agent

import (
	"context"
	"errors"
	"net/url"
	"strings"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/worker"
)

// settings are those that the agent has besides the settings of a worker.
type settings struct {
	Port int    `env:"WORKPULL_HANDLER_PORT" envDefault:"8080" min:"1" max:"65535" from:"spec.worker.handler.http.port" usage:"port on which the handler listens"`
	Path string `env:"WORKPULL_HANDLER_PATH" envDefault:"/" from:"spec.worker.handler.http.path" usage:"path, with an optional query, to which jobs are posted"`
}

// Complete checks the path.
func (s *settings) Complete() error {
	if _, err := url.ParseRequestURI(s.Path); err != nil || !strings.HasPrefix(s.Path, "/") || strings.ContainsAny(s.Path, " #") {
		return &node.SettingError{Setting: podenv.HandlerPath, Value: s.Path, Want: "a URL path such as /jobs"}
	}
	return nil
}

// Run posts jobs to the handler until ctx ends or the process receives SIGTERM or SIGINT. It then
// drains like [worker.Run]. If a setting is invalid, the error is a [*node.SettingError]. Run also
// returns an error if the handler closes its port and does not open it again within a minute.
func Run(ctx context.Context, environment map[string]string, options ...worker.Option) error {
	var s settings
	if err := node.Parse(&s, environment); err != nil {
		return node.WithoutFlag(err)
	}
	server := newServer(s.Port, environment[podenv.PodIP])
	ctx, exit := context.WithCancelCause(ctx)
	defer exit(nil)
	dog := &watchdog{clock: clock.RealClock{}, exit: exit}
	own := []worker.Option{worker.WithEnvironment(environment), worker.WithReadyCheck(dog.watch(server.find))}
	err := worker.Run(ctx, dog.count(newPoster(server, s.Path).post), append(own, options...)...)
	if cause := context.Cause(ctx); errors.As(cause, new(*connectError)) {
		return errors.Join(cause, err)
	}
	return err
}
