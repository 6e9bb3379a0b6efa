package agent

import "encoding/json"

// fieldScanner finds the values of one field in a stream of JSON objects, in constant memory. It ignores the text
// between the objects, so it also reads JSON lines and server-sent events. It does not look into arrays.
// A json.Decoder would hold each string whole, such as a video in base64, and would stop at Python's NaN.
type fieldScanner struct {
	path  []string
	found func(value []byte) // gets up to maxTailBytes of JSON, without white space outside its strings

	depth             int // open objects and arrays
	matched           int // the scanner is in the value of this many names of path
	inString, escaped bool
	text              []byte // the field's value so far, or else the bytes since the last delimiter
}

func (s *fieldScanner) scan(b byte) {
	switch {
	case s.inString:
		s.inString, s.escaped = s.escaped || b != '"', !s.escaped && b == '\\'
		s.keep(b)
	case b == '{', b == '[':
		s.depth++
		s.delimit(b)
	case s.depth == 0, b <= ' ':
	case b == ':':
		enters := !s.inField() && s.depth == s.matched+1 && unquote(s.text) == s.path[s.matched]
		s.delimit(b)
		if enters {
			s.matched++
		}
	case b == ',':
		s.endValue(b)
	case b == '}', b == ']':
		s.endValue(b)
		s.depth--
	default:
		s.inString = b == '"'
		s.keep(b)
	}
}

func (s *fieldScanner) inField() bool { return s.matched == len(s.path) }

func (s *fieldScanner) endValue(delimiter byte) {
	if s.depth == s.matched {
		if s.inField() {
			s.found(s.text)
		}
		s.matched--
	}
	s.delimit(delimiter)
}

func (s *fieldScanner) delimit(delimiter byte) {
	if s.inField() {
		s.keep(delimiter)
	} else {
		s.text = s.text[:0]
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
