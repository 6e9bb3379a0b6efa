package jobfile

import (
	"fmt"

	"github.com/workpull/operator/internal/rawjson"
)

const (
	// payloadColumn has the lines of a text file, and the JSON values that are not objects.
	payloadColumn = "payload"
	// The fields of JSON make at most so many columns, whose names have so many bytes together. A spreadsheet has 16,384 columns.
	maxColumns, maxColumnBytes = 16_000, 1 << 20
)

// Row is a row of a file that is seen as a table.
type Row struct {
	// Cells have the file's text, and are valid until the next row is read. A blank line has none.
	// They can be fewer than the columns. Those beyond the columns are blank.
	Cells []string
	// HasJob is false for an empty row that is skipped.
	HasJob bool
}

// Shape is what a file has beside its rows.
type Shape struct {
	// Columns are the cells of the header, or the fields of all JSON objects in the order in which they first appear.
	Columns []string
	// Delimiter is 0 unless the file is CSV.
	Delimiter rune
	// Marked is set if the file has a byte-order mark or is not in UTF-8. Its program may not recognize UTF-8 without a mark.
	Marked bool
	// CRLF is set if the first line ends so.
	CRLF bool
}

// Shape is complete after the last job, if Options.CopyRow is set.
func (r *Reader) Shape() Shape {
	shape := r.shape
	shape.Marked, shape.CRLF = r.text.marked, r.text.clean.crlf
	return shape
}

func (o Options) copyRow(row Row) {
	if o.CopyRow != nil {
		o.CopyRow(row)
	}
}

// CellOf returns the text of a JSON string, nothing for null, and any other value as it is written.
func CellOf(value []byte) string {
	switch {
	case len(value) == 0, string(value) == "null":
		return ""
	case value[0] == '"':
		return rawjson.Unquote(value)
	}
	return string(value)
}

// columns gives each field of a file's JSON objects a column of a Shape.
type columns struct {
	shape *Shape
	index map[string]int
	bytes int // of the names
	cells []string
}

// split returns the cells of a value. They are valid until the next call.
func (c *columns) split(value []byte) ([]string, error) {
	clear(c.cells)
	if value[0] != '{' {
		err := c.set(payloadColumn, value)
		return c.cells, err
	}
	for f := range rawjson.Members(value) {
		if err := c.set(f.Name, f.Value); err != nil {
			return nil, err
		}
	}
	return c.cells, nil
}

func (c *columns) set(name string, value []byte) error {
	i, known := c.index[name]
	if !known {
		if i, c.bytes = len(c.cells), c.bytes+len(name); i == maxColumns || c.bytes > maxColumnBytes {
			return fmt.Errorf("the objects have more than %d different fields, or more than 1 MiB of names, which is too much for a table; "+
				"want --results with a name such as out.jsonl", maxColumns)
		}
		if c.index == nil {
			c.index = map[string]int{}
		}
		c.index[name], c.cells, c.shape.Columns = i, append(c.cells, ""), append(c.shape.Columns, name)
	}
	c.cells[i] = CellOf(value)
	return nil
}
