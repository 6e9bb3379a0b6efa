package attempt

import "sync"

// keptLogBytes is well above what a failed attempt keeps, so that a secret is whole when it is masked.
const keptLogBytes = 16 << 10

// Log has the end of an attempt's output. It is safe for concurrent use.
type Log struct {
	mu     sync.Mutex
	text   []byte
	closed bool
}

// Write adds whole lines, unless the attempt has ended.
func (l *Log) Write(lines []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.closed {
		if l.text = append(l.text, lines[max(0, len(lines)-keptLogBytes):]...); len(l.text) > 2*keptLogBytes {
			l.text = l.text[:copy(l.text, l.text[len(l.text)-keptLogBytes:])]
		}
	}
	return len(lines), nil
}

// Open reports whether the attempt goes on.
func (l *Log) Open() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.closed
}

// Close ends the attempt, and returns its output.
func (l *Log) Close() (text []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	text, l.text, l.closed = l.text[max(0, len(l.text)-keptLogBytes):], nil, true
	return text
}
