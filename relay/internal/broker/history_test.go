package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/relay/internal/relay"
)

func TestAHistoryKnowsAMessageByItsIDAndBody(t *testing.T) {
	h := newHistory()
	h.add(&relay.Message{ID: "a", Body: []byte("1")}, "")
	assert.True(t, h.has(&relay.Message{ID: "a", Body: []byte("1")}, ""))
	assert.False(t, h.has(&relay.Message{ID: "a", Body: []byte("2")}, ""))
	assert.False(t, h.has(&relay.Message{ID: "a", Body: []byte("1")}, "published again"))
	assert.False(t, h.has(&relay.Message{ID: "b", Body: []byte("1")}, ""))
}

func TestAHistoryForgetsAMessageAfterTwiceItsTime(t *testing.T) {
	h, m := newHistory(), &relay.Message{ID: "a"}
	h.add(m, "")
	h.age(historyTime)
	h.age(historyTime - 1)
	assert.True(t, h.has(m, ""))
	h.age(1)
	assert.False(t, h.has(m, ""))
}

func TestAHistoryHasTheLatestMessagesAndIsBounded(t *testing.T) {
	h, messages := newHistory(), numbered(3*historySize)
	for i := range messages {
		h.add(&messages[i], "")
		if oldest := max(i-historySize+1, 0); !h.has(&messages[oldest], "") {
			t.Fatalf("it lacks message %d after message %d", oldest, i)
		}
	}
	assert.False(t, h.has(&messages[historySize], ""))
}
