package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/trust"
	"github.com/workpull/operator/runtime/internal/pace"
)

// handshakeTimeout bounds a TLS handshake. The kernel accepts connections also for a process that is frozen.
const handshakeTimeout = 5 * time.Second

// TLS is the mutual TLS of a process. A nil *TLS stands for plain connections.
type TLS struct {
	peers    *tls.Config // admits producers and workers
	control  *tls.Config
	logger   *slog.Logger
	refusals sync.Map // a *pace.Log for each port, by reason
}

// LoadTLS reads the keys in Settings.TLSDir. It returns nil without that setting, and a *SettingError for bad files.
func LoadTLS(s *Settings, logger *slog.Logger) (*TLS, error) {
	if s.TLSDir == "" {
		return nil, nil
	}
	folder, err := trust.Open(s.TLSDir, logger, clock.RealClock{})
	if err != nil {
		return nil, &SettingError{Setting: podenv.TLSDir, Cause: err.Error()}
	}
	return &TLS{
		peers: trust.Config(folder.Keys, trust.Producer, trust.Worker), control: trust.Config(folder.Keys, trust.Producer),
		logger: logger,
	}, nil
}

// ControlConfig is for both ends of the control service. It admits no worker.
func (t *TLS) ControlConfig() *tls.Config { return t.control }

// LogRefusal logs why a handshake at a named port failed, at most once a minute for each port and reason. It ignores other errors.
func (t *TLS) LogRefusal(port, from string, err error) {
	reason := trust.Refusal(err)
	if reason == "" {
		return
	}
	reasons, _ := t.refusals.LoadOrStore(port, pace.New(clock.RealClock{}))
	if unlogged, ok := reasons.(*pace.Log).Pass(reason); ok {
		t.logger.Warn("refused a connection: "+reason, "port", port, "from", from, "error", fmt.Sprintf("%.600s", err), "unlogged", unlogged)
	}
}

// accept is the server's handshake at a named port. After an error, the caller closes the connection.
func (t *TLS) accept(port string, connection net.Conn) (net.Conn, error) {
	if t == nil {
		return connection, nil
	}
	return t.finishAccept(port, tls.Server(connection, t.peers))
}

func (t *TLS) finishAccept(port string, connection *tls.Conn) (net.Conn, error) {
	err := handshake(context.Background(), connection)
	t.LogRefusal(port, connection.RemoteAddr().String(), err)
	return connection, err
}

// dial connects to a producer or a worker. The dialer's time-out does not cover the handshake.
func (t *TLS) dial(ctx context.Context, dialer *net.Dialer, address string) (net.Conn, error) {
	connection, err := dialer.DialContext(ctx, "tcp", address)
	if t == nil || err != nil {
		return connection, err
	}
	secured := tls.Client(connection, t.peers)
	if err := handshake(ctx, secured); err != nil {
		_ = connection.Close()
		return nil, fmt.Errorf("TLS handshake with %s: %w", address, err)
	}
	return secured, nil
}

func handshake(ctx context.Context, connection *tls.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	return connection.HandshakeContext(ctx)
}
