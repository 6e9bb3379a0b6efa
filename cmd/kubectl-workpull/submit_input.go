package main

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/plugin/jobfile"
	"github.com/workpull/operator/plugin/submit"
)

// read reads and checks all jobs of -f or -d.
func (f *submitFlags) read() (*submit.Spool, error) {
	f.naming.Group, f.naming.GroupBy = f.jobOptions.Group, f.options.GroupBy
	f.naming.Ties = jobfile.Ties{UniqueKey: f.jobOptions.UniqueKey, Tag: f.jobOptions.Tag, After: f.jobOptions.After}
	if len(f.data) > 0 {
		return f.readOne(f.data[0])
	}
	in, name, err := f.openInput(f.files[0])
	if err != nil {
		return nil, err
	}
	defer in.Close()
	defer limitGarbage()()
	f.options.Name = name
	jobs, err := jobfile.NewReader(in, f.options)
	if f.allowEmpty && errors.Is(err, jobfile.ErrNoJobs) {
		f.note("%s has no jobs.", name)
		return f.spoolOf()
	}
	if err != nil {
		return nil, fmt.Errorf("nothing was submitted from %s:\n%w", name, err)
	}
	read := 0
	spool, err := submit.NewSpool(func() (jobfile.Job, error) {
		if read++; read%1000 == 0 {
			f.progress(read, 0, "jobs read")
		}
		j, err := jobs.Next()
		switch {
		case f.allowEmpty && errors.Is(err, jobfile.ErrNoJobs):
			return j, io.EOF
		case err != nil:
			return j, err
		}
		return f.header.AddTo(j), nil
	}, f.naming)
	if err != nil {
		return nil, fmt.Errorf("nothing was submitted from %s (%s):\n%w", name, jobs.Describe(), err)
	}
	f.shape = jobs.Shape()
	f.note("%s has %s: %s", name, display.Counted(spool.Jobs, "job"), jobs.Describe())
	for _, warning := range jobs.Warnings() {
		f.note("Warning: %s", warning)
	}
	if spool.Numbered > 1 {
		better := "--stable-ids"
		if field := jobs.IDField(); field != "" {
			better = "--id " + field + " or " + better
		}
		f.note("Warning: the ids have the numbers of the rows, so jobs run again if you add or remove a row and submit again. %s avoids that.", better)
	}
	return spool, nil
}

// limitGarbage has the collector work harder near a limit, until the returned function is called.
// The parsers copy a row several times, so the largest one would otherwise need over 512 MiB.
func limitGarbage() (end func()) {
	const limit = 256 << 20
	before := debug.SetMemoryLimit(-1)
	debug.SetMemoryLimit(min(before, limit))
	return func() {
		debug.FreeOSMemory()
		debug.SetMemoryLimit(before)
	}
}

// openInput opens a file, or stdin for "-".
func (c *connection) openInput(path string) (_ io.ReadCloser, name string, _ error) {
	if path == "-" {
		if isTerminal(c.in()) {
			c.note("Reading from the terminal. End with Ctrl-D.")
		}
		return io.NopCloser(c.in()), "stdin", nil
	}
	file, err := os.Open(path)
	return file, path, err
}

// readData returns the value of -d as the members of a batch line. An empty media type is detected.
func (c *connection) readData(data, mediaType string) ([]byte, error) {
	payload := []byte(data)
	if path, ok := strings.CutPrefix(data, "@"); ok {
		in, name, err := c.openInput(path)
		if err != nil {
			return nil, err
		}
		defer in.Close()
		if payload, err = io.ReadAll(io.LimitReader(in, jobfile.MaxPayloadBytes+1)); err != nil {
			return nil, err
		}
		if len(payload) > jobfile.MaxPayloadBytes {
			return nil, fmt.Errorf("%s has more than %d bytes, which no producer accepts as one job: for a file with many jobs, use -f", name, jobfile.MaxPayloadBytes)
		}
	}
	quoted, _ := json.Marshal(cmp.Or(mediaType, mediaTypeOf(payload))) // a string has a JSON form
	return fmt.Appendf(nil, `"contentType":%s,"base64":%q`, quoted, base64.StdEncoding.EncodeToString(payload)), nil
}

// readOne returns the job of -d. Without --id its id is random, so that each command makes a job.
func (f *submitFlags) readOne(data string) (*submit.Spool, error) {
	members, err := f.readData(data, f.mediaType)
	if err != nil {
		return nil, err
	}
	if f.copied != nil {
		members = f.copiedMembers()
	}
	f.naming.Random = f.options.ID == ""
	f.options.ID = cmp.Or(f.options.ID, strings.ToLower(jobid.New(time.Now())))
	if id := f.naming.Prefix + f.options.ID; !utf8.ValidString(id) {
		return nil, fmt.Errorf("the id %q is not UTF-8", id)
	}
	return f.spoolOf(jobfile.Job{ID: f.options.ID, Members: members})
}

func (f *submitFlags) spoolOf(jobs ...jobfile.Job) (*submit.Spool, error) {
	return submit.NewSpool(func() (j jobfile.Job, err error) {
		if len(jobs) == 0 {
			return j, io.EOF
		}
		j, jobs = jobs[0], jobs[1:]
		return f.header.AddTo(j), nil
	}, f.naming)
}

// preview checks the input, and prints its first jobs.
func (f *submitFlags) preview() error {
	const previewed, bodyWidth = 5, 1000
	spool, err := f.read()
	if err != nil {
		return err
	}
	defer spool.Close()
	if len(spool.TooLarge) > 0 {
		return fmt.Errorf("%s has jobs that would be refused:\n%w", f.options.Name, errors.Join(spool.TooLarge...))
	}
	jobs, err := spool.First(previewed)
	if err != nil {
		return err
	}
	f.table([]string{"ROW", "ID", "BODY"}, func(row func(...string)) {
		for i, j := range jobs {
			body, others := j.Body()
			shown := display.Cell(string(body), bodyWidth)
			if !display.IsText(body) {
				shown = display.Counted(len(body), "byte") + " of binary data"
			}
			if j.Group != "" {
				others = append(others, fmt.Sprintf(`"group":%q`, j.Group))
			}
			row(fmt.Sprint(i+1), display.Cell(j.ID, idWidth), shown+display.Optional("  with %s", display.Plain(strings.Join(others, ", "), bodyWidth)))
		}
	})
	for _, j := range jobs {
		f.object(json.RawMessage(j.BatchLine()))
	}
	f.note("Nothing was submitted, because of --dry-run.")
	return nil
}

func mediaTypeOf(payload []byte) string {
	switch text := strings.TrimSpace(string(payload)); {
	case !display.IsText(payload):
		return "application/octet-stream"
	case json.Valid(payload) && strings.IndexAny(text, "{[") == 0:
		return "application/json"
	default:
		return "text/plain; charset=utf-8"
	}
}
