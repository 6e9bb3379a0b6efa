package manifest

import (
	"bytes"
	"regexp"
)

// objectStart matches the fields that each object has once, at the start of a line.
var objectStart = regexp.MustCompile(`(?m)^(apiVersion|kind):`)

// secondObject returns the number of the line at which a document repeats such a field, or 0. Like kubectl, the parser
// keeps the last value, so a forgotten --- makes the first object vanish.
func secondObject(document []byte) int {
	seen := map[string]bool{}
	for _, at := range objectStart.FindAllIndex(document, 3) {
		field := string(document[at[0]:at[1]])
		if seen[field] {
			return bytes.Count(document[:at[0]], []byte("\n")) + 1
		}
		seen[field] = true
	}
	return 0
}

// lineCounter finds the documents of a file, in their order.
type lineCounter struct {
	rest  []byte
	lines int // before rest
}

// before returns the number of lines before the next document.
func (c *lineCounter) before(document []byte) int {
	document = bytes.TrimSuffix(document, []byte("\n")) // the library adds one to the file's last line
	skipped, rest, found := bytes.Cut(c.rest, document)
	if !found {
		return c.lines
	}
	before := c.lines + bytes.Count(skipped, []byte("\n"))
	c.rest, c.lines = rest, before+bytes.Count(document, []byte("\n"))
	return before
}
