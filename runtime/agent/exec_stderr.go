package agent

import (
	"bufio"
	"errors"
	"io"
	"slices"
	"time"
)

const (
	// maxLineBytes is the length above which a line is written in parts. Lines of other jobs may come between them.
	maxLineBytes = 64 << 10
	// stderrGrace is how long a job waits for the end of its standard error. A daemon that it started may keep that open.
	stderrGrace = time.Second
)

// stderrCopy copies a job's standard error to the log, and keeps its end.
type stderrCopy struct {
	done chan struct{}
	end  tail // including a line that is not complete yet
}

// copyStderr copies whole lines, so that those of concurrent jobs do not mix. It closes from at its end.
func copyStderr(to io.Writer, from io.ReadCloser) *stderrCopy {
	c := &stderrCopy{done: make(chan struct{})}
	go func() {
		defer close(c.done)
		defer from.Close()
		for lines, more := bufio.NewReaderSize(io.TeeReader(from, &c.end), maxLineBytes), true; more; {
			line, err := lines.ReadSlice('\n')
			more = err == nil || errors.Is(err, bufio.ErrBufferFull)
			if len(line) == 0 {
				continue
			}
			if !more {
				line = slices.Concat(line, []byte("\n"))
			}
			_, _ = to.Write(line) // a broken log must not block the job
		}
	}()
	return c
}

// await returns when the copy has ended, or after stderrGrace. It waits in steps, so that a time in which
// the agent was throttled counts as one step, and the reason is not lost.
func (c *stderrCopy) await() {
	const steps = 20
	for range steps {
		select {
		case <-c.done:
			return
		case <-time.After(stderrGrace / steps):
		}
	}
}
