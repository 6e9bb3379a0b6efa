package relaytest

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/workpull/operator/internal/testing/await"
)

// Log collects what a relay or a process writes. It is safe for concurrent use.
type Log struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Logger returns a logger that writes to the log, in JSON as the relay's command does.
func (l *Log) Logger() *slog.Logger { return slog.New(slog.NewJSONHandler(l, nil)) }

// Count returns how often the log has a text.
func (l *Log) Count(text string) int { return strings.Count(l.String(), text) }

// Await waits until the log has a text.
func (l *Log) Await(t testing.TB, text string) {
	t.Helper()
	await.Until(t, "the log has "+text, func() error {
		if l.Count(text) == 0 {
			return fmt.Errorf("it has only:\n%s", l)
		}
		return nil
	})
}
