package jobfile

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/http/httpguts"

	"github.com/workpull/operator/internal/rawjson"
)

// A producer accepts at most so many headers of a job, with so many bytes together.
const maxHeaders, maxHeaderBytes = 64, 16 << 10

// Header has headers for all jobs of a file, by their names in lower case.
type Header map[string]string

// ParseHeader reads the values of the flag --header.
func ParseHeader(flags []string) (Header, error) {
	h, size := Header{}, 0
	for _, flag := range flags {
		name, value, ok := strings.Cut(flag, "=")
		name, value = strings.TrimSpace(name), strings.Trim(value, " \t")
		if !ok || !httpguts.ValidHeaderFieldName(name) {
			return nil, fmt.Errorf("--header is %.64q; want name=value, such as kind=mail, with a name of ASCII letters, digits and hyphens", flag)
		}
		name = strings.ToLower(name)
		switch _, twice := h[name]; {
		case !httpguts.ValidHeaderFieldValue(value) || !utf8.ValidString(value):
			return nil, fmt.Errorf("--header is %.64q; want a value in UTF-8, without line breaks or other control characters", flag)
		case strings.HasPrefix(name, "workpull-"):
			return nil, fmt.Errorf("--header is %.64q; want the name that the handler reads, such as kind=mail: the options of a job have their own flags", flag)
		case twice:
			return nil, fmt.Errorf("--header has the name %.64q twice; want each name once", name)
		}
		h[name], size = value, size+len(name)+len(value)
	}
	if len(h) > maxHeaders || size > maxHeaderBytes {
		return nil, fmt.Errorf("--header has %d names and %d bytes; want at most %d names and %d bytes", len(h), size, maxHeaders, maxHeaderBytes)
	}
	return h, nil
}

// AddTo returns the job with these headers. Those of a batch line win.
func (h Header) AddTo(j Job) Job {
	if len(h) == 0 {
		return j
	}
	if !bytes.Contains(j.Members, []byte(`"header":`)) && !bytes.Contains(j.Members, []byte(`\u`)) { // It has none of its own.
		all, _ := json.Marshal(h) // Strings have a JSON form.
		j.Members = slices.Concat(j.Members, []byte(`,"header":`), all)
		return j
	}
	var kept [][]byte // not a buffer, which would copy a large payload several times
	var header []string
	rest := maps.Clone(h)
	for f := range rawjson.Members(j.Object()) {
		if f.Name != "header" || f.Value[0] != '{' && string(f.Value) != "[]" { // The producer refuses another value.
			kept = append(kept, f.Text)
			continue
		}
		for own := range rawjson.Members(f.Value) {
			delete(rest, strings.ToLower(own.Name))
			header = append(header, string(own.Text))
		}
	}
	if added, _ := json.Marshal(rest); len(rest) > 0 { // Strings have a JSON form.
		header = append(header, string(added[1:len(added)-1]))
	}
	j.Members = bytes.Join(append(kept, fmt.Appendf(nil, `"header":{%s}`, strings.Join(header, ","))), []byte(","))
	return j
}

// Object returns the Members as a JSON object.
func (j Job) Object() []byte { return slices.Concat([]byte("{"), j.Members, []byte("}")) }

// BatchLine returns the job as a line of POST /v1/batch, without a line end.
func (j Job) BatchLine() []byte {
	id, _ := json.Marshal(j.ID) // A string has a JSON form.
	var group []byte
	if j.Group != "" {
		name, _ := json.Marshal(j.Group)
		group = append([]byte(`,"group":`), name...)
	}
	return slices.Concat([]byte(`{"id":`), id, group, []byte(","), j.Members, []byte("}"))
}

// Body returns what the handler gets, and the other members of the batch line.
func (j Job) Body() (body []byte, others []string) {
	for f := range rawjson.Members(j.Object()) {
		switch {
		case f.Name == "json":
			body = f.Value
		case f.Name == "text" && f.Value[0] == '"':
			body = []byte(rawjson.Unquote(f.Value))
		case f.Name == "base64" && f.Value[0] == '"':
			var err error
			if body, err = base64.RawStdEncoding.DecodeString(strings.NewReplacer("-", "+", "_", "/", "=", "").Replace(rawjson.Unquote(f.Value))); err != nil {
				body, others = nil, append(others, string(f.Text))
			}
		default:
			others = append(others, string(f.Text))
		}
	}
	return body, others
}
