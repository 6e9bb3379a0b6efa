package broker

const (
	// MaxWindow is the highest value for Queue.Limit.
	MaxWindow = 1024
	// WindowBytes is the total size of messages up to which a window grows. It shrinks above twice that size.
	WindowBytes = 4 << 20

	growth = 4
)

// window decides how many messages the relay receives ahead. It grows each time that the producer has had room
// for a whole window. So a relay holds only what it can pass on soon, however slow the workers or large the messages are.
type window struct {
	size            int
	messages, bytes int // passed on since the last decision
}

// passed records a message that the producer has decided.
func (w *window) passed(bytes int) {
	w.messages, w.bytes = w.messages+1, w.bytes+bytes
	switch {
	case w.bytes > 2*WindowBytes:
		*w = window{size: max(w.messages/2, 1)}
	case w.messages < w.size:
	case w.bytes*growth <= WindowBytes:
		*w = window{size: min(w.size*growth, MaxWindow)}
	default:
		*w = window{size: w.size}
	}
}
