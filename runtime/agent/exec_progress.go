package agent

import (
	"bufio"
	"bytes"
	"io"
)

// These begin the lines of stderr that report progress or save a checkpoint. Upper and lower case are the same, as in a header.
const reportPrefix, checkpointPrefix = progressHeader + ":", checkpointHeader + ":"

// lineEnds are the bytes that end a line of stderr. A progress bar ends its lines with a carriage return.
const lineEnds = "\r\n"

// progressFilter reads a command's stderr without the lines that report progress or save, so that those reach neither the
// log nor the reason of a failure. It passes on the bytes of other lines as they arrive.
type progressFilter struct {
	io.Closer
	from         *bufio.Reader
	report, save func(string)
	midLine      bool
	line         []byte // the start of the report that is being read
}

func filterProgress(stderr io.ReadCloser, report, save func(string)) *progressFilter {
	return &progressFilter{Closer: stderr, from: bufio.NewReader(stderr), report: report, save: save}
}

// Read returns at most the rest of one line.
func (f *progressFilter) Read(into []byte) (int, error) {
	for !f.midLine && (f.take(reportPrefix, f.report) || f.take(checkpointPrefix, f.save)) {
		continue
	}
	part, ends, err := f.peekLine(len(into))
	if err != nil || len(into) == 0 {
		return 0, err
	}
	f.midLine = !ends
	return f.from.Read(into[:len(part)])
}

// peekLine waits for a byte, and returns at most limit of those that have arrived, up to the end of the line.
func (f *progressFilter) peekLine(limit int) (part []byte, ends bool, err error) {
	if _, err := f.from.Peek(1); err != nil {
		return nil, false, err
	}
	part, _ = f.from.Peek(min(limit, f.from.Buffered())) // these bytes are there
	if end := bytes.IndexAny(part, lineEnds); end >= 0 {
		return part[:end+1], true, nil
	}
	return part, false, nil
}

// take removes the next line if it begins with a prefix, and passes on the start of its rest. It reports whether it has.
func (f *progressFilter) take(prefix string, to func(string)) bool {
	if !f.at(prefix) {
		return false
	}
	f.line = f.line[:0]
	var carriageReturn bool
	for {
		part, ends, err := f.peekLine(maxReportBytes)
		f.line = append(f.line, part[:min(len(part), maxReportBytes-len(f.line))]...)
		carriageReturn = ends && part[len(part)-1] == '\r'
		_, _ = f.from.Discard(len(part)) // these bytes are there
		if ends || err != nil {
			break
		}
	}
	to(string(f.line[len(prefix):]))
	if carriageReturn { // only now, because the next byte may come much later
		if next, _ := f.from.Peek(1); string(next) == "\n" {
			_, _ = f.from.Discard(1)
		}
	}
	return true
}

// at reports whether the next bytes are a prefix. It waits for no byte behind the first that differs.
func (f *progressFilter) at(prefix string) bool {
	for i := range len(prefix) {
		start, err := f.from.Peek(i + 1)
		if err != nil || !bytes.EqualFold(start[i:], []byte(prefix[i:i+1])) {
			return false
		}
	}
	return true
}
