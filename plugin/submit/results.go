package submit

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// Refused is the state of a row that has made no job.
const Refused job.State = "refused"

// withheld begins the reason of a row that was not sent, because a row with the tag that it waits for was refused.
// The next run tries it again, because that row may have been corrected.
const withheld = "the job waits for the tag"

// maxLine is more than the line of the largest result, in which each byte may need an escape.
const maxLine = 7 * job.MaxResultBytes

var (
	// lineStart is how each line begins.
	lineStart = regexp.MustCompile(`^\{"row":\d+,"id":"`)
	// controls are left alone by JSON, but end a line for some readers, or control a terminal.
	controls = regexp.MustCompile(`[\x7f-\x{9f}\x{2028}-\x{202e}\x{2066}-\x{2069}]`)
)

// End is how a row has ended. The state job.Delayed says that the run has stopped waiting for it.
type End struct {
	// Row is the job's number in the file, from 1.
	Row int    `json:"row"`
	ID  string `json:"id"`
	// InputRow also counts the rows of empty cells, which make no job. It is 0 if it is the same as Row.
	InputRow int `json:"inputRow,omitempty"`
	// Job is the id under which the row has run, if that is not ID.
	Job   string    `json:"job,omitempty"`
	State job.State `json:"state"`
	// Reason says why the row has no result. It is empty for a confirmed job that returned none.
	Reason string `json:"reason,omitempty"`
}

// hasResult reports whether the row is done, and the line has whatever its handler returned.
func (e End) hasResult() bool { return e.State == job.Confirmed && e.Reason == "" }

// origin is what a line says about the row and the flags that it is for.
type origin struct {
	// Input tells the rows of two files with the same ids apart.
	Input   string `json:"input"`
	Group   string `json:"group,omitempty"`
	GroupBy string `json:"groupBy,omitempty"`
}

// Results is a file with a line of JSON for each row that has ended. The next run submits the rows that it lacks,
// the delayed rows, and the changed rows that had no result.
type Results struct {
	// Changed is the number of the last kind.
	Changed int
	// Superseded has the jobs of the changed rows that were delayed. They may still run.
	Superseded []string

	file    *os.File
	spool   *Spool
	has     []bool       // for each job of the spool, when the file was opened
	changed []bool       // the line is for an earlier version of the row
	dead    []deadRow    // among the unchanged rows, in the order of the spool
	delayed map[int]bool // the unchanged rows whose job had not ended or was withheld, by index; true for a renamed row
	refused map[int]bool // the indexes of the unchanged rows that have made no job
	later   replacements
	line    bytes.Buffer
	err     error // of a write, after which the last line may be torn
}

// OpenResults creates the file, or continues it if each of its results is for a job of the spool. It passes the lines
// of unchanged rows that have ended to earlier. It changes no other file.
func OpenResults(path string, s *Spool, earlier func(End)) (*Results, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is no regular file; want one, because the next run reads it to continue", path)
	}
	file, err := openLocked(path)
	if err != nil {
		return nil, err
	}
	r := &Results{file: file, spool: s, has: make([]bool, s.Jobs), changed: make([]bool, s.Jobs), delayed: map[int]bool{}, refused: map[int]bool{}}
	if err := r.load(earlier); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), file.Close())
	}
	slices.SortFunc(r.dead, func(a, b deadRow) int { return cmp.Compare(a.index, b.index) })
	return r, nil
}

// openLocked opens or creates a file of results, which no other command can open until it is closed.
func openLocked(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	if !lockedByOther(file) {
		open, _ := file.Stat()
		if named, _ := os.Stat(path); os.SameFile(open, named) { // or else another command has just replaced it
			return file, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("%s: another command is writing to it; want one at a time", path), file.Close())
}

// wantSameRun ends the error for a file that cannot be continued.
const wantSameRun = "want the input and flags of the run that wrote it, or another name after --results"

// load checks the lines, and then removes a last one that was cut off.
func (r *Results) load(earlier func(End)) error {
	s := r.spool
	if info, err := r.file.Stat(); err != nil || info.Size() == 0 {
		return err
	}
	wanted := make([]rowHashes, 0, s.Jobs)
	for j, err := range s.all() {
		if err != nil {
			return err
		}
		wanted = append(wanted, rowHashes{s.hash(j.ID), s.hash(j.input())})
	}
	lines := scanLines(r.file)
	size, ended := int64(0), true
	gone, edited := map[uint64]formerRow{}, make([]bool, s.Jobs) // only a row with another payload can have moved
	for n := 1; lines.Scan(); n++ {
		var line struct {
			End
			origin
		}
		text := lines.Bytes()
		if isTorn(text) {
			break
		}
		size, ended = size+int64(len(text)), bytes.HasSuffix(text, []byte("\n"))
		if len(bytes.TrimSpace(text)) == 0 {
			continue
		}
		if json.Unmarshal(text, &line) != nil || line.Row < 1 || line.State == "" || line.Input == "" {
			return fmt.Errorf("line %d is not a result of this command; want another name after --results", n)
		}
		if line.Row > s.Jobs {
			return fmt.Errorf("line %d is for row %d, but the input has only %s; %s", n, line.Row, display.Counted(s.Jobs, "row"), wantSameRun)
		}
		was := rowHashes{s.hash(line.ID), s.hash(line.Input)}
		otherRow := was != wanted[line.Row-1]
		otherGroup := line.Group != s.group || line.GroupBy != s.groupBy
		switch {
		case (otherRow || otherGroup) && !line.hasResult() && !r.has[line.Row-1]:
			r.has[line.Row-1], r.changed[line.Row-1] = true, true
			if r.Changed++; line.State == job.Delayed {
				r.Superseded = append(r.Superseded, cmp.Or(line.Job, line.ID))
			}
			if was.input != wanted[line.Row-1].input {
				gone[was.input] = formerRow{index: int32(line.Row - 1), done: line.State == job.Confirmed}
				edited[line.Row-1] = true
			}
		case otherRow || r.changed[line.Row-1]:
			return fmt.Errorf("line %d has a result for row %d, but that row has been changed or moved, "+
				"or --id, --id-prefix, --stable-ids or --header is different now; %s", n, line.Row, wantSameRun)
		case otherGroup:
			return fmt.Errorf("line %d is a result for %s; %s", n, line.grouping(), wantSameRun)
		case !r.has[line.Row-1]:
			r.keep(line.End, earlier)
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%w; %s", err, wantSameRun)
	}
	for i, row := range wanted {
		// A moved row may get a new id, and run twice. One without a line may be a mere duplicate of a failed row.
		if was, ok := gone[row.input]; ok && (edited[i] || was.done && !r.has[i]) {
			return fmt.Errorf("row %d of the input was row %d before; want the rows in their old order, or another name after --results", i+1, was.index+1)
		}
	}
	if err := r.file.Truncate(size); err != nil {
		return err
	}
	_, err := r.file.Seek(size, io.SeekStart)
	if err == nil && !ended {
		_, err = r.file.WriteString("\n")
	}
	return err
}

// keep takes the line of an unchanged row.
func (r *Results) keep(e End, earlier func(End)) {
	if r.has[e.Row-1] = true; e.State == job.Delayed || e.State == Refused && strings.HasPrefix(e.Reason, withheld) {
		r.delayed[e.Row-1] = e.Job != ""
		return
	}
	if e.State == Refused {
		r.refused[e.Row-1] = true
	}
	if earlier(e); e.State == job.Dead {
		r.dead = append(r.dead, deadRow{index: int32(e.Row - 1), renamed: e.Job != "", reason: r.spool.hash(e.Reason)})
	}
}

// Delayed counts the unchanged rows for which an earlier run has stopped waiting.
func (r *Results) Delayed() int { return len(r.delayed) }

func (o origin) grouping() string {
	switch {
	case o.Group != "":
		return fmt.Sprintf("the group %.64q", o.Group)
	case o.GroupBy != "":
		return fmt.Sprintf("a run with --group-by %.64q", o.GroupBy)
	}
	return "a run without --group or --group-by"
}

// formerRow is where a payload was before its row changed.
type formerRow struct {
	index int32
	done  bool
}

type rowHashes struct{ id, input uint64 }

// scanLines reads a file of results from its start.
func scanLines(file *os.File) *bufio.Scanner {
	lines := bufio.NewScanner(io.NewSectionReader(file, 0, 1<<62))
	lines.Buffer(make([]byte, 64<<10), maxLine)
	lines.Split(scanWholeLines)
	return lines
}

// rowOf returns the row of a line that load has checked or add has written, or 0 for a blank line.
func rowOf(text []byte) int {
	var line struct{ Row int }
	_ = json.Unmarshal(text, &line)
	return line.Row
}

// scanWholeLines is like bufio.ScanLines, but keeps the line ends.
func scanWholeLines(data []byte, atEOF bool) (int, []byte, error) {
	n := bytes.IndexByte(data, '\n') + 1
	if n == 0 && atEOF {
		n = len(data)
	}
	if n == 0 {
		return 0, nil, nil
	}
	return n, data[:n], nil
}

// isTorn reports whether a last line is the start of one that add writes.
func isTorn(text []byte) bool {
	if bytes.HasSuffix(text, []byte("\n")) || json.Valid(text) {
		return false
	}
	const least = `{"row":1,"id":"`
	start := string(text[:min(len(text), 64)])
	for i := range len(least) + 1 {
		if lineStart.MatchString(start + least[i:]) {
			return true
		}
	}
	return false
}

// add writes a line at once, so that a killed process loses none.
func (r *Results) add(end End, input string, result job.Result) error {
	line := struct {
		End
		Result      any    `json:"result,omitempty"`
		Base64      []byte `json:"base64,omitempty"`
		ContentType string `json:"contentType,omitempty"`
		origin
	}{End: end, origin: origin{Input: input, Group: r.spool.group, GroupBy: r.spool.groupBy}}
	if body := result.Body; len(body) > 0 {
		switch line.ContentType = result.ContentType; {
		case !display.IsText(body):
			line.Base64 = body
		case isJSON(result):
			line.Result = json.RawMessage(body)
		default:
			line.Result = string(body)
		}
	}
	r.line.Reset()
	encoder := json.NewEncoder(&r.line)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(line); err != nil {
		return err
	}
	text := r.line.Bytes()
	if bytes.IndexByte(text, 0x7f) >= 0 || bytes.IndexByte(text, 0xc2) >= 0 || bytes.IndexByte(text, 0xe2) >= 0 { // the first bytes of controls
		text = controls.ReplaceAllFunc(text, func(c []byte) []byte { return fmt.Appendf(nil, `\u%04x`, bytes.Runes(c)[0]) })
	}
	switch {
	case r.err != nil:
	case r.has[end.Row-1]:
		r.err = r.later.add(end.Row, text, len(r.has))
	default:
		_, r.err = r.file.Write(text)
	}
	return r.err
}

// isJSON reports whether a result is valid JSON, and either has that type, or has none and is an object or an array.
func isJSON(r job.Result) bool {
	const none = "application/octet-stream"
	kind, _, _ := mime.ParseMediaType(r.ContentType)
	meant := strings.HasSuffix(kind, "/json") || strings.HasSuffix(kind, "+json") ||
		cmp.Or(kind, none) == none && bytes.IndexAny(bytes.TrimSpace(r.Body), "{[") == 0
	// The line is one level more, and a decoder limits the levels.
	return meant && json.Valid(r.Body) && json.Valid(fmt.Appendf(nil, "[%s]", r.Body))
}

// Close puts the lines on the disk, with those that replace others.
func (r *Results) Close() error {
	if r.later.file != nil {
		defer r.later.file.Close()
		if r.err == nil {
			return r.later.mergeInto(r.file)
		}
	}
	return errors.Join(r.file.Sync(), r.file.Close())
}
