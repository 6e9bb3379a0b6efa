package submit

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/jobfile"
)

// ErrInTheWay ends the error for a file that a table must not replace.
var ErrInTheWay = errors.New("rename or delete it, then run the same command; or choose another name after --results")

// IsTable reports whether a path for results names a Table.
func IsTable(path string) bool { return hasExtension(path, ".csv") || hasExtension(path, ".tsv") }

func hasExtension(path, extension string) bool {
	return strings.EqualFold(filepath.Ext(path), extension)
}

// JournalOf returns the path of the Results from which a table is written.
func JournalOf(table string) string { return table + ".jsonl" }

// Table is a CSV or TSV file with the input's rows, each with its end. It is only a view of the Results in its journal,
// which the next run reads to continue. So it is written when all rows have ended, and never read.
type Table struct {
	path  string
	rows  *rowFile
	shape jobfile.Shape
}

// NewTable refuses a path whose file it would have to destroy. It changes no file.
func NewTable(path string) (_ *Table, err error) {
	t := &Table{path: path}
	if err := t.checkOwn(); err != nil {
		return nil, err
	}
	if t.rows, err = newRowFile(); err != nil {
		return nil, err
	}
	return t, nil
}

// Add keeps a row of the input. Complete returns its error.
func (t *Table) Add(row jobfile.Row) { t.rows.add(row) }

// Complete is called after the last Add.
func (t *Table) Complete(shape jobfile.Shape) error {
	t.shape = shape
	return t.rows.flush()
}

// Close frees the copy of the rows.
func (t *Table) Close() error { return t.rows.file.Close() }

// sums is the path of a file with a line for each version of the table that the plug-in has written. The line has
// the hash of the table, the number of its results, and their hash.
func (t *Table) sums() string { return hiddenBeside(t.path, "sha256") }

// checkOwn returns nil if the file is missing, is empty, or is as the plug-in has written it and has no result
// that the journal lacks.
func (t *Table) checkOwn() error {
	switch info, err := os.Stat(t.path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is no regular file; want one, because the command replaces it", t.path)
	case info.Mode().Perm()&0o200 == 0:
		return fmt.Errorf("%s is read-only: %w", t.path, ErrInTheWay)
	case info.Size() == 0:
		return nil
	}
	sums, err := os.ReadFile(t.sums())
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s exists, and is not known as a table of this command: %w", t.path, ErrInTheWay)
	}
	if err != nil {
		return err
	}
	file, err := os.Open(t.path)
	if err != nil {
		return err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return err
	}
	// The last line counts, because an equal table may have been written from an earlier journal.
	at := bytes.LastIndex(sums, fmt.Appendf(nil, "%x ", sum.Sum(nil)))
	if at < 0 {
		return fmt.Errorf("%s has changed since this command wrote it: %w", t.path, ErrInTheWay)
	}
	var results int
	var table, had string
	_, _ = fmt.Sscan(string(sums[at:]), &table, &results, &had) // a torn line fits no journal
	_, has, err := t.hashResults(results)
	if err == nil && has != had {
		return fmt.Errorf("%s has results that are missing from %s, the journal from which it would be written again: %w",
			t.path, JournalOf(t.path), ErrInTheWay)
	}
	return err
}

// hashResults counts and hashes the journal's first lines with a result. No run changes such a line or their order,
// so the results of each earlier table come first.
func (t *Table) hashResults(most int) (results int, hash string, _ error) {
	sum := sha256.New()
	journal, err := os.Open(JournalOf(t.path))
	if errors.Is(err, fs.ErrNotExist) {
		return 0, hex.EncodeToString(sum.Sum(nil)), nil
	}
	if err != nil {
		return 0, "", err
	}
	defer journal.Close()
	lines := scanLines(journal)
	for results < most && lines.Scan() {
		if end := (End{}); json.Unmarshal(lines.Bytes(), &end) == nil && end.hasResult() {
			sum.Write(bytes.TrimSpace(lines.Bytes()))
			results++
		}
	}
	return results, hex.EncodeToString(sum.Sum(nil)), lines.Err()
}

// markOwn notes a version before it is published, so that a run that is killed in between leaves a known file.
func (t *Table) markOwn(sum []byte) error {
	results, hash, err := t.hashResults(math.MaxInt)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(t.sums(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(file, "%x %d %s\n", sum, results, hash)
	return errors.Join(err, file.Sync(), file.Close())
}

// Write replaces the table. The journal must have a line for each job, and be closed. The notes are for people.
func (t *Table) Write(ctx context.Context) (notes []string, _ error) {
	journal, err := openLocked(JournalOf(t.path))
	if err != nil {
		return nil, err
	}
	defer journal.Close()
	ends, err := indexEnds(ctx, journal, t.rows.jobs)
	if err != nil {
		return nil, err
	}
	added, notes := addedColumns(t.shape.Columns)
	sum, out := sha256.New(), newSheet(t.shape, hasExtension(t.path, ".tsv"))
	next, err := writeDraft(t.path, func(to io.Writer) error {
		out.to = bufio.NewWriter(io.MultiWriter(to, sum))
		return t.writeRows(ctx, out, added, ends)
	})
	if err != nil {
		return nil, err
	}
	if err = t.checkOwn(); err == nil { // a run can take hours
		err = t.markOwn(sum.Sum(nil))
	}
	if err != nil {
		next.discard()
		return nil, err
	}
	if out.formulas > 0 {
		notes = append(notes, fmt.Sprintf("%s has an apostrophe before %s that a spreadsheet would take for a formula, in %s.",
			t.path, display.Counted(out.formulas, "cell"), out.formulaColumns(added)))
	}
	if out.long > 0 {
		notes = append(notes, fmt.Sprintf("Warning: %s has %s of more than %d characters, which Excel cannot read.", t.path, display.Counted(out.long, "cell"), excelCell))
	}
	return notes, next.publish()
}

func (t *Table) writeRows(ctx context.Context, out *sheet, added []string, ends *ends) error {
	out.writeHeader(added)
	jobs := 0
	for row, err := range t.rows.all() {
		if err := cmp.Or(err, context.Cause(ctx)); err != nil {
			return err
		}
		cells := make([]string, len(added))
		if row.HasJob {
			if cells, err = ends.cells(jobs); err != nil {
				return err
			}
			jobs++
		} else if len(row.Cells) == 0 {
			out.endLine()
			continue
		}
		out.writeRow(row.Cells, cells)
	}
	return out.to.Flush()
}

// addedColumns returns the names of the columns that follow the input's. They differ from those, whatever their case.
func addedColumns(input []string) (names, notes []string) {
	for _, usual := range []string{"state", "result", "reason"} {
		name := usual
		for slices.ContainsFunc(input, func(own string) bool { return strings.EqualFold(strings.TrimSpace(own), name) }) {
			name = "job_" + name
		}
		if names = append(names, name); name != usual {
			notes = append(notes, fmt.Sprintf("The input has a column %q, so the job's %s is in the column %q.", usual, usual, name))
		}
	}
	return names, notes
}
