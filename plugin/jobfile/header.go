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
	// data matches what is rarely a column's name: a number, a date, a mail address or a URL.
	data = regexp.MustCompile(`^\s*[-+]?\d[-+\d.,:/ TZ]*$|\S@\S+\.|://`)
	year = regexp.MustCompile(`^\s*(19|20)\d\d\s*$`)
	yaml = regexp.MustCompile(`^\s*(---|%YAML|- |[\w.-]+:( |$))`)
	// missing matches what programs write in place of a number.
	missing = regexp.MustCompile(`^\s*(?i:|na|nan|nat|<na>|n/a|none|null|-?inf)\s*$`)
	// tableFile matches the name of a file that says that it is a table.
	tableFile = regexp.MustCompile(`(?i)\.[ct]sv(\.gz)?$`)
	word      = regexp.MustCompile(`^\s*[\pL_][\pL\pM\pN_-]*\s*$`)
	// heading matches what is rather a title than a column's name: a comment, three words, or a word and a year.
	heading = regexp.MustCompile(`^#|\S +\S+ +\S|\S +\d{4}`)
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
	cells    []string
	line     int
	quoted   bool // its first cell is
	afterGap bool // an empty row is above it
}

// layout is the start of a file as it reads with one delimiter.
type layout struct {
	delimiter rune
	titles    []row
	rows      []row // the header and the first rows
	rowNames  bool  // each row begins with a cell that the header lacks. The header in rows has an empty one there.
	otherLine int   // the header's line if this header is a title, or 0 if it cannot be one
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
	l, err := likeliestLayout(head, t.ended, delimiters, o)
	if err != nil || o.HeaderLine > 0 || o.ID != "" || o.GroupBy != "" { // openTable checks that the header has those columns.
		return l, err
	}
	return l, l.ambiguity(o)
}

// likeliestLayout reads a row with one filled cell as a header and as a title. If both work, it is the header.
func likeliestLayout(head []byte, skipped int, delimiters []rune, o Options) (layout, error) {
	l, err := chooseLayout(head, skipped, delimiters, o, false)
	titled, titledErr := chooseLayout(head, skipped, delimiters, o, true)
	if titledErr != nil || len(titled.titles) == 0 || len(titled.rows) == 1 {
		return l, err
	}
	if valid, named := titled.try(head, skipped, o); !valid || !named {
		return l, err
	}
	if err != nil {
		return titled, nil
	}
	if valid, _ := l.try(head, skipped, o); !valid {
		return titled, nil
	}
	if titled.line() > l.line() {
		l.otherLine = titled.line()
	}
	return l, nil
}

// chooseLayout returns the layout with the best of the delimiters. The head begins after the skipped lines.
func chooseLayout(head []byte, skipped int, delimiters []rune, o Options, preferTitles bool) (layout, error) {
	var found []layout
	for _, d := range delimiters {
		if l, ok := arrange(sample(head, d, skipped), d, o, preferTitles); ok {
			found = append(found, l)
		}
	}
	if found == nil { // The table has one column.
		found = []layout{{delimiter: delimiters[0], rows: sample(head, delimiters[0], skipped)}}
	}
	for _, d := range delimiters {
		if found[0].rows == nil && d < utf8.RuneSelf { // The header may have a quote that is text.
			if l, ok := arrange(sample(hideQuotes(head, byte(d)), d, skipped), d, o, preferTitles); ok {
				found[0] = l
			}
		}
	}
	slices.SortStableFunc(found, func(a, b layout) int { return slices.Compare(b.rank(), a.rank()) })
	l := found[0]
	switch {
	case l.rows == nil, o.HeaderLine > 0 && l.line() != o.HeaderLine:
		return l, fmt.Errorf("line %d: no header was found, or it has a stray quote; want column names, and --header-line if they are in another line", max(o.HeaderLine, skipped+1))
	case len(found) > 1 && len(l.rows[0].cells) > 1 && slices.Equal(l.rank(), found[1].rank()):
		return l, fmt.Errorf("line %d: both %q and %q could separate the columns; want --delimiter", l.line(), l.delimiter, found[1].delimiter)
	case o.HeaderLine > 0:
		return l, nil
	}
	return l, l.doubt(o, preferTitles)
}

// sample reads up to 100 rows. The head begins after the skipped lines.
func sample(head []byte, delimiter rune, skipped int) (rows []row) {
	in := newCSVReader(bytes.NewReader(head), delimiter)
	for gap, wide := false, false; len(rows) <= 100; {
		rest := head[in.InputOffset():]
		cells, err := in.Read()
		if errors.Is(err, io.EOF) || err != nil && !wide { // A broken header must not pass for a title.
			break
		}
		if err != nil || filled(cells) == 0 {
			gap = err == nil && !isEmptyCell(cells)
			continue
		}
		line, _ := in.FieldPos(0)
		rows = append(rows, row{cells, skipped + line, bytes.TrimLeft(rest, "\n")[0] == '"', gap || rest[0] == '\n'})
		gap, wide = false, wide || filled(cells) > 1
	}
	return rows
}

// arrange finds the header among rows. It is the first row, unless that is a title: a row with one filled cell
// above a table of several columns. It reports false if there is no such table.
// With preferTitles, it does not look for the headers of pandas and R, which can have one filled cell too.
func arrange(rows []row, delimiter rune, o Options, preferTitles bool) (layout, bool) {
	for i, r := range rows {
		l := layout{delimiter: delimiter, titles: rows[:i], rows: rows[i:]}
		if l.rowNames = !preferTitles && l.hasRowNames(o); l.rowNames {
			l.rows[0].cells = slices.Insert(r.cells, 0, "")
			return l, true
		}
		if o.HeaderLine > 0 || slices.ContainsFunc(r.cells, o.names) || !preferTitles && l.namesOneColumn() {
			return l, true
		}
		if filled(r.cells) > 1 {
			// In a table of one column, some cells can have a delimiter.
			split := len(slices.DeleteFunc(slices.Clone(l.rows[1:]), func(r row) bool { return len(r.cells) == 1 }))
			return l, i == 0 || r.afterGap || 2*split >= len(l.rows)-1 && split > 0 || len(l.rows) == 1 && delimiter == ','
		}
	}
	return layout{}, false
}

// try reads the head with this layout. It reports whether each row makes a job, and whether each value has a column's name.
func (l layout) try(head []byte, skipped int, o Options) (valid, named bool) {
	in := &text{in: bufio.NewReader(bytes.NewReader(head)), ended: skipped}
	o.CopyRow = nil
	t, err := openTable(in, l, o)
	if err != nil {
		return false, false
	}
	for err == nil {
		_, err = t.next()
	}
	_, end := in.in.Peek(1)
	cutOff := end != nil && len(head) == headBytes // The last row may go on after the head.
	return errors.Is(err, io.EOF) || cutOff, t.unnamed.count == 0
}

// hasRowNames recognizes R's write.table, whose header has one cell fewer than each row. A cell with an
// unquoted delimiter looks the same, so the file must have another mark of R: quotes, numbered rows, or tabs.
func (l layout) hasRowNames(o Options) bool {
	header, body := l.rows[0], l.rows[1:]
	quoted, numbered, lastFilled := header.quoted, true, false
	for i, r := range body {
		if len(r.cells) != len(header.cells)+1 || r.afterGap {
			return false
		}
		quoted, numbered = quoted && r.quoted, numbered && r.cells[0] == strconv.Itoa(i+1)
		lastFilled = lastFilled || !blank(r.cells[len(header.cells)]) // Some programs end every row with a delimiter.
	}
	if !lastFilled || !header.quoted && strings.ContainsAny(header.cells[0], ",;") { // The latter has another delimiter.
		return false
	}
	// One name can also be a title above a header of two.
	isHeader := len(header.cells) > 1 || o.HeaderLine > 0 || l.delimiter == ' ' || dataIn(body[0].cells) != ""
	return isHeader && (quoted || numbered && l.delimiter != ',' || l.delimiter == '\t')
}

// namesOneColumn reports whether the first row is a header although it may have only one name. That name is the last cell,
// after the index of pandas or R or after a margin. Or a column without a name follows, and the rows below begin with data.
func (l layout) namesOneColumn() bool {
	cells := l.rows[0].cells
	if len(cells) < 2 || filled(cells) > 1 || len(l.rows) > 1 && len(l.rows[1].cells) != len(cells) {
		return false
	}
	next := slices.IndexFunc(l.rows, func(r row) bool { return filled(r.cells) > 1 })
	if !blank(cells[len(cells)-1]) { // A row of pandas or R has an index, so it is never empty.
		return next < 0 || !l.rows[1].afterGap
	}
	return next > 0 && len(l.titles) == 0 && couldName(l.rows[:next], l.rows[next:]) && dataIn(l.rows[next].cells) != ""
}

// couldName reports whether the first title could be the header of a table, with one column that has no name.
func couldName(titles, table []row) bool {
	name := slices.IndexFunc(titles[0].cells, func(cell string) bool { return !blank(cell) })
	gap := table[0].afterGap || slices.ContainsFunc(titles[1:], func(r row) bool { return r.afterGap })
	width := len(titles[0].cells)
	return !heading.MatchString(titles[0].cells[name]) && name+2 == len(table[0].cells) && (width == 1 || width == name+2) && !gap && !namesData(table)
}

// namesData reports whether the first row has no data, and a word above a column that has only data and missing values.
func namesData(rows []row) bool {
	if slices.ContainsFunc(rows[0].cells, data.MatchString) {
		return false
	}
	for i, name := range rows[0].cells {
		has := func(is func(cell string) bool) bool {
			return slices.ContainsFunc(rows[1:], func(r row) bool { return i < len(r.cells) && is(r.cells[i]) })
		}
		if !missing.MatchString(name) && has(data.MatchString) && !has(func(cell string) bool { return !data.MatchString(cell) && !missing.MatchString(cell) }) {
			return true
		}
	}
	return looksLikeHeader(rows)
}

// looksLikeHeader reports whether only the first row has no data, and it has a word above data.
func looksLikeHeader(rows []row) bool {
	onlyWords := func(r row) bool { return !slices.ContainsFunc(r.cells, data.MatchString) }
	if len(rows) < 2 || !onlyWords(rows[0]) || slices.ContainsFunc(rows[1:], onlyWords) {
		return false
	}
	for i, cell := range rows[1].cells[:min(len(rows[0].cells), len(rows[1].cells))] {
		if data.MatchString(cell) && !missing.MatchString(rows[0].cells[i]) {
			return true
		}
	}
	return false
}

// rank orders layouts. A delimiter that also splits the next row wins, because a title can have a comma.
// Then come the earlier header, more rows of its width, and more columns.
func (l layout) rank() []int {
	width, splits, fitting := len(l.rows[0].cells), 0, 0
	if width > 1 && (len(l.rows) == 1 || len(l.rows[1].cells) > 1) {
		splits = 1
	}
	for _, r := range l.rows {
		if len(r.cells) == width && width > 1 {
			fitting++
		}
	}
	return []int{splits, -l.line(), fitting, width}
}

// doubt returns an error if the detected header could be something else.
func (l layout) doubt(o Options, preferTitles bool) error {
	header := l.rows[0].cells
	spaced := func(cells []string) bool { return len(cells) > 1 && strings.HasPrefix(cells[1], " ") } // as in a sentence
	switch value := dataIn(header); {
	case o.Format == "" && yaml.MatchString(header[0]) && yaml.MatchString(l.rows[min(1, len(l.rows)-1)].cells[0]):
		return fmt.Errorf("line %d: the file looks like YAML; want CSV or JSON: convert it, for example with yq -o json", l.line())
	case o.Format == "" && (strings.HasPrefix(header[0], "```") || strings.HasPrefix(header[0], "//")):
		return fmt.Errorf("line %d: %.64q is a comment or a Markdown fence; want only the data: remove such lines", l.line(), header[0])
	case o.Format == "" && len(header) == 1 && !o.names(header[0]) && !l.isOneColumn(o):
		return fmt.Errorf("line %d: %.64q is neither JSON nor a header with several columns; want --format lines for a job a line, --format csv for one column, or --delimiter", l.line(), header[0])
	case value != "" && len(l.titles) == 0 && !l.namesYears():
		return fmt.Errorf("line %d: %.64q looks like data, not like a column's name; want a header: add one, or give its line with --header-line", l.line(), value)
	case len(l.titles) > 0 && (value != "" || len(l.titles) > maxTitles || !preferTitles && couldName(l.titles, l.rows)),
		l.line() > 1 && spaced(header): // Such as "Smith, Ann" below "name".
		return fmt.Errorf("line %d: this could be the header, or a row below it; want --header-line with the header's line, and --delimiter if there is one column", l.line())
	case looksLikeHeader(l.rows[1:]), len(l.rows) > 2 && dataIn(l.rows[1].cells) == "" && spaced(header) && !spaced(l.rows[1].cells):
		return fmt.Errorf("line %d: this row and the next both look like a header; want --header-line with the header's line, and no row of units below it", l.line())
	}
	return nil
}

// namesYears reports whether the header's only data are years that follow each other, above columns that have other numbers and no years.
func (l layout) namesYears() bool {
	var years []int
	for i, name := range l.rows[0].cells {
		if !data.MatchString(name) {
			continue
		}
		has := func(is func(string) bool) bool {
			return slices.ContainsFunc(l.rows[1:], func(r row) bool { return i < len(r.cells) && is(r.cells[i]) })
		}
		if !year.MatchString(name) || has(year.MatchString) || !has(data.MatchString) {
			return false
		}
		n, _ := strconv.Atoi(strings.TrimSpace(name)) // it has four digits
		years = append(years, n)
	}
	return len(years) > 1 && slices.Max(years)-slices.Min(years) == len(years)-1
}

// isOneColumn reports whether the names of the file and of its only column make it a table, and no list without a header.
func (l layout) isOneColumn(o Options) bool {
	name := l.rows[0].cells[0]
	return tableFile.MatchString(o.Name) && !strings.ContainsAny(name, ";\t|") && (word.MatchString(name) || looksLikeHeader(l.rows))
}

// guess returns a warning that names the text which makes no job, or "".
func (l layout) guess(o Options) string {
	switch header := l.rows[0].cells; {
	case len(l.titles) > 0:
		return fmt.Sprintf("line %d is the header, so the text above it makes no job. Add --header-line %[1]d if this is right, or give the header's line.", l.line())
	case o.Format == "" && len(header) == 1 && !o.names(header[0]):
		return fmt.Sprintf("line %d: %.64q is the column's name, and makes no job. Add --format csv if this is right, or --format lines if there is no header.", l.line(), header[0])
	}
	return ""
}

// dataIn returns a header's first cell that looks like data, or "". After its index, pandas numbers the columns that have no name.
func dataIn(header []string) string {
	numbered := 0
	for _, cell := range header {
		if header[0] == "" && cell == strconv.Itoa(numbered) {
			numbered++
		} else if data.MatchString(cell) {
			return cell
		}
	}
	return ""
}

func blank(cell string) bool { return strings.TrimSpace(cell) == "" }

// isEmptyCell reports whether a row is "". That is a missing value in a table of one column, and no blank line.
func isEmptyCell(row []string) bool { return len(row) == 1 && row[0] == "" }

// filled counts the cells that are not blank.
func filled(row []string) int {
	n := 0
	for _, cell := range row {
		if !blank(cell) {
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
