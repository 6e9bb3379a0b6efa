package submit

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// replacements are the new lines of redriven and changed rows. They wait in a temporary file until the run ends, because
// a file of results has one line for each row at all times. If the process is killed, the next run fetches them again.
type replacements struct {
	file *os.File // nil until there is a line
	has  []bool   // by row, from 1
}

// add takes the line of one of so many rows.
func (r *replacements) add(row int, line []byte, rows int) (err error) {
	if r.file == nil {
		if r.file, err = temporaryFile(); err != nil {
			return fmt.Errorf("create a temporary file: %w", err)
		}
		r.has = make([]bool, rows+1)
	}
	r.has[row] = true
	_, err = r.file.Write(line)
	return err
}

// mergeInto rewrites a file of results: first the lines that are not replaced, and then the new lines. It closes the file.
func (r *replacements) mergeInto(results *os.File) error {
	merged, err := writeDraft(results.Name(), func(to io.Writer) error {
		lines := scanLines(results)
		for lines.Scan() {
			if row := rowOf(lines.Bytes()); row > 0 && row < len(r.has) && r.has[row] {
				continue
			}
			if _, err := to.Write(lines.Bytes()); err != nil {
				return err
			}
		}
		_, err := io.Copy(to, io.NewSectionReader(r.file, 0, 1<<62))
		return errors.Join(lines.Err(), err)
	})
	if err != nil {
		return errors.Join(err, results.Sync(), results.Close())
	}
	if replacesOpenFiles { // so the lock lasts until the file is replaced
		return errors.Join(merged.publish(), results.Close())
	}
	return errors.Join(results.Close(), merged.publish())
}
