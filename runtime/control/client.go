package control

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/keepalive"

	"github.com/workpull/operator/runtime/control/controlpb"
)

const (
	// connectTimeout bounds one attempt to connect.
	connectTimeout = 2 * time.Second
	// firstPause and lastPause are what a client waits between attempts: doubled
	// from one to the other, and shortened by up to a half at random.
	firstPause = 100 * time.Millisecond
	lastPause  = 2 * time.Second
)

// Client is a client of the control service of one producer. It may be
// used by several goroutines at once.
type Client struct {
	target     string
	connection *grpc.ClientConn
	api        controlpb.ControlClient
}

// Dial returns a client of the producer at host:port, or at a gRPC target with a
// scheme. It connects when it is used, and again whenever the connection is lost.
// The options have to name transport credentials.
//
// Each attempt to connect resolves the host again. A target with the scheme dns
// is resolved at most every 30 s, so the client may find a new pod that much later.
func Dial(target string, options ...grpc.DialOption) (*Client, error) {
	connection, err := grpc.NewClient(withScheme(target), append([]grpc.DialOption{
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage), grpc.MaxCallSendMsgSize(maxMessage)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: pingInterval, Timeout: pingTimeout}),
		grpc.WithConnectParams(grpc.ConnectParams{
			// The pauses of a Watch are its own: connect ends this one.
			Backoff:           backoff.Config{BaseDelay: lastPause, Multiplier: 1, Jitter: 0.2, MaxDelay: lastPause},
			MinConnectTimeout: connectTimeout,
		}),
		grpc.WithDisableServiceConfig(), grpc.WithNoProxy(), // the producer is in the cluster
	}, options...)...)
	if err != nil {
		return nil, fmt.Errorf("create a client of the producer at %s: %w", target, err)
	}
	return &Client{target: target, connection: connection, api: controlpb.NewControlClient(connection)}, nil
}

// withScheme leaves the host of host:port to the dialer. gRPC's default scheme is dns.
func withScheme(target string) string {
	_, port, _ := net.SplitHostPort(target)
	if _, err := strconv.Atoi(port); err != nil || strings.Contains(target, "/") {
		return target
	}
	return (&url.URL{Scheme: "passthrough", Path: "/" + target}).String()
}

// Close ends every call and watch.
func (c *Client) Close() error { return c.connection.Close() }

// connect tries once to connect, where there is no connection. A call that comes too early
// fails without a try of its own, so it gives the connection a moment.
func (c *Client) connect(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, firstPause)
	defer cancel()
	c.connection.ResetConnectBackoff()
	c.connection.WaitForStateChange(ctx, connectivity.TransientFailure)
}

// failed wraps an error of a call.
func (c *Client) failed(what string, err error) error {
	return fmt.Errorf("%s at the producer %s: %w", what, c.target, err)
}

// call makes a call with a deadline. It fails at once where there is no
// connection: the caller decides what to do then.
func call[Q, A any](ctx context.Context, do func(context.Context, *Q, ...grpc.CallOption) (*A, error), question *Q) (*A, error) {
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	return do(ctx, question)
}
