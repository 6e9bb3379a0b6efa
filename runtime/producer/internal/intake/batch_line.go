package intake

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/rawjson"
	"github.com/workpull/operator/job"
)

const (
	wantedLine    = `one JSON object a line, such as {"id":"mail-7","json":{"to":"ann"}}`
	wantedCompact = "one JSON object a line: convert the file with jq -c . FILE"
	wantedTable   = "kubectl workpull submit PRODUCER -f FILE for a CSV file, or " + wantedLine
	wantedBreaks  = "a line feed after each object: send the file with curl --data-binary, because curl -d removes line breaks"
	wantedBody    = `the payload in exactly one of "json", "text" and "base64", such as {"id":"mail-7","json":{"to":"ann"}}`
	wantedHeader  = `an object of strings, such as "header":{"language":"en"}`
)

// These are the default content types of a line.
const (
	jsonType = "application/json"
	textType = "text/plain; charset=utf-8"
)

// badInput refuses with 400. It shortens the problem, which may quote the input.
func badInput(problem, wanted string) *reply {
	return refusal(http.StatusBadRequest, fmt.Sprintf("%.300s", problem), wanted)
}

// parsedLine has the same parts as a request to POST /v1/jobs, taken from one line of a batch.
type parsedLine struct {
	id          string      // "" means none
	contentType string      // "" means none
	header      http.Header // nil if the line has none
	body        []byte
	options     job.Options
}

// parseLine parses one line of a batch, or refuses it. The result has the line's id even after a refusal, if that id is
// valid.
func parseLine(line inputLine, defaults job.Options) (p parsedLine, refused *reply) {
	p.options = defaults
	if refused = checkSyntax(line); refused != nil {
		return p, refused
	}
	fields := map[string][]byte{}
	misnamed := addFields(fields, line.text)
	if raw, ok := fields["id"]; ok {
		p.id, refused = idOf(raw)
	}
	invalid := p.parseJob(fields, defaults)
	return p, cmp.Or(misnamed, refused, invalid)
}

// parseJob sets all but the id. The valid options are set even after a refusal.
func (p *parsedLine) parseJob(fields map[string][]byte, defaults job.Options) (refused *reply) {
	if p.options, refused = optionsOfLine(fields, defaults); refused != nil {
		return refused
	}
	if p.body, p.contentType, refused = bodyOf(fields); refused != nil {
		return refused
	}
	if raw := fields["contentType"]; present(raw) {
		if p.contentType, refused = headerValue(`"contentType"`, raw); refused != nil {
			return refused
		}
	}
	if raw := fields["header"]; present(raw) {
		p.header = http.Header{}
		refused = addHeaders(p.header, raw)
	}
	return refused
}

// checkSyntax refuses a line that is not one JSON object in UTF-8.
func checkSyntax(line inputLine) *reply {
	switch {
	case line.limit > 0:
		return refusal(http.StatusRequestEntityTooLarge, fmt.Sprintf("the line is longer than %d bytes", line.limit), "a job within the Producer's spec.intake.maxJobBytes, and "+wantedBreaks)
	case line.continues:
		return badInput("the line continues the object of an earlier line", wantedCompact)
	case !utf8.Valid(line.text):
		return badInput("the line is not UTF-8", `a file saved as UTF-8, and binary payloads in "base64"`)
	}
	if refused := checkJSON(line.text); refused != nil {
		return refused
	}
	if line.text[0] != '{' {
		return badInput("the line is "+jsonTypeOf(line.text)+", not an object", wantedBody)
	}
	return nil
}

// addFields adds the known fields of an object to a map, and refuses the first field that is unknown or repeated.
// Decoding into a struct would accept a repeated field, and would ignore the case of its name.
func addFields(fields map[string][]byte, object []byte) (refused *reply) {
	for m := range rawjson.Members(object) {
		name := m.Name
		switch _, repeated := fields[name]; {
		case !repeated && joboption.IsBatchField(name):
			fields[name] = m.Value
		case refused != nil:
		case repeated:
			refused = badInput(fmt.Sprintf("the field %q appears twice", name), "each field once")
		default:
			refused = badInput(fmt.Sprintf("unknown field %.64q", name), `only the fields "id", "contentType", "header"`+optionFields()+`, and `+wantedBody)
		}
	}
	return refused
}

// present reports whether a field has a value. Many encoders write null for a field that is not set.
func present(raw []byte) bool { return raw != nil && string(raw) != "null" }

// idOf returns a line's id, which may be a string or an integer. It refuses null, which would turn deduplication off. A
// null id usually comes from a misspelled field name in the source data.
func idOf(raw []byte) (id string, refused *reply) {
	wanted := fmt.Sprintf(`a string of at most %d printable characters without outer spaces, or an integer, such as "id":"mail-7"`, maxIDLength)
	switch {
	case raw[0] == '"':
		if id, refused = stringOf(`"id"`, raw); refused != nil {
			return "", refused
		}
	case len(bytes.Trim(raw, "-0123456789")) == 0:
		id = string(raw)
	default:
		return "", badInput(fmt.Sprintf("the id is %.64s", raw), wanted)
	}
	if err := checkID(id); err != nil {
		return "", badInput(err.Error(), wanted)
	}
	return id, nil
}

// bodyOf returns the payload of a line, and its default content type.
func bodyOf(fields map[string][]byte) (body []byte, contentType string, refused *reply) {
	given := slices.DeleteFunc([]string{"json", "text", "base64"}, func(name string) bool { return !present(fields[name]) })
	switch {
	case len(given) > 1:
		return nil, "", badInput(fmt.Sprintf("the line has both %q and %q", given[0], given[1]), wantedBody)
	case len(given) == 0 && fields["json"] == nil:
		return nil, "", badInput("the line has no payload", wantedBody)
	case len(given) == 0, given[0] == "json":
		return bytes.Clone(fields["json"]), jsonType, nil
	}
	text, refused := stringOf(`"`+given[0]+`"`, fields[given[0]])
	if refused != nil {
		return nil, "", refused
	}
	if given[0] == "text" {
		return []byte(text), textType, nil
	}
	alphabet := base64.RawStdEncoding
	if strings.ContainsAny(text, "-_") {
		alphabet = base64.RawURLEncoding
	}
	body, err := alphabet.DecodeString(strings.TrimRight(text, "=\r\n"))
	if err != nil {
		return nil, "", badInput(`"base64" is invalid: `+err.Error(), "standard or URL-safe base64, with or without padding")
	}
	return body, "", nil
}

// addHeaders converts the members of a line's field "header" to the HTTP headers of a single submission. It refuses
// names and values that HTTP could not carry, because the agent passes them on in HTTP headers and environment
// variables.
func addHeaders(to http.Header, object []byte) *reply {
	if object[0] == '[' && bytes.TrimLeft(object[1:], jsonSpace)[0] == ']' { // PHP writes an empty map as []
		return nil
	}
	if object[0] != '{' {
		return badInput(`"header" is `+jsonTypeOf(object), wantedHeader)
	}
	count := 0
	for m := range rawjson.Members(object) {
		name, raw := m.Name, m.Value
		if count++; count > maxFields {
			return badInput(fmt.Sprintf(`"header" has more than %d names`, maxFields), fmt.Sprintf("at most %d names", maxFields))
		}
		if name == "" || len(name) > maxFieldBytes || strings.ContainsFunc(name, outsideToken) {
			return badInput(fmt.Sprintf("the header name %.64q is invalid", name), `a name of ASCII letters, digits and hyphens, such as "reply-to"`)
		}
		value, refused := string(raw), (*reply)(nil) // a number or a boolean stays as it is written
		if got := jsonTypeOf(raw); got != "a number" && got != "a boolean" {
			value, refused = headerValue(`the header "`+name[:min(len(name), 64)]+`"`, raw)
		}
		if refused != nil {
			return refused
		}
		key := http.CanonicalHeaderKey(FieldPrefix + name)
		if len(to[key]) > 0 {
			return badInput(fmt.Sprintf("the header %.64q appears twice", name), "each name once, whatever the case of its letters")
		}
		to[key] = []string{value}
	}
	return nil
}

// outsideToken reports whether a character is forbidden in the name of an HTTP header (RFC 9110, section 5.6.2).
func outsideToken(r rune) bool {
	return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, r)
}

// headerValue returns a string as an HTTP server would read it from a header.
func headerValue(what string, raw []byte) (string, *reply) {
	value, refused := stringOf(what, raw)
	if at := strings.IndexFunc(value, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f }); at >= 0 {
		return "", badInput(fmt.Sprintf("%s has the control character %q", what, value[at]), "a value without line breaks or other control characters")
	}
	return strings.Trim(value, " \t"), refused
}
