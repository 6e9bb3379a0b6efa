package jobfile

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// table makes a JSON object of each row of a CSV file.
type table struct {
	text    *text
	in      *csv.Reader
	o       Options
	header  int      // its line, or that of the first row without one; it is line 1 for in
	ended   int      // the last line of the last row that was read
	written []string // the header's cells, as they are written
	names   []string // as in the header, so "" for a column without one; without such columns at the end
	keys    []string // the fields as JSON, with a colon. There is one more than names if the header has more cells.
	width   int      // how many cells a row may have, with empty ones at the end
	id      int      // the id's column, or -1
	group   int      // the group's column, or -1
	quoted  bool     // the header is, as R writes it
	titles  string   // a warning about the text above the header, or ""
	source  string   // of the names, for errors
	out     members
	empty   int   // rows of empty cells that make no job
	skipped tally // those of them that --keep-empty-rows would submit
	unnamed tally // values in a column without a name, other than the first
	padded  tally // cells with spaces at an end
}

// tally counts what a warning is about.
type tally struct{ count, firstLine int }

func (t *tally) add(line int) { t.count, t.firstLine = t.count+1, cmp.Or(t.firstLine, line) }

func (r *Reader) openCSV(delimiter rune, o Options) error {
	l, err := findLayout(r.text, delimiter, o)
	if err != nil {
		return err
	}
	t, err := openTable(r.text, l, o)
	if err != nil {
		return err
	}
	r.next, r.warnings, r.fields = t.next, t.warnings, t.names
	r.shape = Shape{Columns: t.written, Delimiter: l.delimiter}
	r.format = "CSV with " + cmp.Or(delimiterNames[l.delimiter], fmt.Sprintf("%q", l.delimiter))
	shown := make([]string, len(t.names))
	for i, name := range t.names {
		shown[i] = fieldOf(name, i)
	}
	r.detail = strings.TrimPrefix(t.source, "the ") + ": " + list(shown)
	return nil
}

// openTable reads up to the end of the header.
func openTable(in *text, l layout, o Options) (*table, error) {
	in.skipTo(l.line())
	t := &table{text: in, in: newCSVReader(newCellScanner(in, l.delimiter), l.delimiter), o: o, header: l.line(), quoted: l.rows[0].quoted, titles: l.skippedTitles()}
	t.in.ReuseRecord = true
	if err := t.readHeader(l.rowNames); err != nil {
		return nil, err
	}
	// Some programs end every row with a delimiter. If only some rows have one, their cells may have shifted.
	if len(l.rows) > 1 {
		t.width = max(t.width, len(slices.MinFunc(l.rows[1:], func(a, b row) int { return len(a.cells) - len(b.cells) }).cells))
	}
	return t, nil
}

// fieldOf returns the field of a column. The index of pandas and R has no name, and keeps that.
func fieldOf(name string, column int) string {
	if name == "" && column > 0 {
		return fmt.Sprint("column", column+1)
	}
	return name
}

func (t *table) readHeader(rowNames bool) error {
	row, err := t.headerCells()
	if err != nil {
		return err
	}
	if rowNames {
		row = slices.Insert(row, 0, "")
	}
	t.written, t.width = slices.Clone(row), len(row)
	named := len(row)
	for named > 1 && blank(row[named-1]) {
		named--
	}
	seen := map[string]bool{}
	// Values in several columns after the last name rather mean that this row is a title.
	for i, name := range row[:min(named+1, len(row))] {
		name = strings.TrimSpace(name)
		field := fieldOf(name, i)
		switch {
		case seen[field] && i == named:
			continue
		case seen[field]:
			return fmt.Errorf("line %d: two columns are named %.64q; want different names, or --header-line if this is not the header", t.header, field)
		case i < named:
			t.names = append(t.names, name)
		}
		seen[field] = true
		t.out.Reset()
		t.out.quote(&field)
		t.keys = append(t.keys, t.out.String()+":")
	}
	if t.id, err = t.column("--id", t.o.ID); err == nil {
		t.group, err = t.column("--group-by", t.o.GroupBy)
	}
	return err
}

// headerCells reads the header, unless Options.Columns stands for it.
func (t *table) headerCells() ([]string, error) {
	if len(t.o.Columns) > 0 {
		t.source, t.ended = "--columns", t.header-1
		return t.o.Columns, nil
	}
	t.source = fmt.Sprint("the header in line ", t.header)
	row, _, err := t.read()
	if err != nil {
		return nil, cmp.Or(t.text.err, fmt.Errorf("line %d: the header has a stray quote; want quotes only around whole names", t.header))
	}
	return row, nil
}

// column returns the column that a flag names, or -1 if it names none.
func (t *table) column(flag, name string) (int, error) {
	if name == "" {
		return -1, nil
	}
	if i := slices.Index(t.names, name); i >= 0 {
		return i, nil
	}
	return -1, fmt.Errorf("%s is %.64q; want a column of %s: %s", flag, name, t.source, list(t.names))
}

func (t *table) next() (Job, error) {
	row, line, err := t.readRow()
	if err != nil {
		return Job{}, err
	}
	n := len(t.names)
	switch {
	case len(t.keys) == 1 && filled(row[1:]) > 0 && t.in.Comma != '\t': // A spreadsheet with another delimiter does not quote this one.
		return Job{}, &LineError{line, fmt.Sprintf("the row has %s; want 1 as in %s: add --delimiter tab if %q is part of the cell%s",
			cells(len(row)), t.source, t.in.Comma, t.otherHeader())}
	case len(row) < n:
		return Job{}, &LineError{line, fmt.Sprintf("the row has %s; want %d as in %s: add a %q for each missing cell%s",
			cells(len(row)), n, t.source, t.in.Comma, t.otherHeader())}
	case len(row) > t.width || filled(row[min(len(t.keys), len(row)):]) > 0:
		return Job{}, &LineError{line, fmt.Sprintf("the row has %s; want %d as in %s: quote cells that contain %q%s",
			cells(len(row)), n, t.source, t.in.Comma, t.otherHeader())}
	case n > 1 && slices.Equal(row[:n], t.names):
		return Job{}, &LineError{line, "the row repeats the header; want one header: remove this row"}
	}
	job := Job{Line: line, EmptyAbove: t.empty}
	if t.id >= 0 {
		job.ID = strings.Clone(strings.Trim(row[t.id], " \t\r\n")) // Without the copy, a caller that keeps ids keeps whole rows.
		if err := checkName(line, "id", job.ID); err != nil {
			return Job{}, err
		}
	}
	if t.group >= 0 {
		if job.Group, err = parseGroup(line, row[t.group]); err != nil {
			return Job{}, err
		}
	}
	t.out.begin(`"json":{`)
	start := t.out.Len()
	for i, key := range t.keys[:min(len(t.keys), len(row))] {
		// A column without a name can be the margin of a spreadsheet.
		if i == n && blank(row[i]) || i < n && t.names[i] == "" && row[i] == "" {
			continue
		}
		if i > 0 && (i == n || t.names[i] == "") {
			t.unnamed.add(line)
		}
		if trimmed := strings.Trim(row[i], " \t\u00a0"); t.o.Trim {
			row[i] = trimmed
		} else if len(trimmed) < len(row[i]) {
			t.padded.add(line)
		}
		if t.out.Len() > start {
			t.out.WriteByte(',')
		}
		t.out.WriteString(key)
		t.out.quote(&row[i])
	}
	t.out.WriteByte('}')
	job.Members, job.TooLarge = t.out.Bytes(), t.out.tooLarge()
	return job, nil
}

// otherHeader ends the advice for a row that does not fit the names.
func (t *table) otherHeader() string {
	if len(t.o.Columns) > 0 {
		return ", or correct --columns"
	}
	return ", or set --header-line"
}

// read returns the next row and its line. It passes over blank lines.
func (t *table) read() ([]string, int, error) {
	row, err := t.in.Read()
	if err != nil {
		return nil, 0, err
	}
	restoreQuotes(row)
	first, _ := t.in.FieldPos(0)
	last, _ := t.in.FieldPos(len(row) - 1)
	t.ended = t.header - 1 + last + strings.Count(row[len(row)-1], "\n")
	return row, t.header - 1 + first, nil
}

// readRow returns the next row that is not empty, and its line.
func (t *table) readRow() ([]string, int, error) {
	for {
		t.text.beginJob()
		above := t.ended
		row, line, err := t.read()
		if bad, ok := errors.AsType[*csv.ParseError](err); ok {
			line := t.header - 1 + bad.StartLine
			want := `want quotes around the whole cell, and "" for a quote in it`
			if t.quoted {
				want += `: in R, write.table needs qmethod = "double"`
			}
			if errors.Is(err, csv.ErrBareQuote) {
				return nil, 0, &LineError{line, "a cell has a stray quote; " + want}
			}
			// This is final, because the start of the next row is unknown.
			return nil, 0, fmt.Errorf("line %d: a quoted cell is not closed, or has text after its closing quote; %s", line, want)
		}
		if err != nil {
			return nil, 0, err
		}
		for range line - above - 1 {
			t.o.copyRow(Row{})
		}
		whole := len(row) >= len(t.names)
		switch {
		case filled(row) > 0, t.width == 1 && t.id < 0 && t.group < 0 && isEmptyCell(row), whole && t.o.KeepEmptyRows:
			t.o.copyRow(Row{Cells: row, HasJob: true})
			return row, line, nil
		case len(row) == 1 && !isEmptyCell(row): // A line of spaces is a blank line.
			t.o.copyRow(Row{})
		default:
			t.empty++
			t.o.copyRow(Row{Cells: row})
		}
		if whole {
			t.skipped.add(line)
		}
	}
}

func (t *table) warnings() (all []string) {
	if t.titles != "" {
		all = append(all, t.titles)
	}
	if t.unnamed.count > 0 && t.o.HeaderLine == 0 {
		all = append(all, fmt.Sprintf("line %d: a column without a name has a value, which gets a field such as column2. "+
			"Add --header-line %d if that line is the header, or give another line if it is a title.", t.unnamed.firstLine, t.header))
	}
	if s := t.skipped; s.count > 0 {
		all = append(all, fmt.Sprintf("line %d: a row of empty cells makes no job (%d in all). --keep-empty-rows submits such rows.", s.firstLine, s.count))
	}
	if p := t.padded; p.count > 0 {
		all = append(all, fmt.Sprintf("line %d: a cell begins or ends with a space, which stays in the payload (%d in all). --trim removes such spaces.", p.firstLine, p.count))
	}
	return all
}

func cells(n int) string {
	if n == 1 {
		return "1 cell"
	}
	return fmt.Sprintf("%d cells", n)
}
