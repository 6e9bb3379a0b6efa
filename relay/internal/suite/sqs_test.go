package suite

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/mototest"
)

// The limits of SQS, of which moto enforces only some.
const (
	sqsBatch, sqsAttributes = 10, 10
	// sqsBytes is the size of a body with its attributes, and also that of a batch.
	sqsBytes = 1 << 20
)

var sqsName = regexp.MustCompile(`^[\w.-]+$`)

// sqsQueue is a standard queue of moto. It has a dead-letter queue, to which a message also moves after ten deliveries.
type sqsQueue struct {
	t            *testing.T
	server       *mototest.Server
	url, deadURL string
	reasons      map[string]string // of the dead letters that setAside has received, and so hidden
}

type sqsAttribute struct{ DataType, StringValue string }

type sqsEntry struct {
	ID                string `json:"Id"`
	MessageBody       string
	MessageAttributes map[string]sqsAttribute
}

func openSQS(t *testing.T, _ bool) source {
	q := &sqsQueue{t: t, server: mototest.New(t), reasons: map[string]string{}}
	q.deadURL = q.server.Queue(t, "dead", nil)
	policy := fmt.Sprintf(`{"deadLetterTargetArn":%q,"maxReceiveCount":10}`, q.server.Attributes(t, q.deadURL)["QueueArn"])
	q.url = q.server.Queue(t, queueName, map[string]string{"RedrivePolicy": policy})
	return q
}

func (q *sqsQueue) command() (arguments, environment []string) {
	return []string{"sqs", "--queue-url", q.url}, q.server.Environment()
}

// largestBody leaves room for the attributes.
func (q *sqsQueue) largestBody() int { return sqsBytes - 1024 }

func (q *sqsQueue) carries(m message) bool {
	attributes := attributesOf(m)
	for name := range attributes {
		if !sqsName.MatchString(name) {
			return false
		}
	}
	control := func(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' }
	return len(attributes) <= sqsAttributes && len(m.body) > 0 && len(m.body) <= q.largestBody() && utf8.Valid(m.body) && !bytes.ContainsFunc(m.body, control)
}

func attributesOf(m message) map[string]sqsAttribute {
	headers := m.allHeaders()
	headers["Workpull-Id"], headers["Content-Type"] = m.id, m.contentType
	attributes := map[string]sqsAttribute{}
	for name, value := range headers {
		if value != "" {
			attributes[name] = sqsAttribute{"String", value}
		}
	}
	return attributes
}

func (q *sqsQueue) publish(messages ...message) { q.send(messages) }

func (q *sqsQueue) publishUnnamed(messages []message) {
	for i := range messages {
		messages[i].id = ""
	}
	for i, id := range q.send(messages) {
		messages[i].id = id
	}
}

// send returns the MessageId of each message.
func (q *sqsQueue) send(messages []message) []string {
	ids := make([]string, len(messages))
	for next := 0; next < len(messages); {
		var entries []sqsEntry
		for size := 0; next < len(messages) && len(entries) < sqsBatch; next++ {
			m := messages[next]
			require.True(q.t, q.carries(m), "SQS would refuse the message %q", m.id)
			if size += len(m.body); size > q.largestBody() {
				break
			}
			entries = append(entries, sqsEntry{strconv.Itoa(next), string(m.body), attributesOf(m)})
		}
		var answer struct {
			Successful []struct {
				Index     int `json:"Id,string"`
				MessageID string
			}
		}
		q.server.Call(q.t, "SendMessageBatch", map[string]any{"QueueUrl": q.url, "Entries": entries}, &answer)
		require.Len(q.t, answer.Successful, len(entries))
		for _, sent := range answer.Successful {
			ids[sent.Index] = sent.MessageID
		}
	}
	return ids
}

func (q *sqsQueue) left() (n int) {
	attributes := q.server.Attributes(q.t, q.url)
	for _, name := range []string{"ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"} {
		count, err := strconv.Atoi(attributes[name]) // moto's counts are exact
		require.NoError(q.t, err)
		n += count
	}
	return n
}

// setAside receives the messages and hides them for an hour, so a test can call it only once.
func (q *sqsQueue) setAside() map[string]string {
	reasons := q.reasons
	for {
		var answer struct {
			Messages []struct {
				MessageID         string
				MessageAttributes map[string]sqsAttribute
			}
		}
		q.server.Call(q.t, "ReceiveMessage", map[string]any{
			"QueueUrl": q.deadURL, "MaxNumberOfMessages": sqsBatch, "VisibilityTimeout": 3600, "MessageAttributeNames": []string{"All"},
		}, &answer)
		if len(answer.Messages) == 0 {
			return reasons
		}
		for _, m := range answer.Messages {
			reasons[cmp.Or(m.MessageAttributes["Workpull-Id"].StringValue, m.MessageID)] = m.MessageAttributes["Workpull-Reason"].StringValue
		}
	}
}

// stop and kill are the same: the endpoint drops its connections and refuses new ones, and the queue keeps its messages.
func (q *sqsQueue) stop() { q.server.Stop() }

func (q *sqsQueue) kill() { q.server.Stop() }

func (q *sqsQueue) start() { q.server.Start(q.t) }
