package jobfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// No shape tells the header name,city from the row ann,berlin. So a row is the header only if the user says so, or if it
// has several signs of one. A file with fewer is refused, which loses nothing.

var (
	// data matches what is rarely a column's name: a number, a date, a mail address or a URL.
	data = regexp.MustCompile(`^\s*[-+$€£]?\d[-+\d.,:/ TZ%$€£]*$|\S@\S+\.|://`)
	// noValue matches what people and programs write in place of a value.
	noValue = regexp.MustCompile(`^\s*(?i:na|nan|nat|<na>|n/a|none|null|(no|not|unknown|missing|invalid)( .*)?|-?inf|[-?]+|#\S+[!?]|#n/a)\s*$`)
	// firstName matches the names with which tables begin, and rows of data do not.
	firstName = regexp.MustCompile(`^\s*(?i:name|prompt|(\w+[ _])?id)\s*$`)
	// lastWord matches the last word of a name such as "Image URL", image_url or imageUrl.
	lastWord = regexp.MustCompile(`(\p{Lu}?\p{Ll}+|\p{Lu}+)\d?\s*$`)
	word     = regexp.MustCompile(`^\s*[\pL_][\pL\pM\pN_-]*\s*$`)
)

// usualNames are the words with which the names of columns usually end.
var usualNames = strings.Fields(`
	id uuid key code number nr index sku name firstname lastname surname username title label text prompt question answer query input output
	message subject body content description comment note notes url uri link path file filename image email mail phone address street city zip
	country region state language locale date time timestamp year month day age amount price cost total value quantity qty count score size
	weight type kind category status group tag model user customer tenant account company order product item source target from to
	instruction response sentence review word summary caption keyword topic author recipient role department team location website version
	vorname nachname kunde nummer datum betrag preis menge ort stadt land nom prénom ville pays montant prix nombre apellido ciudad país fecha
	importe precio nome cidade città valor`)

func isUsualName(cell string) bool {
	last := lastWord.FindStringSubmatch(cell)
	return last != nil && slices.Contains(usualNames, strings.ToLower(last[1]))
}

// isEvident reports whether the first row is beyond doubt the header.
func (l layout) isEvident(o Options) bool {
	header := l.rows[0].cells
	switch {
	case o.HeaderLine > 0 || len(o.Columns) > 0:
		return true
	case o.ID != "" || o.GroupBy != "":
		return slices.ContainsFunc(header, o.names)
	case len(header) == 1:
		return l.namesItsOnlyColumn(o)
	}
	belowTitle := len(l.rows) > 2 && signs(l.rows[1:]) >= signs(l.rows) && !slices.Equal(header, l.rows[1].cells)
	return l.hasIndex() || signs(l.rows) >= 2 && !belowTitle
}

// signs counts the signs that the first row is a header: its usual names, and its words above columns of data. It returns
// 0 if a cell of that row looks like a value, or is also a value in its column.
func signs(rows []row) (n int) {
	header := rows[0].cells
	if firstName.MatchString(header[slices.IndexFunc(header, func(cell string) bool { return !blank(cell) })]) {
		n++
	}
	for i, name := range header {
		values := column(rows, i)
		if data.MatchString(name) || noValue.MatchString(name) || slices.Contains(values, name) {
			return 0
		}
		if isUsualName(name) {
			n++
		}
		if (i == 0 || !blank(name)) && 2*count(values, data.MatchString) > len(values) { // an index has no name
			n++
		}
	}
	return n
}

// column returns the values below a cell of the first row. It leaves out blank cells, and a repeated header, which has its own error.
func column(rows []row, i int) (values []string) {
	for _, r := range rows[1:] {
		if i < len(r.cells) && !blank(r.cells[i]) && !slices.Equal(r.cells, rows[0].cells) {
			values = append(values, r.cells[i])
		}
	}
	return values
}

// hasIndex recognizes a first column without a name that counts the rows: from 0 as pandas does, or from 1 in quotes as R does.
func (l layout) hasIndex() bool {
	first := 0
	if l.rows[0].quoted {
		first = 1
	}
	for i, r := range l.rows[1:] {
		if r.cells[0] != strconv.Itoa(first+i) {
			return false
		}
	}
	return l.rows[0].cells[0] == "" && len(l.rows) > 1
}

// namesItsOnlyColumn tells a table of one column from a list, whose first item can be any word.
func (l layout) namesItsOnlyColumn(o Options) bool {
	name := l.rows[0].cells[0]
	amongWords := slices.ContainsFunc(column(l.rows, 0), word.MatchString)
	standsOut := signs(l.rows) >= 2 || word.MatchString(name) && (o.namesCSV || !amongWords)
	return (o.namesCSV || tableFile.MatchString(o.Name)) && isUsualName(name) && standsOut
}

func count(cells []string, is func(string) bool) (n int) {
	for _, cell := range cells {
		if is(cell) {
			n++
		}
	}
	return n
}
