package intake

import "github.com/workpull/operator/internal/rawjson"

// nesting tracks a JSON value that spans several lines, so that an object inside it is not mistaken for a job.
type nesting struct {
	depth  int  // the number of open brackets
	last   byte // the last byte of the previous line
	indent int  // the indentation of the line that began the value, in bytes
}

// follow takes the next line, without surrounding space, and reports whether it continues a value
// that an earlier line left open. An object that cannot continue the value begins a new one, so
// the jobs after a line that was cut off are still accepted.
func (n *nesting) follow(text []byte, indent int) (continues bool) {
	wantsValue := n.last == ':' || n.last == '[' || n.last == ',' && n.depth > 1
	if continues = n.depth > 0 && (text[0] != '{' || wantsValue || indent > n.indent); !continues {
		n.depth, n.indent = 0, indent
	}
	quoted := false
	for at := 0; at < len(text); at++ {
		switch text[at] {
		case '"':
			at = rawjson.ClosingQuote(text, at)
			quoted = at == len(text)
		case '\\':
			at++
		case '{', '[':
			n.depth++
		case '}', ']':
			n.depth--
		}
	}
	if n.last = text[len(text)-1]; quoted { // a string cannot go on in the next line
		n.last = '"'
	}
	return continues
}
