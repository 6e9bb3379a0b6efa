package stock

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/node"
)

// address says where the control service is: in the command's own pod, or at --address.
type address struct {
	hostPort string
	port     string // the setting of this pod
	tlsDir   string
}

func (a *address) flag(command *cobra.Command, environment map[string]string) {
	a.port, a.tlsDir = environment[podenv.ControlPort], strings.Trim(environment[podenv.TLSDir], "\r\n\ufeff")
	if a.port == "" {
		a.port = strconv.Itoa(podenv.DefaultControlPort)
	}
	command.Flags().StringVar(&a.hostPort, "address", net.JoinHostPort("127.0.0.1", a.port), "host:port of the producer's control service")
}

// ask runs a command with a client of the control service.
func (a *address) ask(command *cobra.Command, do func(context.Context, *control.Client) error) error {
	if _, _, err := net.SplitHostPort(a.hostPort); err != nil {
		return fmt.Errorf("flag --address is %q: want host:port", a.hostPort)
	}
	if a.port == "0" && !command.Flags().Changed("address") {
		return fmt.Errorf("setting %s is 0, so this producer's control service is off: want another port", podenv.ControlPort)
	}
	keys, err := node.LoadTLS(&node.Settings{TLSDir: a.tlsDir}, slog.New(slog.DiscardHandler))
	if err != nil {
		return node.WithoutFlag(err)
	}
	transport := insecure.NewCredentials()
	if keys != nil {
		transport = credentials.NewTLS(keys.ControlConfig())
	}
	client, err := control.Dial(a.hostPort, grpc.WithTransportCredentials(transport))
	if err != nil {
		return err
	}
	defer client.Close()
	return explained(do(command.Context(), client), a.hostPort)
}

// noState is why a producer's state is not known.
type noState struct{ error }

func (e noState) Unwrap() error { return e.error }

// present waits until the state of a producer is known.
func present(ctx context.Context, views <-chan control.View) (control.View, error) {
	select {
	case <-ctx.Done():
		return control.View{}, errInterrupted
	case view := <-views:
		if view.Err != nil {
			return view, noState{view.Err}
		}
		return view, nil
	}
}

// hungUp matches gRPC's texts for a connection that was made, and ended before its first call.
var hungUp = regexp.MustCompile("server preface|handshake failed|write: (broken pipe|connection reset)")

// explained says what to do where no control service answers.
func explained(err error, address string) error {
	if err == nil {
		return nil
	}
	switch code, reason := answer(err); {
	case code == codes.Unavailable && hungUp.MatchString(reason):
		return fmt.Errorf("the server at %s ended the connection: a producer with mutual TLS needs its own keys in %s, "+
			"and one without it needs none (%s)", address, podenv.TLSDir, reason)
	case code == codes.Unavailable && errors.As(err, new(noState)):
		return fmt.Errorf("no producer answers at %s: run this in a producer's pod, or name a producer with --address (%s)", address, reason)
	}
	return err
}

// answer returns the code and the reason of a failed call, and all of any other error.
func answer(err error) (codes.Code, string) {
	var failed interface{ GRPCStatus() *status.Status }
	if !errors.As(err, &failed) {
		return codes.Unknown, err.Error()
	}
	s := failed.GRPCStatus()
	return s.Code(), s.Message()
}
