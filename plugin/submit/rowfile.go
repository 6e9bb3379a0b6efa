package submit

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"

	"github.com/workpull/operator/plugin/jobfile"
)

// rowFile has the input's rows in a temporary file. A payload lacks the empty rows, and the spaces that --trim removes.
// A row is stored as twice the number of its cells, plus 1 if it has a job, and then each cell after its length.
// Package gob would copy a large cell twice more.
type rowFile struct {
	file       *os.File
	out        *bufio.Writer // it keeps its first error
	rows, jobs int
}

func newRowFile() (*rowFile, error) {
	file, err := temporaryFile()
	if err != nil {
		return nil, fmt.Errorf("create a temporary file: %w", err)
	}
	return &rowFile{file: file, out: bufio.NewWriterSize(file, 256<<10)}, nil
}

func (f *rowFile) add(row jobfile.Row) {
	head := 2 * len(row.Cells)
	if f.rows++; row.HasJob {
		head, f.jobs = head+1, f.jobs+1
	}
	f.writeNumber(head)
	for _, cell := range row.Cells {
		f.writeNumber(len(cell))
		_, _ = f.out.WriteString(cell)
	}
}

func (f *rowFile) writeNumber(n int) {
	_, _ = f.out.Write(binary.AppendUvarint(f.out.AvailableBuffer(), uint64(n)))
}

func (f *rowFile) flush() error {
	if err := f.out.Flush(); err != nil {
		return fmt.Errorf(full, err)
	}
	return nil
}

// all returns the rows in order, up to the first error.
func (f *rowFile) all() iter.Seq2[jobfile.Row, error] {
	return func(yield func(jobfile.Row, error) bool) {
		in := bufio.NewReaderSize(io.NewSectionReader(f.file, 0, 1<<62), 256<<10)
		var row jobfile.Row
		var cell []byte
		for range f.rows {
			head, err := binary.ReadUvarint(in)
			for row.Cells, row.HasJob = row.Cells[:0], head%2 == 1; err == nil && len(row.Cells) < int(head/2); {
				var length uint64
				if length, err = binary.ReadUvarint(in); err == nil {
					cell = slices.Grow(cell[:0], int(length))[:length]
					_, err = io.ReadFull(in, cell)
					row.Cells = append(row.Cells, string(cell))
				}
			}
			if err != nil {
				yield(row, fmt.Errorf("read the temporary copy of the rows: %w", err))
				return
			}
			if !yield(row, nil) {
				return
			}
		}
	}
}
