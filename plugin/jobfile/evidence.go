package jobfile

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// No shape tells the header name,city from the row ann,berlin. So a row is the header only if the user says so, or if
// several of its columns show it. Any other file is refused, which loses nothing.

var (
	// data matches what is rarely a column's name: a number, a date, a mail address or a URL.
	data = regexp.MustCompile(`^\s*[-+$€£]?\d[-+\d.,:/ TZ%$€£]*$|\S@\S+\.|://`)
	// noValue matches what people and programs write in place of a value.
	noValue = regexp.MustCompile(`^\s*(?i:na|nan|nat|<na>|n/a|none|null|(no|not|unknown|missing|invalid)( .*)?|-?inf|[-?]+|#\S+[!?]|#n/a)\s*$`)
	// onlyName matches the usual names that no list has as an item.
	onlyName = regexp.MustCompile(`^\s*(?i:name|prompt|(\w+[ _])?id)\s*$`)
	// lastWord matches the last word of a name such as image_url or imageUrl.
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

// isUsualName reports true for "Image URL" and "First Name", but not for "Mexico City" or "Ann Price".
func isUsualName(cell string) bool {
	parts := strings.Fields(cell)
	return len(parts) > 0 && (onlyName.MatchString(parts[len(parts)-1]) || count(parts, endsUsually) == len(parts))
}

func endsUsually(name string) bool {
	last := lastWord.FindStringSubmatch(name)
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
	belowTitle := len(l.rows) > 2 && beginsWithHeader(l.rows[1:]) && !slices.Equal(header, l.rows[1].cells)
	return l.hasIndex() || beginsWithHeader(l.rows) && !belowTitle
}

// beginsWithHeader reports whether at least two columns show a header, by a usual name or by a word above data. The first
// column needs a usual name, unless all columns show a header: any cell of data can have a word, as in Anna,sick.
func beginsWithHeader(rows []row) bool {
	header, showing, first := rows[0].cells, 0, 0
	for i, name := range header {
		values := column(rows, i)
		ofData := count(values, data.MatchString)
		switch {
		case data.MatchString(name) || noValue.MatchString(name) || slices.Contains(values, name):
			return false
		case blank(name) && i == first && ofData == len(values): // an index or a margin
			first++
		case isUsualName(name) || !blank(name) && 2*ofData > len(values):
			showing++
		}
	}
	return showing >= 2 && (isUsualName(header[first]) || showing == len(header))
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
	name, values := l.rows[0].cells[0], column(l.rows, 0)
	standsOut := onlyName.MatchString(name) || 2*count(values, data.MatchString) > len(values) ||
		word.MatchString(name) && (o.namesCSV || !slices.ContainsFunc(values, word.MatchString))
	return (o.namesCSV || tableFile.MatchString(o.Name)) && isUsualName(name) && !noValue.MatchString(name) && standsOut
}

func count(cells []string, is func(string) bool) (n int) {
	for _, cell := range cells {
		if is(cell) {
			n++
		}
	}
	return n
}
