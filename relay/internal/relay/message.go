package relay

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/workpull/operator/internal/httpapi"
)

// MaxMessageBytes is the size above which a source need not read a message, because no producer would accept it.
// It is the highest value of a Producer's maxJobBytes, and room for the headers.
const MaxMessageBytes = 15<<20 + 64<<10

// Message is a job as its source has it. The producer checks the values, and its words become the reason of a refusal.
type Message struct {
	// ID becomes the job's id. It must be the same each time that the message comes.
	ID          string
	Body        []byte
	ContentType string
	// Header is a JSON object, or empty.
	Header string
	// Options has the text of each job option that is set, by its field name in a batch line.
	Options map[string]string
	// Flaw, if set, is the reason for which the source itself refuses the message.
	Flaw error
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

// line returns the message as a line of a batch, or the reason why it cannot be one.
func (m *Message) line() (httpapi.Line, error) {
	if m.Flaw != nil {
		return httpapi.Line{}, m.Flaw
	}
	texts := map[string]string{"id": m.ID}
	if m.ContentType != "" {
		texts["contentType"] = m.ContentType
	}
	for name, value := range m.Options {
		texts[name] = value
	}
	fields := make(map[string]any, len(texts)+1)
	for name, value := range texts {
		if !utf8.ValidString(value) { // JSON would replace the invalid bytes
			return httpapi.Line{}, fmt.Errorf("%s is %.64q; wanted UTF-8", name, value)
		}
		fields[name] = value
	}
	if m.Header != "" {
		fields["header"] = json.RawMessage(m.Header)
	}
	object, err := json.Marshal(fields)
	if err != nil {
		return httpapi.Line{}, errors.New(`the headers are not JSON; wanted an object such as {"language":"en"}`)
	}
	// The body is appended by hand, because json.Marshal would copy it twice.
	const before, after = `,"base64":"`, `"}`
	text := make([]byte, 0, len(object)+len(before)+base64.StdEncoding.EncodedLen(len(m.Body))+len(after))
	text = append(append(text, object[:len(object)-1]...), before...)
	text = append(base64.StdEncoding.AppendEncode(text, m.Body), after...)
	return httpapi.Line{ID: m.ID, Text: text}, nil
}
