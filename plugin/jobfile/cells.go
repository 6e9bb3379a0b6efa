package jobfile

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

const (
	// maxCells bounds a row, because the parser needs 40 bytes for each cell. So many names do not fit a payload.
	maxCells = 2_000_000
	// hiddenQuote stands for a quote that is text while the parser reads it. A text has no zero byte of its own.
	hiddenQuote = 0
)

// place is where in a row a cellScanner is.
type place int

const (
	atCellStart place = iota
	afterSpaces       // with which the cell begins
	inPlainCell
	inQuotes
	afterQuote // which ends the cell, unless another one follows
)

// cellScanner follows the cells of a table on their way to the parser. It refuses a row with too many.
// It hides each quote in a cell that does not begin with one, as in A 27" monitor, because many programs never quote
// such cells. After only spaces, as in 1, "a, b", a quote is rather meant to begin the cell, and stays an error.
// The parser's own LazyQuotes would also let an unclosed quote swallow the rows below it.
type cellScanner struct {
	text      *text
	delimiter byte
	place     place
	cells     int // that have ended in this row
}

func newCellScanner(t *text, delimiter rune) io.Reader {
	if delimiter >= utf8.RuneSelf {
		return t
	}
	return &cellScanner{text: t, delimiter: byte(delimiter)}
}

func (s *cellScanner) Read(p []byte) (int, error) {
	n, err := s.text.Read(p)
	if s.scan(p[:n]); s.cells >= maxCells {
		s.text.err = fmt.Errorf("line %d: the row has more than %d cells; want fewer: check the delimiter and the line ends", s.text.ended+1, maxCells)
		return 0, s.text.err
	}
	return n, err
}

func (s *cellScanner) scan(part []byte) {
	for i, c := range part {
		switch {
		case s.place == inQuotes:
			if c == '"' {
				s.place = afterQuote
			}
		case c == '\n':
			s.place, s.cells = atCellStart, 0
		case c == s.delimiter:
			s.place, s.cells = atCellStart, s.cells+1
		case c == ' ' && s.place <= afterSpaces && s.delimiter != '\t':
			s.place = afterSpaces
		case c != '"':
			s.place = inPlainCell
		case s.place == inPlainCell:
			part[i] = hiddenQuote
		case s.place == afterSpaces:
			s.place = inPlainCell
		default:
			s.place = inQuotes
		}
	}
}

// hideQuotes returns the start of a table as a cellScanner passes it on.
func hideQuotes(head []byte, delimiter byte) []byte {
	head = bytes.Clone(head)
	(&cellScanner{delimiter: delimiter}).scan(head)
	return head
}

func restoreQuotes(row []string) {
	for i, cell := range row {
		row[i] = strings.ReplaceAll(cell, string(rune(hiddenQuote)), `"`)
	}
}
