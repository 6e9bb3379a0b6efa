package broker

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"time"
)

// namer makes ids for messages that have none. Such an id protects the relay's own retries, but not a second delivery.
// A hash of the body would also merge messages that are meant to be separate.
type namer struct {
	logger *slog.Logger
	warned bool
}

// next returns an id that begins with the time, which makes durable queues faster.
func (n *namer) next() string {
	if !n.warned {
		n.warned = true
		n.logger.Warn("a message has no id, so it becomes a second job if the broker delivers it again; set message-id when you publish")
	}
	return fmt.Sprintf("%011x-%.16s", time.Now().UnixMilli(), rand.Text())
}
