// Package jobfile reads the files that people submit as jobs: CSV, JSON, batch files and lines of text.
// It reads a stream in bounded memory. If a file can be read in two ways, an error names the flag that decides.
//
// This package is the operator's own, and is not meant for other programs.
package jobfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// MaxJobBytes bounds a row, value or line, both in the file and as JSON.
// It leaves room for the rest of a batch line in a request of 64 MiB.
const MaxJobBytes = 64<<20 - 4<<10

// MaxPayloadBytes is the highest spec.intake.maxJobBytes.
const MaxPayloadBytes = 15 << 20

// ErrNoJobs is the error for a file that is empty, or has only a header or an empty array.
var ErrNoJobs = errors.New("the file has no jobs; want at least one, or --allow-empty")

// Options are the flags that describe a file. The zero value detects everything.
type Options struct {
	// Name is that of the file. It only lets a table of one column pass without Format.
	Name string
	// Format is "csv", "json", "batch" or "lines". "" detects one of the first three.
	Format string
	// ID names the column, or the top-level field of each JSON object, that has the job's id.
	ID string
	// GroupBy names the column or the field that has the job's group.
	GroupBy string
	// Encoding is a name such as windows-1252. "" is UTF-8, or UTF-16 or UTF-32 if that is evident.
	// A byte-order mark wins.
	Encoding string
	// Delimiter is one character, "tab" or `\t`. "" detects comma, semicolon, tab or |.
	Delimiter string
	// HeaderLine is the line of the CSV header, from 1. 0 detects it.
	HeaderLine int
	// Columns are the names for a CSV file without a header.
	Columns []string
	// Trim removes the spaces at the ends of CSV cells.
	Trim bool
	// KeepEmptyRows makes a job of a CSV row whose cells are all empty.
	KeepEmptyRows bool
	// CopyRow, if it is set, gets each row below the header when Next reads it.
	CopyRow func(Row)

	namesCSV bool // the user has set Format to "csv", and no other flag has implied it
}

// Job is one job of a file.
type Job struct {
	// Line is the physical line where the job begins, from 1.
	Line int
	// ID is "" if the job has none.
	ID string
	// Group is the value for Options.GroupBy. It is not among the Members.
	Group string
	// Members are the members of the job's batch line other than "id", on one line and without braces.
	// They are valid until the next call of Next.
	Members []byte
	// Ties repeats those options of a batch line.
	Ties Ties
	// HasDeadline is set for a batch line with that field.
	HasDeadline bool
	// EmptyAbove counts the rows of empty cells above the job that have made no job. A blank line is no such row.
	EmptyAbove int
	// TooLarge is set if the payload has more than MaxPayloadBytes, so that no producer accepts it.
	TooLarge bool
}

// Ties are the options that make a job depend on other jobs.
type Ties struct{ UniqueKey, Tag, After string }

// LineError is a problem of one job. The jobs after it can still be read.
type LineError struct {
	Line    int
	Problem string
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Problem) }

// Reader reads the jobs of one file.
type Reader struct {
	text     *text
	next     func() (Job, error)
	format   string          // for Describe
	detail   string          // for Describe
	fields   []string        // the columns, or the fields of the first payload
	warnings func() []string // may be nil
	shape    Shape           // without what the text knows
	begun    bool            // Next has returned a job or a LineError
	err      error           // final
}

// NewReader validates the options and reads the start of the file to detect its format.
// Its errors are final.
func NewReader(r io.Reader, o Options) (*Reader, error) {
	delimiter, err := parseDelimiter(o.Delimiter)
	if err != nil {
		return nil, err
	}
	o.namesCSV = o.Format == "csv"
	if o.Format, err = o.format(); err != nil {
		return nil, err
	}
	t, err := openText(r, o.Encoding)
	if err != nil {
		return nil, err
	}
	head, err := t.head()
	if err != nil {
		return nil, err
	}
	start := bytes.TrimSpace(head)
	reader := &Reader{text: t}
	switch {
	case len(start) == 0 && len(head) < headBytes:
		err = ErrNoJobs
	case o.Format == "lines":
		reader.openLines(o)
	case o.Format == "json", o.Format == "batch", o.Format == "" && bytes.IndexAny(start, "{[") == 0:
		err = reader.openJSON(start, o)
	case o.Format == "" && bytes.HasPrefix(start, []byte("<")):
		err = errors.New("the file looks like XML or HTML; want CSV or JSON (--format csv reads it as CSV)")
	default:
		err = reader.openCSV(delimiter, o)
	}
	if err != nil {
		return nil, err
	}
	if (o.Trim || o.KeepEmptyRows) && !strings.HasPrefix(reader.format, "CSV") {
		return nil, fmt.Errorf("--trim and --keep-empty-rows are for CSV; want neither with %s", reader.format)
	}
	return reader, nil
}

// format returns the format that the options name or imply, or "".
func (o Options) format() (string, error) {
	forCSV := o.Delimiter != "" || o.HeaderLine != 0 || len(o.Columns) > 0
	switch {
	case !slices.Contains([]string{"", "csv", "json", "batch", "lines"}, o.Format):
		return "", fmt.Errorf("--format is %.64q; want csv, json, batch or lines", o.Format)
	case o.HeaderLine < 0:
		return "", fmt.Errorf("--header-line is %d; want a line number from 1", o.HeaderLine)
	case len(o.Columns) > 0 && o.HeaderLine > 0:
		return "", errors.New("--columns is for a file without a header; want no --header-line with it")
	case slices.ContainsFunc(o.Columns, blank), len(slices.Compact(slices.Sorted(slices.Values(o.Columns)))) < len(o.Columns):
		return "", fmt.Errorf("--columns is %s; want a different name for each column", list(o.Columns))
	case forCSV && o.Format != "" && o.Format != "csv":
		return "", fmt.Errorf("--delimiter, --header-line and --columns are for CSV; want none of them with --format %s", o.Format)
	case o.Format == "lines" && o.ID != "", o.Format == "batch" && o.ID != "" && o.ID != "id":
		return "", fmt.Errorf("--id is for CSV and plain JSON; want no --id with --format %s", o.Format)
	case o.GroupBy != "" && (o.Format == "lines" || o.Format == "batch"):
		return "", fmt.Errorf("--group-by is for CSV and plain JSON; want no --group-by with --format %s", o.Format)
	case forCSV:
		return "csv", nil
	}
	return o.Format, nil
}

// names reports whether ID or GroupBy names a cell, which is therefore in the header.
func (o Options) names(cell string) bool {
	name := strings.TrimSpace(cell)
	return name != "" && (name == o.ID || name == o.GroupBy)
}

// Next returns the next job, or io.EOF at the end. After a *LineError the caller may go on.
// Any other error is final. A file without jobs is an error.
func (r *Reader) Next() (Job, error) {
	if r.err != nil {
		return Job{}, r.err
	}
	j, err := r.next()
	_, oneLine := errors.AsType[*LineError](err)
	switch {
	case r.text.err != nil: // It is the cause of whatever the parser found.
		r.err = r.text.err
	case len(j.Members)+len(j.ID) > MaxJobBytes:
		r.err = fmt.Errorf("line %d: the job has 64 MiB or more as JSON; want less", j.Line)
	case err == nil || oneLine:
		r.begun = true
		return j, err
	case errors.Is(err, io.EOF) && !r.begun:
		r.err = ErrNoJobs
	default:
		r.err = err
	}
	return Job{}, r.err
}

// Describe says what was detected, for people. It has no control characters.
func (r *Reader) Describe() string {
	parts := slices.Concat([]string{r.format}, r.text.layers, []string{r.detail})
	return strings.TrimSuffix(strings.Join(parts, ", "), ", ")
}

// Warnings names what may have been read otherwise than it was meant, each with the flag that decides.
// It is complete after the last job.
func (r *Reader) Warnings() []string {
	if r.warnings == nil {
		return nil
	}
	return r.warnings()
}

// IDField returns the column or the field whose name is "id" in any case, or "".
func (r *Reader) IDField() string {
	if i := slices.IndexFunc(r.fields, func(name string) bool { return strings.EqualFold(name, "id") }); i >= 0 {
		return r.fields[i]
	}
	return ""
}

// rounded matches a long number as a spreadsheet shows it. The plus sign tells it from a hash such as 12e45.
var rounded = regexp.MustCompile(`^\d([.,]\d+)?[eE]\+\d+$`)

// checkName refuses an id or a group that would make different ones look the same. Kind says which it is.
func checkName(line int, kind, name string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return &LineError{line, fmt.Sprintf("the %s is empty; want one for every job", kind)}
	case strings.Contains(name, "+") && rounded.MatchString(name):
		return &LineError{line, fmt.Sprintf("the %s %.64q looks rounded by a spreadsheet; want all its digits: export the column as text", kind, name)}
	}
	return nil
}

// parseGroup returns a group as the producer would read it.
func parseGroup(line int, text string) (string, error) {
	option := joboption.Group()
	o, ok := option.Parse(job.Options{}, text, time.Time{})
	if !ok {
		return "", &LineError{line, fmt.Sprintf("the group is %.64q; want %s", text, option.Wanted)}
	}
	return o.Group, checkName(line, "group", o.Group)
}

// list shows up to 20 names. It quotes those that are long or not plain.
func list(names []string) string {
	var shown []string
	for _, name := range names[:min(len(names), 20)] {
		if quoted := fmt.Sprintf("%.64q", name); quoted != `"`+name+`"` || name == "" || strings.Contains(name, ",") {
			name = quoted
		}
		shown = append(shown, name)
	}
	if more := len(names) - len(shown); more > 0 {
		shown = append(shown, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(shown, ", ")
}

// partBytes is how much of a string is encoded at once.
const partBytes = 64 << 10

// members builds Job.Members in a buffer that all jobs share.
type members struct {
	bytes.Buffer
	encoder *json.Encoder
}

// tooLarge reports whether a payload that begins with "json": has more than MaxPayloadBytes.
func (m *members) tooLarge() bool { return m.Len()-len(`"json":`) > MaxPayloadBytes }

func (m *members) begin(prefix string) {
	m.Reset()
	m.WriteString(prefix)
}

// quote appends a JSON string. The pointer saves an allocation for each cell.
func (m *members) quote(s *string) {
	if len(*s) > partBytes || m.Len() > MaxJobBytes {
		m.quoteLong(*s)
		return
	}
	if m.encoder == nil {
		m.encoder = json.NewEncoder(&m.Buffer)
		m.encoder.SetEscapeHTML(false)
	}
	_ = m.encoder.Encode(s) // Neither a string nor a buffer can fail.
	m.Truncate(m.Len() - 1) // Encode adds a newline.
}

// quoteLong encodes a string in parts, because the encoder copies it, and an escape makes six bytes of one.
// It stops beyond MaxJobBytes, where the job is refused.
func (m *members) quoteLong(s string) {
	m.Grow(max(0, min(6*len(s), MaxJobBytes+7*partBytes-m.Len()))) // so that the buffer does not double again
	m.WriteByte('"')
	var quoted members
	for s != "" && m.Len() <= MaxJobBytes {
		n := min(len(s), partBytes)
		for n < len(s) && !utf8.RuneStart(s[n]) {
			n--
		}
		part := s[:n]
		quoted.Reset()
		quoted.quote(&part)
		m.Write(quoted.Bytes()[1 : quoted.Len()-1])
		s = s[n:]
	}
	m.WriteByte('"')
}
