package relay

import (
	"bytes"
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
		buffer := bytes.NewBuffer(append(text, `"header":`...))
		if json.Compact(buffer, []byte(m.Header)) != nil { // it also removes line breaks
			return httpapi.Line{}, errors.New(`the headers are not JSON; wanted an object such as {"language":"en"}`)
		}
		text = append(buffer.Bytes(), ',')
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
