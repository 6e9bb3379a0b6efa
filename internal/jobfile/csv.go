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
	text   *text
	in     *csv.Reader
	header int      // its line, which is line 1 for in
	names  []string // without empty columns at the end
	keys   []string // the names as JSON, with a colon
	width  int      // how many cells a row may have, with empty ones at the end
	id     int      // the id's column, or -1
	group  int      // the group's column, or -1
	out    members
}

func (r *Reader) openCSV(delimiter rune, o Options) error {
	l, err := findLayout(r.text, delimiter, o)
	if err != nil {
		return err
	}
	r.text.skipTo(l.line)
	t := &table{text: r.text, in: newCSVReader(r.text, l.delimiter), header: l.line}
	t.in.ReuseRecord = true
	if err := t.readHeader(o); err != nil {
		return err
	}
	// Some programs end every row with a delimiter. If only some rows have one, their cells may have shifted.
	if len(l.rows) > 1 {
		t.width = max(t.width, len(slices.MinFunc(l.rows[1:], func(a, b []string) int { return len(a) - len(b) })))
	}
	r.next = t.next
	r.format = "CSV with " + cmp.Or(delimiterNames[l.delimiter], fmt.Sprintf("%q", l.delimiter))
	r.detail = fmt.Sprintf("header in line %d: %s", l.line, list(t.names))
	return nil
}

func (t *table) readHeader(o Options) error {
	row, err := t.in.Read()
	if err != nil {
		return cmp.Or(t.text.err, fmt.Errorf("line %d: the header has a stray quote; want quotes only around whole names", t.header))
	}
	t.width = len(row)
	seen := map[string]bool{}
	for filled(row) > 0 && filled(row[len(row)-1:]) == 0 {
		row = row[:len(row)-1]
	}
	for i, name := range row {
		name = strings.TrimSpace(name)
		switch {
		case name == "" && i > 0: // pandas and R do not name their index.
			return fmt.Errorf("line %d: column %d has no name; want a name for each column, or --header-line if this is not the header", t.header, i+1)
		case seen[name]:
			return fmt.Errorf("line %d: two columns are named %.64q; want different names, or --header-line if this is not the header", t.header, name)
		}
		seen[name] = true
		t.out.Reset()
		t.out.quote(&name)
		t.names, t.keys = append(t.names, name), append(t.keys, t.out.String()+":")
	}
	if t.id, err = t.column("--id", o.ID); err == nil {
		t.group, err = t.column("--group-by", o.GroupBy)
	}
	return err
}

// column returns the column that a flag names, or -1 if it names none.
func (t *table) column(flag, name string) (int, error) {
	if name == "" {
		return -1, nil
	}
	if i := slices.Index(t.names, name); i >= 0 {
		return i, nil
	}
	return -1, fmt.Errorf("%s is %.64q; want a column of the header in line %d: %s", flag, name, t.header, list(t.names))
}

func (t *table) next() (Job, error) {
	row, line, err := t.readRow()
	if err != nil {
		return Job{}, err
	}
	n := len(t.names)
	switch {
	case len(row) < n || len(row) > t.width || filled(row[n:]) > 0:
		return Job{}, &LineError{line, fmt.Sprintf("the row has %s; want %d as in the header in line %d: quote cells that contain %q, or set --header-line",
			cells(len(row)), n, t.header, t.in.Comma)}
	case n > 1 && slices.Equal(row[:n], t.names):
		return Job{}, &LineError{line, "the row repeats the header; want one header: remove this row"}
	}
	job := Job{Line: line}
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
	first := 0
	if t.names[0] == "" && row[0] == "" { // The table begins in a spreadsheet's second column.
		first = 1
	}
	for i := first; i < n; i++ {
		if i > first {
			t.out.WriteByte(',')
		}
		t.out.WriteString(t.keys[i])
		t.out.quote(&row[i])
	}
	t.out.WriteByte('}')
	job.Members = t.out.Bytes()
	return job, nil
}

// readRow returns the next row that is not empty, and its line.
func (t *table) readRow() ([]string, int, error) {
	for {
		t.text.beginJob()
		row, err := t.in.Read()
		if bad, ok := errors.AsType[*csv.ParseError](err); ok {
			line := t.header - 1 + bad.StartLine
			const want = `want quotes around the whole cell, and "" for a quote in it`
			if errors.Is(err, csv.ErrBareQuote) {
				return nil, 0, &LineError{line, "a cell has a stray quote; " + want}
			}
			// This is final, because the start of the next row is unknown.
			return nil, 0, fmt.Errorf("line %d: a quoted cell is not closed, or has text after its closing quote; %s", line, want)
		}
		if err != nil {
			return nil, 0, err
		}
		if filled(row) > 0 {
			line, _ := t.in.FieldPos(0)
			return row, t.header - 1 + line, nil
		}
	}
}

func cells(n int) string {
	if n == 1 {
		return "1 cell"
	}
	return fmt.Sprintf("%d cells", n)
}
