package relay

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"mime"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/rawjson"
)

// These are the producer's limits for one job.
const (
	maxHeaders     = 64
	maxHeaderBytes = 16 << 10
	maxTypeBytes   = 256
)

// mend changes or leaves out the metadata for which the producer would refuse the message, and adds warnings about it.
// A source's writer is gone by now, so a refusal could not make it send better values.
func (m *Message) mend() {
	if m.Flaw != nil {
		return
	}
	if !validType(m.ContentType) {
		mended := cmp.Or(validPartOf(m.ContentType), DefaultType(m.Body))
		m.Warn("the content type %.100q is invalid, and becomes %q", m.ContentType, mended)
		m.ContentType = mended
	}
	if m.Header != "" || m.RowKind != "" {
		m.mendHeader()
	}
}

func validType(contentType string) bool {
	if contentType == "" || contentType == "application/json" {
		return true
	}
	if len(contentType) > maxTypeBytes || HeaderValue(contentType) != contentType {
		return false
	}
	_, _, err := mime.ParseMediaType(contentType)
	return err == nil
}

// validPartOf returns a content type without its invalid parameters, or "" if the type itself is invalid.
func validPartOf(contentType string) string {
	parts := strings.SplitN(contentType, ";", maxTypeBytes)
	valid, _, _ := strings.Cut(parts[0], ",")
	if valid = strings.TrimSpace(valid); !validType(valid) {
		return ""
	}
	for _, parameter := range parts[1:] {
		name, value, found := strings.Cut(strings.TrimSpace(parameter), "=")
		for _, form := range []string{value, `"` + value + `"`} {
			if longer := valid + "; " + name + "=" + form; found && value != "" && validType(longer) {
				valid = longer
				break
			}
		}
	}
	return valid
}

// DefaultType returns application/json for a JSON object or array, and otherwise "".
func DefaultType(body []byte) string {
	if text := bytes.TrimLeft(body, " \t\r\n"); len(text) > 0 && (text[0] == '{' || text[0] == '[') && rawjson.Valid(text) && utf8.Valid(text) {
		return "application/json"
	}
	return ""
}

func (m *Message) mendHeader() {
	object := bytes.TrimSpace([]byte(m.Header))
	if bytes.HasPrefix(object, []byte(`"`)) && rawjson.Valid(object) { // the writer has encoded it twice
		object = bytes.TrimSpace([]byte(rawjson.Unquote(object)))
	}
	fields := map[string]string{}
	switch {
	case rawjson.Valid(object) && object[0] == '{':
		fields = m.fieldsOf(object)
	case bytes.Contains(bytes.ToLower(object), []byte("kind")): // without its kind, the job would reach the wrong handler
		m.Flaw = errors.New(`the headers seem to name a kind, but are not a JSON object; wanted one such as {"kind":"mail"}`)
		return
	default:
		if m.Header = ""; !slices.Contains([]string{"", "null", "[]"}, string(object)) {
			m.Warn("the headers are not a JSON object, and are left out")
		}
	}
	if kind := strings.TrimSpace(m.RowKind); kind != "" && kind != fields["kind"] {
		fields[joboption.RowKindHeader] = HeaderValue(kind)
	} else if m.Header == "" {
		return
	}
	m.fit(fields)
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(fields) // strings always encode
	m.Header = strings.TrimSpace(text.String())
}

// fieldsOf returns the members of an object as headers that HTTP can carry. Of two with one name, the later counts.
func (m *Message) fieldsOf(object []byte) map[string]string {
	fields := map[string]string{}
	for member := range rawjson.Members(object) {
		value := string(member.Value)
		switch value[0] {
		case 'n':
			m.Warn("the header %.64q is null, and is left out", member.Name)
			continue
		case '"':
			value = strings.Trim(rawjson.Unquote(member.Value), " \t")
		case '{', '[':
			var compact bytes.Buffer
			_ = json.Compact(&compact, member.Value) // the object is valid
			value = compact.String()
			m.Warn("the header %.64q is not a string, and is passed on as JSON", member.Name)
		}
		name := HeaderName(member.Name)
		if _, repeated := fields[name]; repeated {
			m.Warn("the header %.64q appears twice, and the later one counts", name)
		}
		if fields[name] = HeaderValue(value); fields[name] != value || !strings.EqualFold(name, member.Name) {
			m.Warn("the header %.64q is changed, because HTTP forbids one of its characters", member.Name)
		}
		if len(fields) > 2*maxHeaders { // this bounds the memory
			m.fit(fields)
		}
	}
	return fields
}

// fit leaves out the largest headers until the others are within the limits. It keeps those that say how to run the job.
func (m *Message) fit(fields map[string]string) {
	size, total := func(name string) int { return len(name) + len(fields[name]) }, 0
	for name := range fields {
		total += size(name)
	}
	fits := func() bool { return len(fields) <= maxHeaders && total <= maxHeaderBytes }
	if fits() {
		return
	}
	for _, name := range slices.SortedFunc(maps.Keys(fields), func(a, b string) int { return cmp.Or(size(b)-size(a), cmp.Compare(b, a)) }) {
		if !fits() && name != "kind" && name != joboption.RowKindHeader && name != "amqp-content-encoding" {
			m.Warn("the header %.64q is left out, because a job can have %d headers with %d bytes in total", name, maxHeaders, maxHeaderBytes)
			total -= size(name)
			delete(fields, name)
		}
	}
}

// HeaderName returns a name that an HTTP header can have, in lower case. A hyphen replaces each other character.
func HeaderName(name string) string {
	return cmp.Or(strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || '0' <= r && r <= '9' || strings.ContainsRune("!#$%&'*+.^_`|~", r) {
			return r
		}
		return '-'
	}, strings.ToLower(name)), "-")
}

// HeaderValue returns a value that an HTTP header can carry: bytes as Base64, and a text with control characters as a JSON string.
func HeaderValue(value string) string {
	switch {
	case !utf8.ValidString(value):
		return base64.StdEncoding.EncodeToString([]byte(value))
	case strings.ContainsFunc(value, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }):
		quoted, _ := json.Marshal(value) // a string always encodes
		return strings.ReplaceAll(string(quoted), "\x7f", `\u007f`)
	}
	return value
}
