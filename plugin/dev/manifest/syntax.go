package manifest

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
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

// remedies has the usual cure for each message of the YAML library.
var remedies = []struct{ message, remedy string }{
	{"expected alphabetic or numeric character", quoteStar},
	{"unknown anchor", quoteStar + ", unless it is an alias"},
	{"cannot start any token", `indent with spaces and not with tabs, and put a value that begins with @, % or a backtick in quotes, as in cron: "@daily"`},
	{"found a tab character", "indent with spaces and not with tabs"},
	{"mapping values are not allowed", `check the line's indentation, and put a value that contains ": " in quotes`},
	{"did not find expected key", "check the indentation and the quotes of the lines that follow"},
	{"did not find expected '-' indicator", "check the indentation of the list's items"},
	{"did not find expected ',' or", "close each bracket, and put a value that contains a comma, a bracket or ? in quotes"},
	{"could not find expected ':'", "put a colon and a space between each name and its value"},
	{"unexpected end of stream", "close each quote"},
	{"unknown escape character", "put a text with a backslash in single quotes"},
}

const quoteStar = `put a value that begins with * or & in quotes, as in cron: "*/5 * * * *"`

// withRemedy adds to an error of the YAML library what to do about it.
func withRemedy(err error) error {
	for _, r := range remedies {
		if strings.Contains(err.Error(), r.message) {
			return fmt.Errorf("%w: %s", err, r.remedy)
		}
	}
	return err
}
