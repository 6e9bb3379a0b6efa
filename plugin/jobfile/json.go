package jobfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/rawjson"
)

// values makes a job of each element of a JSON array, or of each value in a series.
type values struct {
	text    *text
	in      *json.Decoder
	o       Options
	array   bool
	batch   bool
	unsure  bool // batch is a guess, which is too weak to tell options from data
	raw     json.RawMessage
	pending bool         // detection has read the current value, but next has not
	line    int          // of the current value
	value   bytes.Buffer // the current value, compact
	out     members
	columns columns // only for Options.CopyRow
}

// openJSON reads the first value to tell batch lines from plain data. Start is the file's head without white space.
func (r *Reader) openJSON(start []byte, o Options) error {
	v := &values{text: r.text, in: json.NewDecoder(r.text), o: o, batch: o.Format == "batch", columns: columns{shape: &r.shape}}
	v.array = bytes.HasPrefix(start, []byte("[")) && (o.Format != "json" || !isSeries(start))
	r.next, r.format = v.next, "JSON values"
	if v.array {
		r.format = "JSON array"
		_, _ = v.in.Token() // The bracket is in the head.
		v.text.beginJob()
	}
	err := v.read()
	if failed(err) {
		return cmp.Or(r.text.err, err)
	}
	if err != nil {
		return ErrNoJobs
	}
	v.pending = true
	if o.Format == "" {
		if err := v.detect(); err != nil {
			return cmp.Or(r.text.err, err)
		}
	}
	if !v.batch {
		r.detail = "each is a payload"
		for f := range rawjson.Members(v.value.Bytes()) {
			r.fields = append(r.fields, f.Name)
		}
		if payload, other := batchFields(v.value.Bytes()); v.unsure && payload != "" && other == nil { // only an everyday field makes it data
			warning := fmt.Sprintf("line %d: %q is a part of the payload. Add --format batch if it is an option of the job, or --format json if this is right.",
				v.line, everydayField(v.value.Bytes()))
			r.warnings = func() []string { return []string{warning} }
		}
		return nil
	}
	r.detail = `each is a batch line: only its "json", "text" or "base64" is the payload (--format json submits whole objects)`
	if payload, _ := batchFields(v.value.Bytes()); v.unsure { // Ordinary data has such fields too.
		warning := fmt.Sprintf(`line %d: the handler gets only the value of %q, and an "id" is the job's id, which another file may have used. `+
			"Add --format json to submit whole objects, or --format batch if this is right.", v.line, payload)
		r.warnings = func() []string { return []string{warning} }
	}
	return nil
}

// isSeries reports whether another value follows the first one.
func isSeries(start []byte) bool {
	in := json.NewDecoder(bytes.NewReader(start))
	return in.Decode(new(json.RawMessage)) == nil && in.More()
}

// detect decides from the first value whether the file has batch lines.
func (v *values) detect() error {
	payload, other := batchFields(v.value.Bytes())
	v.batch = payload != "" && other == nil && (payload != "text" || everydayField(v.value.Bytes()) == "")
	v.unsure = payload != "json" && (v.o.ID == "" || v.o.ID == "id") && v.o.GroupBy == ""
	switch {
	case payload != "" && payload != "text" && other != nil:
		return fmt.Errorf("line %d: the object has %q like a batch line, but also %.64q; want --format batch, or --format json to submit whole objects", v.line, payload, other[0])
	case v.batch && v.o.GroupBy != "":
		return fmt.Errorf(`line %d: the object looks like a batch line, which has its own "group"; want no --group-by, or --format json to submit whole objects`, v.line)
	case v.batch && v.o.ID != "" && (v.o.ID != "id" || payload == "text"):
		return fmt.Errorf("line %d: the object looks like a batch line, which needs no --id; want --format batch, or --format json to submit whole objects", v.line)
	case v.batch || v.array || v.in.More():
		return v.checkOptions()
	}
	if name, ok := wrapped(v.value.Bytes(), 3); ok {
		return fmt.Errorf("line %d: the file is one object with a list in %.64q; want only the list for a job an element (jq can extract it), or --format json to submit the file as one job", v.line, name)
	}
	if couldBeTable(v.value.Bytes()) {
		return fmt.Errorf(`line %d: the file is one object, which could be a table of columns; want an object for each row, `+
			`as to_json(orient="records") of pandas writes, or --format json to submit the file as one job`, v.line)
	}
	return nil
}

// checkOptions refuses an object with a field that can be an option or data. The error is final,
// because one flag decides for all lines.
func (v *values) checkOptions() error {
	if !v.unsure {
		return nil
	}
	if option := optionField(v.value.Bytes(), v.batch); option != "" {
		if payload, _ := batchFields(v.value.Bytes()); payload != "" && (payload != "json" || !v.batch) {
			return fmt.Errorf("line %d: %.64q beside %q can be an option of the job or data; want --format batch, or --format json to submit whole objects", v.line, option, payload)
		}
	}
	return nil
}

// read advances to the next value.
func (v *values) read() error {
	if v.array && !v.in.More() {
		if _, err := v.in.Token(); err != nil {
			return v.explain(err)
		}
		if _, err := v.in.Token(); !errors.Is(err, io.EOF) {
			return fmt.Errorf("line %d: there is more after the array; want one array, or --format json if each array is a payload", v.text.line)
		}
		return io.EOF
	}
	if err := v.in.Decode(&v.raw); err != nil {
		if errors.Is(err, io.EOF) && !v.array {
			return io.EOF
		}
		return v.explain(err)
	}
	v.line = v.text.line - newlines(v.raw)
	v.text.beginJob() // Detection may look at the next value before the next call.
	v.value.Reset()
	return json.Compact(&v.value, v.raw)
}

// explain turns an error of the decoder into a final error.
func (v *values) explain(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("line %d: the file ends inside a JSON value; want a complete file: it is cut off, or a bracket is missing", v.text.line)
	}
	begun := ""
	if first := v.text.first; first != 0 && first < v.text.line {
		begun = fmt.Sprintf(" (reading from line %d)", first)
	}
	if text := err.Error(); strings.HasPrefix(text, "invalid character 'N'") || strings.HasPrefix(text, "invalid character 'I'") {
		begun += "; JSON has no NaN, Infinity or None, so write null"
	}
	return fmt.Errorf("line %d: %w%s; want valid JSON, or --format if the file is not JSON", v.text.line, err, begun)
}

func (v *values) next() (Job, error) {
	if !v.pending {
		if err := v.read(); err != nil {
			return Job{}, err
		}
	}
	v.pending = false
	if err := v.checkOptions(); err != nil {
		return Job{}, err
	}
	if v.o.CopyRow != nil {
		cells, err := v.columns.split(v.value.Bytes())
		if err != nil {
			return Job{}, fmt.Errorf("line %d: %w", v.line, err)
		}
		v.o.CopyRow(Row{Cells: cells, HasJob: true})
	}
	if v.batch {
		return v.batchLine()
	}
	return v.payload()
}

// payload returns the job that has the whole current value as its payload.
func (v *values) payload() (job Job, err error) {
	if v.o.ID != "" {
		if job.ID, err = v.name("id", "--id", v.o.ID, true); err != nil {
			return Job{}, err
		}
	}
	if v.o.GroupBy != "" {
		if job.Group, err = v.name("group", "--group-by", v.o.GroupBy, true); err == nil {
			job.Group, err = parseGroup(v.line, job.Group)
		}
		if err != nil {
			return Job{}, err
		}
	}
	v.out.begin(`"json":`)
	v.out.Write(v.value.Bytes())
	job.Line, job.Members, job.TooLarge = v.line, v.out.Bytes(), v.out.tooLarge()
	return job, nil
}

func (v *values) batchLine() (Job, error) {
	id, err := v.name("id", "--id", "id", v.o.ID != "")
	if err != nil {
		return Job{}, err
	}
	v.out.Reset()
	deadline, tooLarge, ties := false, false, Ties{}
	for f := range rawjson.Members(v.value.Bytes()) {
		// The producer checks batch lines. This checks only that the guess from the first object holds.
		if v.o.Format == "" && !joboption.IsBatchField(f.Name) {
			return Job{}, &LineError{v.line, fmt.Sprintf("the first object is a batch line, but this one has %.64q; want --format batch, or --format json to submit whole objects", f.Name)}
		}
		deadline = deadline || f.Name == joboption.Deadline().Field || f.Name == joboption.StartBy().Field
		tooLarge = tooLarge || isTooLarge(f)
		if ties.set(f); f.Name != "id" {
			v.out.Write(f.Text)
			v.out.WriteByte(',')
		}
	}
	if v.out.Len() == 0 {
		return Job{}, &LineError{v.line, `the object has no payload; want "json", "text" or "base64"`}
	}
	return Job{Line: v.line, ID: id, Members: v.out.Bytes()[:v.out.Len()-1], Ties: ties, HasDeadline: deadline, TooLarge: tooLarge}, nil
}

// name returns the id or the group in a field of the current value, which must be an object. Kind and flag are for errors.
func (v *values) name(kind, flag, name string, required bool) (string, error) {
	object := v.value.Bytes()
	if object[0] != '{' {
		return "", &LineError{v.line, fmt.Sprintf("the value is %.64q; want an object", object)}
	}
	var value []byte
	var names []string
	for f := range rawjson.Members(object) {
		if f.Name == name && value != nil {
			return "", &LineError{v.line, fmt.Sprintf("the object has %.64q twice; want one %s", name, kind)}
		}
		if f.Name == name {
			value = f.Value
		}
		names = append(names, f.Name)
	}
	switch {
	case value == nil && required:
		return "", &LineError{v.line, fmt.Sprintf("the object has no %.64q; want the field that %s names (it has: %s)", name, flag, list(names))}
	case value == nil, len(bytes.Trim(value, "-0123456789")) == 0:
		return string(value), nil
	case value[0] != '"':
		return "", &LineError{v.line, fmt.Sprintf("the %s is %.64q; want a string or an integer", kind, value)}
	}
	text := rawjson.Unquote(value)
	if strings.ContainsRune(text, '\ufffd') { // Half a surrogate pair decodes to it, so different names would be equal.
		return "", &LineError{v.line, fmt.Sprintf("the %s %.64q has a damaged character; want valid Unicode", kind, text)}
	}
	return text, checkName(v.line, kind, text)
}
