package jobfile

import (
	"bytes"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/rawjson"
)

// batchFields returns the name of an object's batch payload, or "", and the names that a batch line cannot have.
func batchFields(object []byte) (payload string, other []string) {
	for f := range rawjson.Members(object) {
		switch {
		case payload == "" && (f.Name == "json" || (f.Name == "text" || f.Name == "base64") && f.Value[0] == '"'):
			payload = f.Name
		case !joboption.IsBatchField(f.Name):
			other = append(other, f.Name)
		}
	}
	return payload, other
}

// everydayFields are the options whose names plain data often has. They do not make an object a batch line.
var everydayFields = []string{joboption.Lane().Field, joboption.UniqueKey().Field, joboption.Tag().Field, joboption.After().Field}

// everydayField returns the first of everydayFields in an object, or "".
func everydayField(object []byte) string {
	for f := range rawjson.Members(object) {
		if slices.Contains(everydayFields, f.Name) {
			return f.Name
		}
	}
	return ""
}

// set takes a field of a batch line, if that is one of the ties. The producer checks the value.
func (t *Ties) set(f rawjson.Member) {
	var tie *string
	switch f.Name {
	case "uniqueKey":
		tie = &t.UniqueKey
	case "tag":
		tie = &t.Tag
	case "after":
		tie = &t.After
	}
	switch {
	case tie == nil, string(f.Value) == "null":
	case f.Value[0] == '"':
		*tie = strings.TrimSpace(rawjson.Unquote(f.Value))
	default:
		*tie = string(f.Value)
	}
}

// isTooLarge reports whether a field of a batch line is a payload of more than MaxPayloadBytes.
func isTooLarge(f rawjson.Member) bool {
	switch {
	case len(f.Value) <= MaxPayloadBytes:
		return false
	case f.Name == "text" && f.Value[0] == '"':
		return len(rawjson.Unquote(f.Value)) > MaxPayloadBytes
	case f.Name == "base64" && f.Value[0] == '"':
		text := strings.TrimRight(rawjson.Unquote(f.Value), "=\r\n")
		return base64.RawStdEncoding.DecodedLen(len(text)-strings.Count(text, "\n")-strings.Count(text, "\r")) > MaxPayloadBytes
	}
	return f.Name == "json"
}

// optionField returns the name of an object's first field that may mean an option, such as runAt or run_at, or "".
// The everydayFields count only among batch lines.
func optionField(object []byte, batch bool) string {
	for f := range rawjson.Members(object) {
		letters := strings.ReplaceAll(strings.ReplaceAll(f.Name, "_", ""), "-", "")
		for _, option := range joboption.All() {
			if strings.EqualFold(letters, option.Field) && (batch || !slices.Contains(everydayFields, option.Field)) {
				return f.Name
			}
		}
	}
	return ""
}

// wrapped finds what could be a list of jobs, down to a depth: an array of objects or arrays, or an object's only field if that is an array.
func wrapped(object []byte, depth int) (name string, ok bool) {
	for f := range rawjson.Members(object) {
		only := len(f.Text) == len(object)-len("{}")
		if f.Value[0] == '[' && (only || f.Value[1] == '{' || f.Value[1] == '[') {
			return f.Name, true
		}
		if depth > 1 {
			if name, ok := wrapped(f.Value, depth-1); ok {
				return f.Name + "." + name, true
			}
		}
	}
	return "", false
}

// couldBeTable reports whether each field of an object could be a column or a row, as pandas and R write them:
// all are lists, or all are objects that begin with the same name and have several values together.
func couldBeTable(object []byte) bool {
	var start []byte // of each field's value
	values := 0
	for f := range rawjson.Members(object) {
		own := f.Value[:1]
		if bytes.HasPrefix(f.Value, []byte(`{"`)) {
			own = f.Value[:bytes.Index(f.Value, []byte(`":`))+1]
			for range rawjson.Members(f.Value) {
				values++
			}
		} else if f.Value[0] != '[' {
			return false
		}
		if start != nil && !bytes.Equal(own, start) {
			return false
		}
		start = own
	}
	return string(start) == "[" || values > 1
}
