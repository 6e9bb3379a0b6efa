package jobfile

import (
	"bytes"
	"encoding/json"
	"iter"
	"strings"

	"github.com/workpull/operator/internal/joboption"
)

// field is a member of a JSON object.
type field struct {
	name   string
	value  []byte
	member []byte // "name":value, as it is written
}

// fields yields the members of a valid, compact JSON object in order, and nothing for other values.
// Decoding into a map would lose the order and repeated names.
func fields(object []byte) iter.Seq[field] {
	return func(yield func(field) bool) {
		start, colon, depth, quoted := 1, 0, 0, false
		for i := 1; i < len(object) && object[0] == '{'; i++ {
			switch c := object[i]; {
			case c == '\\':
				i++
			case c == '"':
				quoted = !quoted
			case quoted:
			case depth == 0 && c == ':':
				colon = i
			case depth == 0 && colon > start && (c == ',' || c == '}'):
				if !yield(field{unquote(object[start:colon]), object[colon+1 : i], object[start:i]}) {
					return
				}
				start = i + 1
			case c == '{' || c == '[':
				depth++
			case c == '}' || c == ']':
				depth--
			}
		}
	}
}

// unquote decodes a valid JSON string.
func unquote(quoted []byte) string {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return string(quoted[1 : len(quoted)-1])
	}
	var s string
	_ = json.Unmarshal(quoted, &s)
	return s
}

// batchFields returns the name of an object's batch payload, or "", and the names that a batch line cannot have.
func batchFields(object []byte) (payload string, other []string) {
	for f := range fields(object) {
		switch {
		case payload == "" && (f.name == "json" || (f.name == "text" || f.name == "base64") && f.value[0] == '"'):
			payload = f.name
		case !joboption.IsBatchField(f.name):
			other = append(other, f.name)
		}
	}
	return payload, other
}

// optionField returns the name of an object's first field that may mean an option, such as runAt or run_at, or "".
func optionField(object []byte) string {
	for f := range fields(object) {
		letters := strings.ReplaceAll(strings.ReplaceAll(f.name, "_", ""), "-", "")
		for _, option := range joboption.All() {
			if strings.EqualFold(letters, option.Field) {
				return f.name
			}
		}
	}
	return ""
}

// wrapped finds what could be a list of jobs, down to a depth: an array of objects or arrays, or an object's only field if that is an array.
func wrapped(object []byte, depth int) (name string, ok bool) {
	for f := range fields(object) {
		only := len(f.member) == len(object)-len("{}")
		if f.value[0] == '[' && (only || f.value[1] == '{' || f.value[1] == '[') {
			return f.name, true
		}
		if depth > 1 {
			if name, ok := wrapped(f.value, depth-1); ok {
				return f.name + "." + name, true
			}
		}
	}
	return "", false
}

// couldBeTable reports whether each field of an object could be a column or a row, as pandas and R write them.
func couldBeTable(object []byte) (could bool) {
	for f := range fields(object) {
		if could = f.value[0] == '{' || f.value[0] == '['; !could {
			break
		}
	}
	return could
}
