package agent

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
)

const (
	// drainStartTimeout is how long AwaitDrained waits for the agent to begin a drain. The kubelet sends it
	// SIGTERM as it starts the hook. If only the handler's container is restarted, the agent gets none.
	drainStartTimeout = 2 * time.Second
	// drainedPoll is the pause between two requests to the agent, and askTimeout bounds one.
	drainedPoll, askTimeout = 100 * time.Millisecond, 5 * time.Second
)

// AwaitDrained is the preStop hook of the handler's container, which gets SIGTERM when the hook returns.
// It returns when the agent with that health port has exited, or has not begun to drain after 2 s.
// An agent that does not answer may still have jobs, so the hook waits for it until ctx ends.
// If the agent asks for it, the hook kills all processes of its container, because a hung handler may ignore SIGTERM.
func AwaitDrained(ctx context.Context, healthPort int, c clock.Clock) error {
	url := "http://127.0.0.1:" + strconv.Itoa(healthPort) + podenv.ReadinessPath
	client := &http.Client{Timeout: askTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	for begun := c.Now(); ctx.Err() == nil; c.Sleep(drainedPoll) {
		if asked, err := answerKillRequest(ctx, podenv.InstallDir+"/"+podenv.KillSocket, killContainer); asked {
			return err
		}
		waited := c.Since(begun)
		draining, err := isDraining(ctx, client, url)
		if errors.Is(err, syscall.ECONNREFUSED) || err == nil && !draining && waited >= drainStartTimeout {
			return nil
		}
	}
	return ctx.Err()
}

func isDraining(ctx context.Context, client *http.Client, url string) (bool, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return false, err
	}
	response, err := client.Do(request)
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxReasonBytes))
	return strings.TrimSpace(string(body)) == podenv.Draining, err
}
