package traces

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// These limits keep a simulation within minutes, and its memory within a gigabyte.
const (
	maxJobs     = 2_000_000
	maxDays     = 32
	maxRowBytes = 1 << 20
)

const (
	arrivalColumn, durationColumn = "arrival_seconds", "duration_seconds"
	wantedColumns                 = "want a first line with the columns " + arrivalColumn + " and " + durationColumn
	maxSeconds                    = maxDays * 24 * 60 * 60
)

// row is a job in seconds. An arrival may be too large for a time.Duration.
type row struct{ arrival, duration float64 }

// read returns the jobs of a CSV file, which may be compressed, in the order of their arrival. With fromFirst, time counts
// from the first of them.
func read(file io.Reader, fromFirst bool) ([]Job, error) {
	rows, err := readRows(file)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(rows, func(r row) bool { return r.duration >= 1e-6 }) {
		return nil, errors.New("it has no job that takes any time; want a row for each job")
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.arrival, b.arrival) })
	var zero float64
	if fromFirst {
		zero = rows[0].arrival
	}
	if span := rows[len(rows)-1].arrival - zero; span > maxSeconds {
		return nil, fmt.Errorf("its jobs arrive over %.0f days; want at most %d, and times in seconds", math.Ceil(span/(24*60*60)), maxDays)
	}
	exact := func(seconds float64) time.Duration { return time.Duration(math.Round(seconds*1e6)) * time.Microsecond }
	jobs := make([]Job, len(rows))
	for i, r := range rows {
		jobs[i] = Job{exact(r.arrival - zero), exact(r.duration)}
	}
	return jobs, nil
}

func readRows(file io.Reader) ([]row, error) {
	text, err := decode(file)
	if err != nil {
		return nil, err
	}
	if start, _ := text.Peek(len("sep=")); string(start) == "sep=" { // a hint for Excel
		_, _ = text.ReadSlice('\n')
	}
	limit := &io.LimitedReader{R: text, N: maxRowBytes}
	table := csv.NewReader(limit)
	table.Comma, table.FieldsPerRecord, table.ReuseRecord, table.LazyQuotes = separator(text), -1, true, true
	names, err := table.Read()
	if err != nil {
		return nil, fmt.Errorf("%w; %s", err, wantedColumns)
	}
	column := func(name string) int {
		return slices.IndexFunc(names, func(have string) bool { return strings.EqualFold(strings.TrimSpace(have), name) })
	}
	arrival, duration := column(arrivalColumn), column(durationColumn)
	if arrival < 0 || duration < 0 {
		return nil, fmt.Errorf("it begins with %.60q; %s", strings.Join(names, string(table.Comma)), wantedColumns)
	}
	var rows []row
	for columns := len(names); ; {
		limit.N = maxRowBytes
		cells, err := table.Read()
		if errors.Is(err, io.EOF) {
			return rows, nil
		} else if err != nil {
			return nil, err
		}
		var r row
		switch {
		case limit.N == 0:
			err = fmt.Errorf("it is too long; want at most %d KiB", maxRowBytes>>10)
		case !slices.ContainsFunc(cells, func(cell string) bool { return strings.TrimSpace(cell) != "" }):
			continue
		case len(cells) != columns:
			err = fmt.Errorf("it has %d cells; want %d, as in the first line", len(cells), columns)
		case len(rows) == maxJobs:
			err = fmt.Errorf("there are too many jobs; want at most %d", maxJobs)
		default:
			r, err = parseRow(strings.TrimSpace(cells[arrival]), strings.TrimSpace(cells[duration]), table.Comma)
		}
		if err != nil {
			line, _ := table.FieldPos(0)
			return nil, fmt.Errorf("line %d: %w", line, err)
		}
		rows = append(rows, r)
	}
}

// decode returns a file's text. A byte order mark tells UTF-16 from UTF-8.
func decode(file io.Reader) (*bufio.Reader, error) {
	buffered := bufio.NewReader(file)
	file = buffered
	if start, _ := buffered.Peek(2); string(start) == "\x1f\x8b" {
		var err error
		if file, err = gzip.NewReader(buffered); err != nil {
			return nil, err
		}
	}
	text := bufio.NewReader(transform.NewReader(file, unicode.BOMOverride(unicode.UTF8.NewDecoder())))
	if start, _ := text.Peek(text.Size()); bytes.IndexByte(start, '\n') >= 0 {
		return text, nil
	}
	return bufio.NewReader(transform.NewReader(text, runes.Map(func(r rune) rune { // lines end as on an old Mac
		if r == '\r' {
			return '\n'
		}
		return r
	}))), nil
}

// separator returns the first character of the first line that can separate cells.
func separator(text *bufio.Reader) rune {
	start, _ := text.Peek(text.Size())
	line, _, _ := bytes.Cut(start, []byte("\n"))
	if i := bytes.IndexAny(line, ",;\t"); i >= 0 {
		return rune(line[i])
	}
	return ','
}

func parseRow(arrival, duration string, separator rune) (r row, err error) {
	if separator == ';' { // a spreadsheet chooses that where numbers have a decimal comma
		arrival, duration = strings.Replace(arrival, ",", ".", 1), strings.Replace(duration, ",", ".", 1)
	}
	var known bool
	if r.arrival, known = parseArrival(arrival); !known {
		return r, fmt.Errorf("%s is %.40q; want seconds such as 12.5, or a time such as 2026-03-02T08:00:00Z", arrivalColumn, arrival)
	}
	if r.duration, err = strconv.ParseFloat(duration, 64); err != nil || math.IsNaN(r.duration) || r.duration < 0 || r.duration > maxSeconds {
		return r, fmt.Errorf("%s is %.40q; want seconds such as 1.5, from zero to %d days", durationColumn, duration, maxDays)
	}
	return r, nil
}

// parseArrival takes seconds, or a time as RFC 3339 and databases write it. A time without a zone is in UTC.
func parseArrival(text string) (seconds float64, known bool) {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil {
		return seconds, !math.IsNaN(seconds) && !math.IsInf(seconds, 0)
	}
	for _, zone := range []string{"Z07:00", "Z07", "Z0700", ""} {
		if t, err := time.Parse("2006-01-02T15:04:05"+zone, strings.Replace(text, " ", "T", 1)); err == nil {
			return float64(t.UnixMicro()) / 1e6, true
		}
	}
	return 0, false
}
