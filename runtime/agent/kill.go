package agent

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
)

// killRequests asks for the kill of a hung or broken handler, on podenv.KillSocket. The agent may not signal the
// processes of another user. The preStop hook may, because it runs in their container.
type killRequests struct {
	socket string
	logger *slog.Logger
	done   func() // called after a kill; nil if the handler's connections show it

	listening sync.Mutex
}

// request is the function of worker.WithKill. It returns once the handler is killed, or ctx has ended.
func (k *killRequests) request(ctx context.Context) {
	k.listening.Lock()
	context.AfterFunc(ctx, k.listening.Unlock) // the request is open until the job has ended
	if ctx.Err() != nil {
		return
	}
	switch err := k.awaitKill(ctx); {
	case ctx.Err() != nil:
	case err != nil:
		k.logger.Warn("failed to kill the handler", "error", err)
		<-ctx.Done()
	case k.done != nil:
		k.done()
	}
}

// awaitKill returns nil when a client has killed the handler.
func (k *killRequests) awaitKill(ctx context.Context) error {
	if err := os.MkdirAll(filepath.Dir(k.socket), 0o700); err != nil { // only a pod has it already
		return err
	}
	_ = os.Remove(k.socket) // an agent that crashed leaves it
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", k.socket)
	if err != nil {
		return err
	}
	defer listener.Close()
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	if err := os.Chmod(k.socket, 0o666); err != nil { //nolint:gosec // the hook may be of any user, and only the pod has the directory
		return err
	}
	client, err := listener.Accept()
	if err != nil {
		return err
	}
	_ = listener.Close() // a second client could kill the restarted handler
	defer client.Close()
	defer context.AfterFunc(ctx, func() { _ = client.Close() })()
	failure, err := io.ReadAll(io.LimitReader(client, maxReasonBytes))
	if len(failure) > 0 {
		return fmt.Errorf("the preStop hook: %s", failure)
	}
	return err
}

// answerKillRequest calls kill if an agent listens on the socket. Success is a connection that closes without
// a word, because the hook may end with the container that it kills.
func answerKillRequest(ctx context.Context, socket string, kill func(context.Context) error) (asked bool, err error) {
	agent, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return false, nil //nolint:nilerr // the agent listens only while its handler is hung
	}
	defer agent.Close()
	if err := kill(ctx); err != nil {
		_, _ = io.WriteString(agent, err.Error()) // it fails only if the agent no longer waits
		return true, fmt.Errorf("kill the hung handler: %w", err)
	}
	return true, nil
}
