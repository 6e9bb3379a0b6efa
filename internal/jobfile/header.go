package jobfile

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

var (
	delimiterNames = map[rune]string{',': "commas", ';': "semicolons", '\t': "tabs"}
	// sepLine is how a file tells Excel its delimiter.
	sepLine = regexp.MustCompile(`^"?(?i:sep)=([^"\r\n\x{fffd}])"?[,;\t]*\n`)
	// data matches what is rarely a column's name: a number, a date, a mail address or a URL.
	data = regexp.MustCompile(`^\s*[-+]?\d[-+\d.,:/ TZ]*$|\S@\S+\.|://`)
	yaml = regexp.MustCompile(`^\s*(---|%YAML|- |[\w.-]+:( |$))`)
)

// maxTitles is how many rows above the header are skipped without asking. More may be the jobs of one column.
const maxTitles = 2

// parseDelimiter returns 0 for "".
func parseDelimiter(s string) (rune, error) {
	r, size := utf8.DecodeRuneInString(s)
	switch {
	case s == "":
		return 0, nil
	case s == "tab", s == `\t`:
		return '\t', nil
	case size < len(s), strings.ContainsRune("\x00\"\r\n\ufffd", r):
		return 0, fmt.Errorf("--delimiter is %.64q; want tab, or one character other than a quote or a line end", s)
	}
	return r, nil
}

// layout is the start of a file as it reads with one delimiter.
type layout struct {
	delimiter rune
	line      int        // of the header
	titles    int        // rows above the header that are not empty
	rows      [][]string // the header and the first rows, without empty ones
}

// findLayout finds the delimiter and the header. It consumes only lines above the header.
func findLayout(t *text, delimiter rune, o Options) (layout, error) {
	head, _ := t.head() // The second call gets the same error.
	if sep := sepLine.FindSubmatch(head); sep != nil {
		delimiter = cmp.Or(delimiter, bytes.Runes(sep[1])[0])
		t.skipTo(2)
	}
	t.skipTo(o.HeaderLine)
	head, err := t.head()
	if err != nil {
		return layout{}, err
	}
	delimiters := []rune(",;\t|")
	if delimiter != 0 {
		delimiters = []rune{delimiter}
	}
	// A line with one cell is a title, unless flags say otherwise or no line has more.
	isHeader := func(row []string) bool { return o.HeaderLine > 0 || filled(row) > 1 || o.ID != "" && row[0] == o.ID }
	var found []layout
	for _, d := range delimiters {
		if l := sample(head, d, t.ended, isHeader); l.rows != nil {
			found = append(found, l)
		}
	}
	if found == nil {
		found = []layout{sample(head, delimiters[0], t.ended, func([]string) bool { return true })}
	}
	slices.SortStableFunc(found, func(a, b layout) int { return slices.Compare(b.rank(), a.rank()) })
	l := found[0]
	switch {
	case l.rows == nil, o.HeaderLine > 0 && l.line != o.HeaderLine:
		return l, fmt.Errorf("line %d: no header was found, or it has a stray quote; want column names, and --header-line if they are in another line", max(o.HeaderLine, t.ended+1))
	case len(found) > 1 && len(l.rows[0]) > 1 && slices.Equal(l.rank(), found[1].rank()):
		return l, fmt.Errorf("line %d: both %q and %q could separate the columns; want --delimiter", l.line, l.delimiter, found[1].delimiter)
	case o.HeaderLine > 0:
		return l, nil
	}
	return l, l.doubt(o)
}

// sample reads the header and up to 100 rows. The head begins after the skipped lines.
func sample(head []byte, delimiter rune, skipped int, isHeader func([]string) bool) layout {
	l := layout{delimiter: delimiter}
	in := newCSVReader(bytes.NewReader(head), delimiter)
	for len(l.rows) <= 100 {
		row, err := in.Read()
		if errors.Is(err, io.EOF) || err != nil && l.rows == nil { // A broken header must not pass for a title.
			break
		}
		if err != nil || filled(row) == 0 {
			continue
		}
		if l.rows == nil && !isHeader(row) {
			l.titles++
			continue
		}
		line, _ := in.FieldPos(0)
		l.rows = append(l.rows, row)
		l.line = cmp.Or(l.line, skipped+line)
	}
	return l
}

// rank orders layouts. A delimiter that also splits the next row wins, because a title can have a comma.
// Then come the earlier header, more rows of its width, and more columns.
func (l layout) rank() []int {
	width, splits, fitting := len(l.rows[0]), 0, 0
	if width > 1 && (len(l.rows) == 1 || len(l.rows[1]) > 1) {
		splits = 1
	}
	for _, row := range l.rows {
		if len(row) == width && width > 1 {
			fitting++
		}
	}
	return []int{splits, -l.line, fitting, width}
}

// doubt returns an error if the detected header could be something else.
func (l layout) doubt(o Options) error {
	header := l.rows[0]
	value := slices.IndexFunc(header, data.MatchString)
	onlyWords := func(row []string) bool { return !slices.ContainsFunc(row, data.MatchString) }
	spaced := func(row []string) bool { return len(row) > 1 && strings.HasPrefix(row[1], " ") } // as in a sentence
	switch {
	case o.Format == "" && yaml.MatchString(header[0]) && yaml.MatchString(l.rows[min(1, len(l.rows)-1)][0]):
		return fmt.Errorf("line %d: the file looks like YAML; want CSV or JSON: convert it, for example with yq -o json", l.line)
	case o.Format == "" && (strings.HasPrefix(header[0], "```") || strings.HasPrefix(header[0], "//")):
		return fmt.Errorf("line %d: %.64q is a comment or a Markdown fence; want only the data: remove such lines", l.line, header[0])
	case o.Format == "" && len(header) == 1 && header[0] != o.ID:
		return fmt.Errorf("line %d: %.64q is neither JSON nor a header with several columns; want --format lines for a job a line, --format csv for one column, or --delimiter", l.line, header[0])
	case value >= 0:
		return fmt.Errorf("line %d: %.64q looks like data, not like a column's name; want a header: add one, or give its line with --header-line", l.line, header[value])
	case l.titles > maxTitles, l.line > 1 && spaced(header): // Such as "Smith, Ann" below "name".
		return fmt.Errorf("line %d: this could be the header or a row of one column; want --header-line with the header's line", l.line)
	case len(l.rows) > 2 && onlyWords(l.rows[1]) && (!slices.ContainsFunc(l.rows[2:], onlyWords) || spaced(header) && !spaced(l.rows[1])):
		return fmt.Errorf("line %d: this row and the next both look like a header; want --header-line with the header's line, and no row of units below it", l.line)
	}
	return nil
}

// filled counts the cells that are not blank.
func filled(row []string) int {
	n := 0
	for _, cell := range row {
		if strings.TrimSpace(cell) != "" {
			n++
		}
	}
	return n
}

func newCSVReader(r io.Reader, delimiter rune) *csv.Reader {
	in := csv.NewReader(r)
	in.Comma, in.FieldsPerRecord = delimiter, -1
	return in
}
