package jobfile

import (
	"bytes"
	"encoding/csv"
	"errors"
	"slices"

	"golang.org/x/text/transform"
)

// hasEscapedQuotes reports whether a table has \" for a quote in a cell, as R's write.table writes it.
// That holds only if the head is no valid CSV otherwise, because a cell can end with a backslash.
func hasEscapedQuotes(head []byte, delimiters []rune) bool {
	valid := func(text []byte) bool {
		return slices.ContainsFunc(delimiters, func(delimiter rune) bool {
			in := newCSVReader(bytes.NewReader(text), delimiter)
			_, err := in.ReadAll()
			return err == nil || errors.Is(err, csv.ErrQuote) && in.InputOffset() == headBytes // The head ends in a cell.
		})
	}
	return bytes.HasPrefix(head, []byte(`"`)) && bytes.Contains(head, []byte(`\"`)) &&
		!valid(head) && valid(bytes.ReplaceAll(head, []byte(`\"`), []byte(`""`)))
}

// quoteDoubler turns \" into "".
type quoteDoubler struct{ transform.NopResetter }

func (quoteDoubler) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for i, c := range src {
		switch {
		case i == len(dst):
			return i, i, transform.ErrShortDst
		case c == '\\' && i+1 == len(src) && !atEOF:
			return i, i, transform.ErrShortSrc
		case c == '\\' && i+1 < len(src) && src[i+1] == '"':
			c = '"'
		}
		dst[i] = c
	}
	return len(src), len(src), nil
}
