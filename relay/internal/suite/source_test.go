package suite

import (
	"os"
	"testing"

	"github.com/workpull/operator/internal/testing/pgtest"
)

func TestMain(m *testing.M) { os.Exit(pgtest.Main(m)) }

// source is an empty table or queue on a real server. Its methods end the test if they fail.
type source interface {
	// arguments returns the relay's command and flags for the source.
	arguments() []string
	// publish returns when the server has stored the messages.
	publish(messages ...message)
	// left counts the messages that are neither removed nor set aside.
	left() int
	// setAside returns the reasons by the ids of the messages.
	setAside() map[string]string
	// stop ends the server in order, and kill ends it with SIGKILL. start starts it again.
	stop()
	kill()
	start()
}

// opener creates a source. Tests share a server, except those that set ownServer because they end it.
type opener func(t *testing.T, ownServer bool) source

var sources = map[string]opener{"outbox": openOutbox}

// message is what an application publishes.
type message struct {
	id, contentType string
	body            []byte
	headers         map[string]string
	// options has the job options by their field names in a batch line.
	options map[string]string
}

func eachSource(t *testing.T, test func(*testing.T, opener)) {
	t.Parallel()
	for name, open := range sources {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, open)
		})
	}
}
