package suite

import (
	"maps"
	"testing"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/rabbittest"
)

func TestMain(m *testing.M) {
	defer rabbittest.RemoveShared()
	pgtest.Main(m)
}

// source is an empty table or queue on a real server. Its methods end the test if they fail.
type source interface {
	// command returns the relay's command and flags for the source, and its environment variables.
	command() (arguments, environment []string)
	// largestBody returns the number of bytes that the body of a message may have.
	largestBody() int
	// carries reports whether the server accepts a message.
	carries(message) bool
	// publish returns when the server has stored the messages.
	publish(messages ...message)
	// left counts the messages that are neither removed nor set aside, including those that a relay holds.
	left() int
	// setAside returns the reasons by the ids of the messages.
	setAside() map[string]string
	// stop ends the server in order, and kill ends it with SIGKILL. start starts it again.
	stop()
	kill()
	start()
}

// naming is a source whose server gives each message an id.
type naming interface {
	// publishUnnamed publishes the messages without their ids, and replaces those with the server's.
	publishUnnamed(messages []message)
}

// opener creates a source. Tests share a server, except those that set ownServer because they end it.
type opener func(t *testing.T, ownServer bool) source

var sources = map[string]opener{
	"outbox":     openOutbox,
	"rabbitmq-3": rabbitOpener(rabbittest.V3, "classic"),
	"rabbitmq-4": rabbitOpener(rabbittest.V4, "quorum"),
	"sqs":        openSQS,
}

// message is what an application publishes.
type message struct {
	id, contentType string
	body            []byte
	headers         map[string]string
	// options has the job options by their field names in a batch line.
	options map[string]string
}

// allHeaders returns the message's headers, and its options as the headers of an HTTP submission.
func (m message) allHeaders() map[string]string {
	headers := map[string]string{}
	maps.Copy(headers, m.headers)
	for _, option := range joboption.All() {
		if value, set := m.options[option.Field]; set {
			headers[option.Header] = value
		}
	}
	return headers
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
