package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheWindowFollowsTheSizeOfTheMessages(t *testing.T) {
	for _, c := range []struct{ from, messages, bytes, wanted int }{
		{1, 1, 100, 4},
		{1, 4, 100, 4},
		{1, 5, 100, 16},
		{1, 5000, 100, MaxWindow},
		{1, 5000, 64 << 10, 64},
		{1, 50, 1 << 20, 4},
		{1, 50, 2 << 20, 1},
		{MaxWindow, 9, 1 << 20, 4},
		{MaxWindow, 1, 15 << 20, 1},
	} {
		w := window{size: c.from}
		for range c.messages {
			w.passed(c.bytes)
		}
		assert.Equal(t, c.wanted, w.size, "%+v", c)
	}
}
