package broker

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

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
			m.SetOption(joboption.All()[option].Field, h.Value)
		case option >= 0, strings.EqualFold(name, ReasonHeader):
		case name == "workpull-id":
			m.ID = cmp.Or(h.Value, id)
		case name == "content-type":
			m.ContentType = cmp.Or(h.Value, contentType)
		default:
			fields[relay.HeaderName(strings.TrimPrefix(name, "workpull-header-"))] = relay.HeaderValue(h.Value)
		}
	}
	if len(fields) > 0 {
		text, _ := json.Marshal(fields) // strings always encode
		m.Header = string(text)
	}
	if m.ContentType == "" { // few publishers set a type, and many handlers need one to parse JSON
		m.ContentType = relay.DefaultType(body)
	}
	if at, runAt := celeryTime(fields, body), joboption.RunAt().Field; m.Options[runAt] == "" && at.After(time.Now()) {
		m.SetOption(runAt, at.Format(time.RFC3339Nano))
	}
	return m
}

// TooLarge returns the flaw of a message that the relay does not read, because it exceeds largest.
func TooLarge(size, largest int64) error {
	if size <= relay.MaxMessageBytes {
		return fmt.Errorf("the message has %d bytes; wanted at most %d, or a higher memory limit for the relay", size, largest)
	}
	return fmt.Errorf("the message has %d bytes; wanted a body of at most the Producer's maxJobBytes", size)
}
