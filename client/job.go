package client

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/jobid"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// Job is a job to submit.
type Job struct {
	// ID names the job. An id that the producer knows creates no second job. Empty means a generated one.
	ID string
	// Kind chooses the handler's function and the lane. It travels as the header kind. Empty means Options.Kind.
	Kind string
	// Body reaches the handler unchanged.
	Body []byte
	// JSON, in place of Body, is encoded with encoding/json. ContentType then defaults to application/json.
	JSON any
	// ContentType and Header reach the handler, with the names in lower case.
	ContentType string
	Header      map[string]string
	// Options say when and how the job runs. A kind in Header goes before Options.Kind.
	Options job.Options
}

// complete returns the job with an id and a body. It refuses what a request cannot carry, and leaves
// the ranges of values to the producer.
func (j Job) complete() (Job, error) {
	if j.ID == "" {
		j.ID = strings.ToLower(jobid.New(time.Now()))
	}
	if j.JSON != nil {
		if j.Body != nil {
			return j, errors.New("the job has both Body and JSON; wanted one of them")
		}
		var text bytes.Buffer
		encoder := json.NewEncoder(&text)
		encoder.SetEscapeHTML(false)
		if err := encoder.Encode(j.JSON); err != nil {
			return j, fmt.Errorf("encode the job's JSON: %w", err)
		}
		j.Body, j.ContentType = bytes.TrimSpace(text.Bytes()), cmp.Or(j.ContentType, "application/json")
	}
	for name, value := range j.Header {
		if j.Kind != "" && j.Kind != value && strings.EqualFold(name, joboption.KindHeader) {
			return j, fmt.Errorf("the job has the kind %.64q, and %.64q in its header; wanted one kind", j.Kind, value)
		}
	}
	j.Options.Kind = cmp.Or(j.Kind, j.Options.Kind)
	j.Header, j.Options.Kind = j.headerWithKind(), "" // a producer refuses the kind as an option
	j.Options.Set = 0                                 // the options may be those of a job.Info
	for name, values := range j.requestHeader() {
		if len(values) > 1 {
			return j, fmt.Errorf("the job has the header %.64q twice; wanted names that differ in more than case", name)
		}
		if err := checkHeader(name, values[0]); err != nil {
			return j, err
		}
	}
	if strings.Trim(j.ID, " ") != j.ID { // a stored job can have such an id, so the other calls take it
		return j, fmt.Errorf("the id is %.64q; wanted one without outer spaces, which would not reach the handler", j.ID)
	}
	return j, checkID(j.ID)
}

// headerWithKind does not change Header, which the caller may share among jobs.
func (j Job) headerWithKind() map[string]string {
	if j.Options.Kind == "" {
		return j.Header
	}
	header := map[string]string{joboption.KindHeader: j.Options.Kind}
	for name, value := range j.Header {
		if strings.EqualFold(name, joboption.KindHeader) {
			return j.Header
		}
		header[name] = value
	}
	return header
}

// requestHeader returns the headers for POST /v1/jobs.
func (j Job) requestHeader() http.Header {
	header := httpapi.OptionHeader(j.Options)
	if j.ContentType != "" {
		header.Set("Content-Type", j.ContentType)
	}
	for name, value := range j.Header {
		header.Add("Workpull-Header-"+name, value)
	}
	return header
}

// content has the fields that a line of a batch and a periodic entry share.
type content struct {
	Base64      string            `json:"base64"`
	ContentType string            `json:"contentType,omitempty"`
	Header      map[string]string `json:"header,omitempty"`
	job.Options
}

func (j Job) content() content {
	o := &j.Options
	o.RunAt, o.StartBy, o.Deadline = o.RunAt.UTC(), o.StartBy.UTC(), o.Deadline.UTC() // JSON drops the seconds of a zone's offset
	return content{base64.StdEncoding.EncodeToString(j.Body), j.ContentType, j.Header, j.Options}
}

// line returns the job as a line of POST /v1/batch.
func (j Job) line() ([]byte, error) {
	return json.Marshal(struct {
		ID string `json:"id"`
		content
	}{j.ID, j.content()})
}

// checkID refuses an id that would name another job or another route, once a gateway has cleaned the path.
func checkID(id string) error {
	if path := "/" + id + "/"; id == "" || strings.Contains(path, "/./") || strings.Contains(path, "/../") || !utf8.ValidString(id) {
		return fmt.Errorf(`the id is %.64q; wanted UTF-8 text that is not empty, and has no path segment "." or ".."`, id)
	}
	return nil
}

// checkHeader does not quote the value, which may be a secret.
func checkHeader(name, value string) error {
	const token = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789!#$%&'*+-.^_`|~"
	if name == "" || strings.Trim(name, token) != "" {
		return fmt.Errorf("the header name %.64q is invalid; wanted ASCII letters, digits and dashes", name)
	}
	if !utf8.ValidString(value) || strings.ContainsFunc(value, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }) {
		return fmt.Errorf("the value of the header %.64q is invalid; wanted UTF-8 without a line break or another control character", name)
	}
	return nil
}
