package jobfile

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/transform"
)

var (
	delimiterNames = map[rune]string{',': "commas", ';': "semicolons", '\t': "tabs", ' ': "spaces"}
	// sepLine is how a file tells Excel its delimiter.
	sepLine = regexp.MustCompile(`^"?(?i:sep)=([^"\r\n\x{fffd}])"?[,;\t]*\n`)
	yaml    = regexp.MustCompile(`^\s*(---|%YAML|- |[\w.-]+:( |$))`)
	// tableFile matches the name of a file that says that it is a table.
	tableFile = regexp.MustCompile(`(?i)\.[ct]sv(\.gz)?$`)
	// spacedTable matches the start of a file from R's write.table: quoted names, and spaces between the cells.
	spacedTable = regexp.MustCompile(`^"[^"\n]*"(( "[^"\n]*")+\n|\n"[^"\n]*" )`)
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

// row is a row of the sample that is not empty.
type row struct {
	cells  []string
	line   int
	quoted bool // its first cell is
}

// layout is the start of a file as it reads with one delimiter.
type layout struct {
	delimiter rune
	titles    []row
	rows      []row // the header and the first rows; with Options.Columns, only the first rows
	rowNames  bool  // each row begins with a cell that the header lacks. The header in rows has an empty one there.
	evident   bool  // the header cannot be anything else
}

func (l layout) line() int { return l.rows[0].line }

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
	switch {
	case o.HeaderLine == 0 && len(head) < headBytes && len(bytes.Trim(head, "\" \n")) == 0: // as pandas and R write a table without columns
		return layout{}, ErrNoJobs
	case delimiter != 0:
		delimiters = []rune{delimiter}
	case spacedTable.Match(head):
		delimiters = []rune{' '}
	}
	if hasEscapedQuotes(head, delimiters) {
		t.in = bufio.NewReaderSize(transform.NewReader(t.in, quoteDoubler{}), headBytes)
		if head, err = t.head(); err != nil {
			return layout{}, err
		}
	}
	l, err := chooseLayout(head, t.ended, delimiters, o)
	if err != nil || l.evident || o.ID != "" || o.GroupBy != "" { // openTable names a column that the header lacks.
		return l, err
	}
	return l, l.doubt(o)
}

// chooseLayout returns the layout with the best of the delimiters. The head begins after the skipped lines.
func chooseLayout(head []byte, skipped int, delimiters []rune, o Options) (layout, error) {
	var found []layout
	for _, d := range delimiters {
		if l, ok := arrange(sample(head, d, skipped), d, o); ok {
			found = append(found, l)
		}
	}
	if rows := sample(head, delimiters[0], skipped); found == nil && rows != nil { // The table has one column.
		found = []layout{{delimiter: delimiters[0], rows: rows}}
		found[0].evident = found[0].isEvident(o)
	}
	for _, d := range delimiters {
		if found == nil && d < utf8.RuneSelf { // The header may have a quote that is text.
			if l, ok := arrange(sample(hideQuotes(head, byte(d)), d, skipped), d, o); ok && len(l.rows[0].cells) > 1 {
				found = append(found, l)
			}
		}
	}
	slices.SortStableFunc(found, func(a, b layout) int { return slices.Compare(b.rank(o), a.rank(o)) })
	switch {
	case found == nil && len(o.Columns) > 0: // The table's reader says what is wrong with the first row.
		return layout{delimiter: delimiters[0], rows: []row{{line: skipped + 1}}, evident: true}, nil
	case found == nil, o.HeaderLine > 0 && found[0].line() != o.HeaderLine:
		return layout{}, fmt.Errorf("line %d: no header was found, or it has a stray quote; want column names, and --header-line if they are in another line", max(o.HeaderLine, skipped+1))
	case len(found) > 1 && len(found[0].rows[0].cells) > 1 && slices.Equal(found[0].rank(o), found[1].rank(o)):
		return layout{}, fmt.Errorf("line %d: both %q and %q could separate the columns; want --delimiter", found[0].line(), found[0].delimiter, found[1].delimiter)
	}
	return found[0], nil
}

// sample reads up to 100 rows. The head begins after the skipped lines.
func sample(head []byte, delimiter rune, skipped int) (rows []row) {
	in := newCSVReader(bytes.NewReader(head), delimiter)
	for wide := false; len(rows) <= 100; {
		rest := head[in.InputOffset():]
		cells, err := in.Read()
		if errors.Is(err, io.EOF) || err != nil && !wide { // A broken header must not pass for a title.
			break
		}
		if err != nil || filled(cells) == 0 {
			continue
		}
		line, _ := in.FieldPos(0)
		rows = append(rows, row{cells, skipped + line, bytes.TrimLeft(rest, "\n")[0] == '"'})
		wide = wide || filled(cells) > 1
	}
	return rows
}

// arrange finds the header among rows. Only titles can be above it, which are rows with one filled cell. It reports
// false if the delimiter makes no table of several columns, unless a flag names the header.
func arrange(rows []row, delimiter rune, o Options) (layout, bool) {
	for i, r := range rows {
		l := layout{delimiter: delimiter, titles: rows[:i], rows: rows[i:]}
		if len(o.Columns) == 0 && l.hasRowNames() {
			l.rowNames, l.rows = true, slices.Concat([]row{{slices.Concat([]string{""}, r.cells), r.line, r.quoted}}, l.rows[1:])
		}
		byFlag := o.HeaderLine > 0 || len(o.Columns) > 0 || slices.ContainsFunc(r.cells, o.names)
		if l.evident = byFlag || i <= maxTitles && len(l.rows[0].cells) > 1 && l.isEvident(o); l.evident {
			return l, true
		}
		if filled(r.cells) > 1 {
			// In a table of one column, some cells can have a delimiter.
			split := len(slices.DeleteFunc(slices.Clone(l.rows[1:]), func(r row) bool { return len(r.cells) == 1 }))
			return l, len(rows[0].cells) > 1 || 2*split >= len(l.rows)-1 && split > 0 || len(l.rows) == 1 && delimiter == ','
		}
	}
	return layout{delimiter: delimiter, rows: rows}, len(rows) > 0 && len(rows[0].cells) > 1
}

// hasRowNames recognizes R's write.table, whose header has one cell fewer than each row. A cell with an
// unquoted delimiter looks the same, so the file must have another mark of R: quotes, numbered rows, or tabs.
func (l layout) hasRowNames() bool {
	header, body := l.rows[0], l.rows[1:]
	quoted, numbered, lastFilled := header.quoted, true, false
	for i, r := range body {
		if len(r.cells) != len(header.cells)+1 {
			return false
		}
		quoted, numbered = quoted && r.quoted, numbered && r.cells[0] == strconv.Itoa(i+1)
		lastFilled = lastFilled || !blank(r.cells[len(header.cells)]) // Some programs end every row with a delimiter.
	}
	if !lastFilled || !header.quoted && strings.ContainsAny(header.cells[0], ",;") { // The latter has another delimiter.
		return false
	}
	return quoted || numbered && l.delimiter != ',' || l.delimiter == '\t'
}

// rank orders layouts. A delimiter that gives the width of Options.Columns wins, and then one that also splits the next
// row, because a title can have a comma. Then come an evident header, the earlier one, more rows of its width, and more columns.
func (l layout) rank(o Options) []int {
	width, fitting := len(l.rows[0].cells), 0
	for _, r := range l.rows {
		if len(r.cells) == width && width > 1 {
			fitting++
		}
	}
	splits := width > 1 && (len(l.rows) == 1 || len(l.rows[1].cells) > 1)
	point := map[bool]int{true: 1}
	return []int{point[width == len(o.Columns)], point[splits], point[l.evident], -l.line(), fitting, width}
}

// doubt returns the error for a file without an evident header. It names the flag for each reading.
func (l layout) doubt(o Options) error {
	rows := slices.Concat(l.titles, l.rows)
	first, next := rows[0], rows[min(max(1, len(l.titles)), len(rows)-1)]
	restoreQuotes(first.cells)
	switch text := strings.Join(first.cells, string(l.delimiter)); {
	case o.Format == "" && yaml.MatchString(text) && yaml.MatchString(next.cells[0]):
		return fmt.Errorf("line %d: the file looks like YAML; want CSV or JSON: convert it, for example with yq -o json", first.line)
	case o.Format == "" && (strings.HasPrefix(text, "```") || strings.HasPrefix(text, "//")):
		return fmt.Errorf("line %d: %.64q is a comment or a Markdown fence; want only the data: remove such lines", first.line, text)
	case len(l.rows[0].cells) == 1:
		return fmt.Errorf("line %d: %.64q could be a column's name or the first job; want --header-line %[1]d if it is the name, "+
			"or --format lines if it is a job, or --delimiter if it has several columns", first.line, text)
	case next.line == first.line:
		return fmt.Errorf("line %d: %.64q could be the header or the only job; want --header-line %[1]d if it is the header, or %[3]s", first.line, text, wantColumns)
	default:
		return fmt.Errorf("line %d: %.64q could be the header, a title or the first job; want --header-line %[1]d if it is the header, "+
			"--header-line %[3]d if the header is there, or %s", first.line, text, next.line, wantColumns)
	}
}

const wantColumns = "--columns NAME,NAME,... if the file has no header"

// skippedTitles returns a warning that names the text which makes no job, or "".
func (l layout) skippedTitles() string {
	if len(l.titles) == 0 {
		return ""
	}
	return fmt.Sprintf("line %d is the header, so the text above it makes no job. Add --header-line %[1]d if this is right, or give the header's line.", l.line())
}

func blank(cell string) bool { return strings.TrimSpace(cell) == "" }

// isEmptyCell reports whether a row is "". That is a missing value in a table of one column, and no blank line.
func isEmptyCell(row []string) bool { return len(row) == 1 && row[0] == "" }

// filled counts the cells that are not blank.
func filled(row []string) int { return len(row) - count(row, blank) }

func newCSVReader(r io.Reader, delimiter rune) *csv.Reader {
	in := csv.NewReader(r)
	in.Comma, in.FieldsPerRecord = delimiter, -1
	return in
}
