package stock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/podenv"
)

// address says where the control service is: in the command's own pod, or at --address.
type address struct {
	hostPort string
	port     string // the setting of this pod
}

func (a *address) flag(command *cobra.Command, environment map[string]string) {
	a.port = environment[podenv.ControlPort]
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
	client, err := control.Dial(a.hostPort, grpc.WithTransportCredentials(insecure.NewCredentials()))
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

// explained says what to do where no control service answers, or an older one.
func explained(err error, address string) error {
	if err == nil {
		return nil
	}
	switch code, reason := answer(err); {
	case code == codes.Unavailable && errors.As(err, new(noState)):
		return fmt.Errorf("no producer answers at %s: run this in a producer's pod, or name a producer with --address (%s)", address, reason)
	case code == codes.Unimplemented:
		return fmt.Errorf("the producer at %s runs an earlier release, which does not support this command: upgrade it", address)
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
