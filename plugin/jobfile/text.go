package jobfile

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/transform"
)

// headBytes is how much of a file detection sees.
const headBytes = 256 << 10

// text is a file as valid UTF-8 with LF line ends. It counts lines and bounds what a parser reads for one job.
type text struct {
	in     *bufio.Reader
	clean  *cleaner
	marked bool     // the file has a byte-order mark, or is not in UTF-8
	layers []string // gzip and the encoding, for Describe
	ended  int      // how many lines were read to their end
	line   int      // the line of the last byte read that is not white space
	first  int      // the line of the first such byte since beginJob, or 0
	taken  int      // bytes read since beginJob
	err    error    // why reading failed; never io.EOF
}

func (t *text) beginJob() { t.first, t.taken = 0, 0 }

// Read stops at the end of the first line that is not blank. So a parser cannot read ahead, and t.line is its line.
func (t *text) Read(p []byte) (int, error) {
	if t.err == nil && t.taken > MaxJobBytes {
		t.err = fmt.Errorf("line %d: the row, value or line has 64 MiB or more; want less: look for an unclosed quote, or an object around all jobs",
			cmp.Or(t.first, t.ended+1))
	}
	if t.err != nil {
		return 0, t.err
	}
	if _, err := t.in.Peek(1); err != nil {
		if failed(err) {
			t.err = fmt.Errorf("line %d: %w", t.ended+1, err)
		}
		return 0, cmp.Or(t.err, err)
	}
	part, _ := t.in.Peek(min(len(p), t.in.Buffered()))
	blank := len(part) - len(bytes.TrimLeft(part, " \t\r\n"))
	t.ended += newlines(part[:blank])
	if blank < len(part) {
		t.line = t.ended + 1
		t.first = cmp.Or(t.first, t.line)
	}
	if i := bytes.IndexByte(part[blank:], '\n'); i >= 0 {
		part = part[:blank+i+1]
		t.ended++
	}
	t.taken += len(part)
	return t.in.Read(p[:len(part)])
}

// head returns the next headBytes, or the rest of the file, without consuming them.
func (t *text) head() ([]byte, error) {
	head, err := t.in.Peek(headBytes)
	if failed(err) {
		return nil, fmt.Errorf("line %d: %w", t.ended+1+newlines(head), err)
	}
	return head, nil
}

// skipTo discards what is before a line. It stops at an error, which the next read gets again.
func (t *text) skipTo(line int) {
	for t.ended+1 < line {
		if _, err := t.in.ReadSlice('\n'); err == nil {
			t.ended++
		} else if !errors.Is(err, bufio.ErrBufferFull) {
			return
		}
	}
}

func newlines(b []byte) int { return bytes.Count(b, []byte("\n")) }

// cleaner refuses what is not text, turns line ends into LF, and drops byte-order marks.
type cleaner struct {
	transform.NopResetter
	encoding string
	decoded  bool // A decoder came first. It writes U+FFFD for invalid bytes.
	last     rune
	lineEnd  rune // of the first line. Unless it is a bare CR, a bare CR is data.
	crlf     bool // The first line ends with CRLF.
}

func (c *cleaner) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		rest := src[read:]
		if len(rest) < utf8.UTFMax && !atEOF {
			return written, read, transform.ErrShortSrc
		}
		if len(dst)-written < utf8.UTFMax {
			return written, read, transform.ErrShortDst
		}
		if n := copy(dst[written:], printable(rest[:min(len(rest), len(dst)-written)])); n > 0 {
			written, read, c.last = written+n, read+n, rune(rest[n-1])
			continue
		}
		r, size := utf8.DecodeRune(rest)
		switch {
		case r == 0:
			return written, read, errors.New("the file has a zero byte, so it is binary or in another encoding; want text, or --encoding such as utf-16le")
		case r == utf8.RuneError && (size == 1 || c.decoded):
			return written, read, fmt.Errorf("the text is not valid %s; want --encoding with the file's encoding, such as windows-1252", c.encoding)
		case r == '\ufeff' && c.last == '\n': // Joined files have one in each part.
		case r == '\r' && (bytes.HasPrefix(rest, []byte("\r\n")) || bytes.HasPrefix(rest, []byte("\r\r\n")) && c.lineEnd != '\r'):
			// A program on Windows that translates CRLF again writes CR CR LF.
			c.crlf = c.crlf || c.lineEnd == 0
		default:
			if r == '\r' || r == '\n' {
				if c.lineEnd = cmp.Or(c.lineEnd, r); c.lineEnd == '\r' {
					r = '\n'
				}
			}
			c.last = r
			written += utf8.EncodeRune(dst[written:], r)
		}
		read += size
	}
	return written, read, nil
}

// printable returns the printable ASCII at the start of b. It is most of a file, and needs no cleaning.
func printable(b []byte) []byte {
	for i, c := range b {
		if c < ' ' || c >= utf8.RuneSelf {
			return b[:i]
		}
	}
	return b
}
