package process

import (
	"bufio"
	"io"
	"os"
	"sync/atomic"
	"time"
)

const (
	// maxLineBytes is the length at which a line of output is split.
	maxLineBytes = 64 << 10
	// lastOutput is how long output is awaited after the group was killed. A daemon that left the group may keep it open.
	lastOutput = time.Second
)

// pipe reads the output of a group.
type pipe struct {
	file   *os.File
	ended  atomic.Bool
	waited time.Duration // in Read since the end
	read   int           // bytes since the end
}

// end makes Read fail soon.
func (p *pipe) end() {
	p.ended.Store(true)
	_ = p.file.SetReadDeadline(time.Now().Add(lastOutput))
}

// Read counts only its own time towards lastOutput, so that a slow console does not lose the last lines of a crash.
func (p *pipe) Read(buffer []byte) (int, error) {
	if !p.ended.Load() {
		return p.file.Read(buffer)
	}
	const pipeCapacity = 1 << 20 // more bytes come from a daemon
	if p.read >= pipeCapacity {
		return 0, io.EOF
	}
	begun := time.Now()
	_ = p.file.SetReadDeadline(begun.Add(lastOutput - p.waited))
	n, err := p.file.Read(buffer)
	p.waited, p.read = p.waited+time.Since(begun), p.read+n
	return n, err
}

func readLines(from io.Reader, output func(string)) {
	lines := bufio.NewReaderSize(from, maxLineBytes)
	for {
		line, _, err := lines.ReadLine()
		if err != nil {
			return
		}
		output(string(line))
	}
}
