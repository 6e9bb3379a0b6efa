package relay

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/httpapi"
)

// MaxMessageBytes is the size above which a source need not read a message, because no producer would accept it.
// It is the highest value of a Producer's maxJobBytes, and room for the headers.
const MaxMessageBytes = 15<<20 + 64<<10

// Message is a job as its source has it. The producer checks the id, the body and the options, and its words become the reason of a refusal.
type Message struct {
	// ID becomes the job's id. It must be the same each time that the message comes.
	ID          string
	Body        []byte
	ContentType string
	// Header is a JSON object, or empty.
	Header string
	// RowKind becomes the header joboption.RowKindHeader, unless it is empty or repeats the header kind.
	RowKind string
	// Options has the text of each job option that is set, by its field name in a batch line.
	Options map[string]string
	// Flaw, if set, is the reason for which the source itself refuses the message.
	Flaw error
	// Warnings say what the job lacks of the message, or has in another form.
	Warnings []string
}

// maxWarnings bounds the warnings of one message.
const maxWarnings = 8

// Warn adds a warning.
func (m *Message) Warn(format string, args ...any) {
	if len(m.Warnings) < maxWarnings {
		m.Warnings = append(m.Warnings, fmt.Sprintf(format, args...))
	}
}

// SetOption sets the text of a job option.
func (m *Message) SetOption(field, text string) {
	if m.Options == nil {
		m.Options = map[string]string{}
	}
	m.Options[field] = text
}

// ParseTime reads a date or a time in the usual forms of ISO 8601. It returns one without a zone as if it were in UTC,
// and the zero time for any other text.
func ParseTime(text string) (_ time.Time, zoned bool) {
	text = strings.ReplaceAll(strings.Replace(strings.ToUpper(text), " ", "T", 1), " ", "")
	for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		for _, zone := range []string{"Z07:00", "", "Z0700", "Z07", "UTC"} {
			if at, err := time.Parse(layout+zone, text); err == nil {
				return at, zone != ""
			}
		}
	}
	return time.Time{}, false
}

// Verdict says what a source must do with a message.
type Verdict int

const (
	// Keep means that the message must be submitted again later. It may or may not be a job already.
	Keep Verdict = iota
	// Remove means that the producer has stored a job with the message's id, now or earlier.
	Remove
	// SetAside means that the producer would refuse the message each time.
	SetAside
)

// Outcome is the result of submitting one message.
type Outcome struct {
	Verdict Verdict
	// Reason says why a message is set aside.
	Reason string
}

// line mends the message. It returns it as a line of a batch, or the reason why it cannot be one.
func (m *Message) line() (httpapi.Line, error) {
	if m.mend(); m.Flaw != nil {
		return httpapi.Line{}, m.Flaw
	}
	const room = 64 // for the names of the usual fields
	text := make([]byte, 0, room+len(m.ID)+len(m.ContentType)+len(m.Header)+base64.StdEncoding.EncodedLen(len(m.Body)))
	text, err := appendField(append(text, '{'), "id", m.ID)
	if err == nil && m.ContentType != "" {
		text, err = appendField(text, "contentType", m.ContentType)
	}
	for name, value := range m.Options {
		if err == nil {
			text, err = appendField(text, name, value)
		}
	}
	if err != nil {
		return httpapi.Line{}, err
	}
	if m.Header != "" {
		text = append(append(append(text, `"header":`...), m.Header...), ',')
	}
	text = base64.StdEncoding.AppendEncode(append(text, `"base64":"`...), m.Body)
	return httpapi.Line{ID: m.ID, Text: append(text, `"}`...)}, nil
}

// appendField appends a member of an object, and a comma. The name must need no escapes.
func appendField(text []byte, name, value string) ([]byte, error) {
	if !utf8.ValidString(value) { // JSON would replace the invalid bytes
		return nil, fmt.Errorf("%s is %.64q; wanted UTF-8", name, value)
	}
	quoted, _ := json.Marshal(value) // a string always encodes
	text = append(append(append(text, '"'), name...), `":`...)
	return append(append(text, quoted...), ','), nil
}
