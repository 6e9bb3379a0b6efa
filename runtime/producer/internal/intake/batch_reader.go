package intake

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/workpull/operator/internal/rawjson"
)

const (
	// A line may be escapeFactor times as long as a job's body, because JSON writes one byte as \u0000 at worst. It may
	// have lineOverhead more bytes for its other fields.
	escapeFactor = 6
	lineOverhead = 256 << 10
	lineBuffer   = 64 << 10
	// keptLine is the size of the largest buffer that is kept for the next line.
	keptLine = 2 << 20

	jsonSpace     = rawjson.Space
	byteOrderMark = "\xef\xbb\xbf"
)

// inputLine is a line of a batch that is not blank.
type inputLine struct {
	number int    // counts from 1 and includes blank lines, as in an editor
	text   []byte // without surrounding space; valid until the next line is read
	// limit is 0 unless the line is too long. It is then the most bytes that a line may have, and text has only the
	// line's beginning.
	limit int
	// continues reports that the line belongs to a value that an earlier line left open.
	continues bool
	arrived   time.Time // when its last bytes were read from the connection
}

// stampedReader records the time of its last read. That is the arrival time of all lines that the read has completed.
type stampedReader struct {
	io.Reader
	last time.Time
}

func (r *stampedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.last = time.Now()
	return n, err
}

// lineReader splits a body into lines, and keeps only one line in memory. For a line that is longer than the buffer, it
// reserves memory for both the line's text and the decoded body. It holds that reservation until the next line is read.
type lineReader struct {
	body   *stampedReader
	from   *bufio.Reader
	limit  int
	line   []byte
	number int
	ended  bool
	open   nesting

	reserve  func() (reservation, error)
	reserved reservation
}

// newLineReader returns a reader of the lines of a body. The length is that of the body in bytes, or negative if it is
// unknown.
func newLineReader(body io.Reader, length, maxJobBytes int64, reserve func(bytes int64) (reservation, error)) *lineReader {
	buffer := int64(lineBuffer)
	if length > 0 {
		buffer = min(buffer, length+1)
	}
	stamped := &stampedReader{Reader: body}
	return &lineReader{
		body: stamped, from: bufio.NewReaderSize(stamped, int(buffer)), limit: escapeFactor*int(maxJobBytes) + lineOverhead,
		reserve: func() (reservation, error) { return reserve(2 * maxJobBytes) },
	}
}

// next returns the next line that is not blank, or io.EOF. With any other error, the line has no text, because a line
// that was cut off must not become a job.
func (r *lineReader) next() (inputLine, error) {
	for !r.ended {
		r.number++
		line := inputLine{number: r.number}
		tooLong, err := r.fill()
		line.arrived = r.body.last
		if r.ended = errors.Is(err, io.EOF); err != nil && !r.ended {
			return line, err
		}
		whole := bytes.TrimPrefix(r.line, []byte(byteOrderMark)) // any line may have one, because users join files with cat
		line.text = bytes.Trim(whole, jsonSpace)
		if tooLong {
			line.limit, r.open = r.limit, nesting{}
			return line, nil
		}
		if len(line.text) == 0 {
			continue
		}
		line.continues = r.open.follow(line.text, len(whole)-len(bytes.TrimLeft(whole, jsonSpace)))
		return line, nil
	}
	return inputLine{}, io.EOF
}

// fill reads to the end of a line. It discards the bytes beyond the limit.
func (r *lineReader) fill() (tooLong bool, err error) {
	r.reserved.release()
	if r.line = r.line[:0]; cap(r.line) > keptLine {
		r.line = nil
	}
	for first := true; ; first = false {
		part, err := r.from.ReadSlice('\n')
		if tooLong = tooLong || len(r.line)+len(part) > r.limit; !tooLong {
			r.line = append(r.line, part...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return tooLong, err
		}
		if first {
			if r.reserved, err = r.reserve(); err != nil {
				return false, err
			}
		}
	}
}

// checkFormat refuses a whole batch whose first line shows that the file has another format. Otherwise each line would
// get a misleading answer, and a nested object could be mistaken for a job.
func checkFormat(first []byte) *reply {
	begins := func(prefix string) bool { return bytes.HasPrefix(first, []byte(prefix)) }
	inArray := bytes.TrimLeft(bytes.TrimPrefix(first, []byte("[")), jsonSpace)
	switch {
	case begins("PK\x03\x04"), begins("\xd0\xcf\x11\xe0"):
		return refusal(http.StatusUnsupportedMediaType, "the batch is a workbook or a compressed archive",
			"the sheet saved as CSV and sent with kubectl workpull submit PRODUCER -f FILE, or the archive's unpacked file")
	case begins("\x1f\x8b"), begins("\x28\xb5\x2f\xfd"):
		return refusal(http.StatusUnsupportedMediaType, "the batch is a compressed file", "the unpacked file")
	case begins("\xff\xfe"), begins("\xfe\xff"), bytes.IndexByte(first[:min(2, len(first))], 0) >= 0:
		return badInput("the batch is UTF-16 or UTF-32, as > in Windows PowerShell writes it",
			"UTF-8: use Set-Content -Encoding utf8, or iconv -f UTF-16 -t UTF-8 FILE")
	case begins("[") && (len(inArray) == 0 || inArray[0] == '{' || inArray[0] == ']'):
		return badInput("the batch is a JSON array", wantedConversion(".[]"))
	case string(first) == "{":
		return badInput("the batch is pretty-printed: its first object has several lines", wantedConversion("."))
	}
	return nil
}

// wantedConversion returns advice on how to make a batch from the objects that a jq filter yields. The advice covers
// two cases, because the objects of an exported file are usually bare payloads.
func wantedConversion(filter string) string {
	return fmt.Sprintf(`one JSON object a line: convert the file with jq -c '%s | {json: .}' FILE if its objects are payloads, `+
		`or with jq -c '%[1]s' FILE if they already have the form {"id":"mail-7","json":{"to":"ann"}}`, filter)
}
