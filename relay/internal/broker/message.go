package broker

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/relay/internal/relay"
)

// ReasonHeader is the header that says why a message is set aside. It is ignored if the message comes again.
const ReasonHeader = "Workpull-Reason"

// Header is a header or an attribute of a broker's message.
type Header struct {
	Name string
	// Value may have any bytes.
	Value string
}

// NewMessage returns a message as the producer reads it. The headers with the names of an HTTP submission, in any case of
// letters, set the id, the content type and the options. All others become the job's headers. Of two with one name, the later counts.
func NewMessage(id, contentType string, body []byte, headers []Header) relay.Message {
	m := relay.Message{ID: id, ContentType: contentType, Body: body}
	fields := map[string]string{}
	for _, h := range headers {
		name := strings.ToLower(h.Name)
		option := slices.IndexFunc(joboption.All(), func(o joboption.Option) bool { return strings.EqualFold(o.Header, name) })
		switch {
		case option >= 0 && h.Value != "":
			if m.Options == nil {
				m.Options = map[string]string{}
			}
			m.Options[joboption.All()[option].Field] = h.Value
		case option >= 0, strings.EqualFold(name, ReasonHeader):
		case name == "workpull-id":
			m.ID = cmp.Or(h.Value, id)
		case name == "content-type":
			m.ContentType = cmp.Or(h.Value, contentType)
		default:
			fields[token(strings.TrimPrefix(name, "workpull-header-"))] = printable(h.Value)
		}
	}
	if len(fields) > 0 {
		text, _ := json.Marshal(fields) // strings always encode
		m.Header = string(text)
	}
	if m.ContentType == "" && isDocument(body) { // few publishers set a type, and many handlers need one to parse JSON
		m.ContentType = "application/json"
	}
	return m
}

// token returns a name that an HTTP header can have, for one in lower case. A hyphen replaces each other character.
func token(name string) string {
	return cmp.Or(strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || '0' <= r && r <= '9' || strings.ContainsRune("!#$%&'*+.^_`|~", r) {
			return r
		}
		return '-'
	}, name), "-")
}

// printable returns a value that an HTTP header can carry: bytes as Base64, and a text with control characters as a JSON string.
func printable(value string) string {
	switch {
	case !utf8.ValidString(value):
		return base64.StdEncoding.EncodeToString([]byte(value))
	case strings.ContainsFunc(value, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }):
		quoted, _ := json.Marshal(value) // a string always encodes
		return strings.ReplaceAll(string(quoted), "\x7f", `\u007f`)
	}
	return value
}

// isDocument reports whether a body is a JSON object or array.
func isDocument(body []byte) bool {
	text := bytes.TrimLeft(body, " \t\r\n")
	return len(text) > 0 && (text[0] == '{' || text[0] == '[') && json.Valid(text) && utf8.Valid(text)
}

// TooLarge returns the flaw of a message that the relay does not read, because it exceeds largest.
func TooLarge(size, largest int64) error {
	if size <= relay.MaxMessageBytes {
		return fmt.Errorf("the message has %d bytes; wanted at most %d, or a higher memory limit for the relay", size, largest)
	}
	return fmt.Errorf("the message has %d bytes; wanted a body of at most the Producer's maxJobBytes", size)
}
