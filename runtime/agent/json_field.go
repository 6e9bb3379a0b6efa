package agent

import "encoding/json"

// fieldScanner finds the values of one field in a stream of JSON objects, in constant memory. It ignores the text
// between the objects, so it also reads JSON lines and server-sent events. A path leads into each item of an array.
// A json.Decoder would hold each string whole, such as a video in base64, and would stop at Python's NaN.
type fieldScanner struct {
	path  []string
	found func(value []byte) // gets up to maxTailBytes of JSON, without white space outside its strings

	depth             int // open objects, and open arrays inside the field
	matched           int // the scanner is in the value of this many names of path
	inString, escaped bool
	last              byte   // outside strings, and not white space
	text              []byte // the field's value so far, or else the last string
}

func (s *fieldScanner) scan(b byte) {
	if s.breaksJSON(b) { // the open brace was part of a text, or its line was cut off
		s.depth, s.matched, s.inString, s.escaped = 0, 0, false, false
	}
	switch {
	case s.inString:
		s.inString, s.escaped = s.escaped || b != '"', !s.escaped && b == '\\'
		s.keep(b)
		return
	case b <= ' ', s.depth == 0 && b != '{':
		return
	case s.matched == len(s.path):
		s.scanField(b)
	default:
		s.scanObject(b)
	}
	s.inString, s.last = b == '"', b
}

// breaksJSON reports whether b cannot follow in JSON. It checks only bytes with which a line, an event's data or an object begins.
func (s *fieldScanner) breaksJSON(b byte) bool {
	if s.inString {
		return b == '\n'
	}
	return b == ':' && s.last != '"' || b == '{' && s.last != ':' && s.last != ',' && s.last != '['
}

func (s *fieldScanner) scanObject(b byte) {
	switch b {
	case '{':
		s.depth++
	case '}':
		s.depth--
	case '"':
		s.text = append(s.text[:0], b)
	case ':':
		if s.matched = min(s.matched, s.depth-1); s.matched == s.depth-1 && unquote(s.text) == s.path[s.matched] {
			s.matched++
		}
		s.text = s.text[:0]
	}
}

func (s *fieldScanner) scanField(b byte) {
	if s.depth == s.matched && (b == ',' || b == '}' || b == ']') {
		s.found(s.text)
		s.matched--
	}
	switch s.keep(b); b {
	case '{', '[':
		s.depth++
	case '}', ']':
		s.depth--
	}
}

func (s *fieldScanner) keep(b byte) {
	if len(s.text) < maxTailBytes {
		s.text = append(s.text, b)
	}
}

// unquote returns the text of a JSON string, and any other value as it is.
func unquote(value []byte) string {
	text := string(value)
	_ = json.Unmarshal(value, &text) // it sets text only for a string
	return text
}
