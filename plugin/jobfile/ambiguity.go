package jobfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	// noName matches a heading that is no column's name: a comment, or a word and a year.
	noName = regexp.MustCompile(`^#.|\S +\d{4}`)
	latin  = regexp.MustCompile(`^\s*\p{Latin}`)
)

// ambiguity returns an error if the file can also be read with another header, or with none.
// A wrong choice would lose a row, or give each job the wrong fields.
func (l layout) ambiguity(o Options) error {
	header, body := l.rows[0], l.rows[1:]
	headerOrTitle := func(first, second int) error {
		return fmt.Errorf("line %d: this could be the header or a title; want --header-line %[1]d if it is the header, or --header-line %d if it is a title", first, second)
	}
	switch {
	case len(l.titles) > 0 && !l.hasEvidentTitle():
		return headerOrTitle(l.titles[0].line, l.line())
	case l.otherLine > 0 && !header.quoted: // R quotes its header, and a spreadsheet does not quote a title.
		return headerOrTitle(l.line(), l.otherLine)
	case !header.quoted && len(body) > 1 && namesMore(body[0].cells, header.cells):
		return headerOrTitle(l.line(), body[0].line)
	case len(header.cells) == 1 && o.Format == "" && isAmongWords(header, body):
		return fmt.Errorf("line %d: %.64q could be the column's name or the first job; want --format csv if it is the name, or --format lines if it is a job", l.line(), header.cells[0])
	case len(header.cells) > 1 && l.nameAsValue() != "":
		return fmt.Errorf("line %d: %.64q is also a value in its column, so this could be a row of data; want a header: add one, or give its line with --header-line", l.line(), l.nameAsValue())
	}
	return nil
}

// hasEvidentTitle reports whether the first title cannot be a header that leaves columns without a name.
func (l layout) hasEvidentTitle() bool {
	afterGap := func(r row) bool { return r.afterGap }
	doubleSpaced := len(l.rows) > 1 && l.rows[1].afterGap
	setApart := !doubleSpaced && (l.rows[0].afterGap || slices.ContainsFunc(l.titles[1:], afterGap))
	title := strings.Join(l.titles[0].cells, "")
	return setApart || namesData(l.rows) || noName.MatchString(title) || len(l.titles[0].cells) == 1 && heading.MatchString(title)
}

// namesMore reports whether a row could be a header, and would name a column after the first that this header does not.
func namesMore(cells, header []string) bool {
	return len(cells) == len(header) && filled(cells) == len(cells) && dataIn(cells) == "" && slices.ContainsFunc(header[1:], blank)
}

// isAmongWords reports whether the only column's name is one word, as at least a tenth of its values are.
// A name in Latin letters above another script stands out, and a whole Chinese sentence is one word.
func isAmongWords(header row, body []row) bool {
	words, latinName := 0, latin.MatchString(header.cells[0])
	for _, r := range body {
		if cell := r.cells[0]; word.MatchString(cell) && !missing.MatchString(cell) && latin.MatchString(cell) == latinName {
			words++
		}
	}
	return !header.quoted && word.MatchString(header.cells[0]) && words > 0 && 10*words >= len(body)
}

// nameAsValue returns a column's name that is also a value in that column, or "". A whole repeated header has its own error.
func (l layout) nameAsValue() string {
	header := l.rows[0].cells
	if namesData(l.rows) {
		return ""
	}
	for _, r := range l.rows[1:] {
		for i, name := range header[:min(len(header), len(r.cells))] {
			if !blank(name) && r.cells[i] == name && !slices.Equal(r.cells, header) {
				return name
			}
		}
	}
	return ""
}
