package agent

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// reportPrefix begins a line of stderr that reports progress. Upper and lower case are the same, as in a header.
const reportPrefix = progressHeader + ":"

// progressFilter reads a command's stderr without the lines that report progress, so that those reach neither the
// log nor the reason of a failure. It passes on the bytes of other lines as they arrive.
type progressFilter struct {
	io.Closer
	from    *bufio.Reader
	report  func(string)
	midLine bool
}

func filterProgress(stderr io.ReadCloser, report func(string)) *progressFilter {
	return &progressFilter{Closer: stderr, from: bufio.NewReaderSize(stderr, maxReportBytes), report: report}
}

// Read returns at most the rest of one line.
func (f *progressFilter) Read(into []byte) (int, error) {
	for !f.midLine && f.atReport() {
		line, err := f.from.ReadSlice('\n')
		f.report(string(line[len(reportPrefix):]))
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = f.from.ReadSlice('\n')
		}
	}
	if _, err := f.from.Peek(1); err != nil || len(into) == 0 {
		return 0, err
	}
	next, _ := f.from.Peek(min(len(into), f.from.Buffered())) // these bytes are there
	line, _, complete := bytes.Cut(next, []byte("\n"))
	if f.midLine = !complete; complete {
		next = next[:len(line)+1]
	}
	return f.from.Read(into[:len(next)])
}

// atReport reports whether the next bytes are reportPrefix. It waits for no byte behind the first that differs.
func (f *progressFilter) atReport() bool {
	for i := range len(reportPrefix) {
		start, err := f.from.Peek(i + 1)
		if err != nil || !bytes.EqualFold(start[i:], []byte(reportPrefix[i:i+1])) {
			return false
		}
	}
	return true
}
