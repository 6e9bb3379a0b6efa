package main

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/jobfile"
	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/internal/submit"
)

// maxPayload is the highest spec.intake.maxJobBytes.
const maxPayload = 15 << 20

// read reads and checks all jobs of -f or -d.
func (f *submitFlags) read() (*submit.Spool, error) {
	if len(f.data) > 0 {
		return f.readOne(f.data[0])
	}
	in, name, err := f.openInput(f.files[0])
	if err != nil {
		return nil, err
	}
	defer in.Close()
	jobs, err := jobfile.NewReader(in, f.options)
	if err != nil {
		return nil, fmt.Errorf("nothing was submitted from %s:\n%w", name, err)
	}
	read := 0
	spool, err := submit.NewSpool(func() (jobfile.Job, error) {
		if read++; read%1000 == 0 {
			f.progress(read, 0, "jobs read")
		}
		return jobs.Next()
	}, f.prefix)
	if err != nil {
		return nil, fmt.Errorf("nothing was submitted from %s (%s):\n%w", name, jobs.Describe(), err)
	}
	f.note("%s has %s: %s", name, display.Counted(spool.Jobs, "job"), jobs.Describe())
	return spool, nil
}

// openInput opens a file, or stdin for "-".
func (f *submitFlags) openInput(path string) (_ io.ReadCloser, name string, _ error) {
	if path == "-" {
		if isTerminal(f.in()) {
			f.note("Reading from the terminal. End with Ctrl-D.")
		}
		return io.NopCloser(f.in()), "stdin", nil
	}
	file, err := os.Open(path)
	return file, path, err
}

// readOne returns the job of -d. Without --id its id is random, so that each command makes a job.
func (f *submitFlags) readOne(data string) (*submit.Spool, error) {
	payload := []byte(data)
	if path, ok := strings.CutPrefix(data, "@"); ok {
		in, name, err := f.openInput(path)
		if err != nil {
			return nil, err
		}
		defer in.Close()
		if payload, err = io.ReadAll(io.LimitReader(in, maxPayload+1)); err != nil {
			return nil, err
		}
		if len(payload) > maxPayload {
			return nil, fmt.Errorf("%s has more than %d bytes, which no producer accepts as one job: for a file with many jobs, use -f", name, maxPayload)
		}
	}
	mediaType, _ := json.Marshal(cmp.Or(f.mediaType, mediaTypeOf(payload))) // a string has a JSON form
	f.options.ID = cmp.Or(f.options.ID, strings.ToLower(jobid.New(time.Now())))
	jobs := []jobfile.Job{{
		ID:      f.options.ID,
		Members: fmt.Appendf(nil, `"contentType":%s,"base64":%q`, mediaType, base64.StdEncoding.EncodeToString(payload)),
	}}
	if !utf8.ValidString(f.prefix + jobs[0].ID) {
		return nil, fmt.Errorf("the id %q is not UTF-8", f.prefix+jobs[0].ID)
	}
	return submit.NewSpool(func() (j jobfile.Job, err error) {
		if len(jobs) == 0 {
			return j, io.EOF
		}
		j, jobs = jobs[0], nil
		return j, nil
	}, f.prefix)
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
