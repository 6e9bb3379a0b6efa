package submit

import (
	"bufio"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/workpull/operator/plugin/jobfile"
)

// excelCell is how many characters a cell of Excel holds.
const excelCell = 32767

// signedNumber matches a number as people write it in any country. It has nothing with which a formula could act.
var signedNumber = regexp.MustCompile(`^[-+][.,]?\d[\d.,]*([eE][-+]?\d+)?%?\s*$`)

// sheet writes rows for a spreadsheet, in the dialect of the input. The Writer of package csv would drop a
// carriage return from a cell, and cannot be told which cells to quote.
type sheet struct {
	to        *bufio.Writer // it keeps its first error
	shape     jobfile.Shape
	delimiter string
	// formulas counts the cells that have got an apostrophe, and long those of more than excelCell characters.
	formulas, long int
	inColumn       map[int]bool // the columns with formulas
}

func newSheet(shape jobfile.Shape, tabs bool) *sheet {
	s := &sheet{shape: shape, delimiter: ",", inColumn: map[int]bool{}}
	if tabs {
		s.delimiter = "\t"
	} else if shape.Delimiter == ';' { // as Excel expects it wherever numbers have a decimal comma
		s.delimiter = ";"
	}
	return s
}

func (s *sheet) writeHeader(added []string) {
	if s.shape.Marked {
		s.write("\ufeff")
	}
	s.writeRow(s.shape.Columns, added)
}

// writeRow writes a cell for each column of the input, and then the added ones.
func (s *sheet) writeRow(input, added []string) {
	for i := range s.shape.Columns {
		if i < len(input) {
			s.writeCell(i, input[i])
		}
		s.write(s.delimiter)
	}
	for i, cell := range added {
		if i > 0 {
			s.write(s.delimiter)
		}
		s.writeCell(len(s.shape.Columns)+i, cell)
	}
	s.endLine()
}

func (s *sheet) endLine() {
	if s.shape.CRLF {
		s.write("\r")
	}
	s.write("\n")
}

// writeCell also quotes a cell with another usual delimiter. A spreadsheet that splits at it would find a formula in a;=1+1.
func (s *sheet) writeCell(column int, cell string) {
	cell = strings.ReplaceAll(cell, "\x00", "\ufffd") // JSON can have it, and readers of CSV drop it or stop at it
	quote := ""
	if strings.ContainsAny(cell, "\",;\t\r\n") {
		quote = `"`
	}
	if s.write(quote); isFormula(cell) {
		s.formulas++
		s.inColumn[column] = true
		s.write("'")
	}
	for part := range strings.SplitAfterSeq(cell, `"`) {
		if s.write(part); strings.HasSuffix(part, `"`) {
			s.write(`"`)
		}
	}
	if s.write(quote); len(cell) > excelCell && utf8.RuneCountInString(cell) > excelCell {
		s.long++
	}
}

// formulaColumns names the first columns in which a cell has got an apostrophe.
func (s *sheet) formulaColumns(added []string) string {
	const most = 10
	var names []string
	for i, name := range slices.Concat(s.shape.Columns, added) {
		if s.inColumn[i] && len(names) < most {
			names = append(names, fmt.Sprintf("%.64q", name))
		}
	}
	switch more := len(s.inColumn) - len(names); {
	case more > 0:
		return fmt.Sprintf("the columns %s and %d more", strings.Join(names, ", "), more)
	case len(names) > 1:
		return "the columns " + strings.Join(names, ", ")
	}
	return "the column " + names[0]
}

func (s *sheet) write(text string) { _, _ = s.to.WriteString(text) }

// isFormula reports whether a spreadsheet may compute a cell. Some first remove white space, or read full-width signs as their own.
func isFormula(cell string) bool {
	text := strings.TrimLeftFunc(cell, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) || r == '\ufeff' })
	first, _ := utf8.DecodeRuneInString(text)
	return strings.HasPrefix(cell, "\t") || strings.HasPrefix(cell, "\r") ||
		strings.ContainsRune("=+-@＝＋－＠", first) && !signedNumber.MatchString(text)
}
