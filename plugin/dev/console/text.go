package console

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

var colors = regexp.MustCompile("\x1b\\[[0-9;]*m")

// Printable removes colors and escapes control characters other than tab, so that a text cannot move the cursor.
func Printable(text string) string {
	var out strings.Builder
	for _, r := range colors.ReplaceAllString(text, "") {
		if unicode.IsControl(r) && r != '\t' {
			out.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		} else {
			out.WriteRune(r)
		}
	}
	return out.String()
}

// slogStart matches the first fields of a line from slog's JSON handler, which producers and workers use.
var slogStart = regexp.MustCompile(`^\{"time":"[^"]*","level":"[A-Z]+","msg":"`)

// readable rewrites such a line as `LEVEL message key=value`. Values of several lines follow it, indented. Other lines
// are returned unchanged.
func readable(line string) []string {
	if !slogStart.MatchString(line) || !json.Valid([]byte(line)) {
		return []string{line}
	}
	// The line is a valid object, so the decoder cannot fail.
	fields := json.NewDecoder(strings.NewReader(line))
	_, _ = fields.Token()
	var words, below []string
	for position := 0; fields.More(); position++ {
		token, _ := fields.Token()
		name, _ := token.(string)
		var value json.RawMessage
		_ = fields.Decode(&value)
		var text string
		_ = json.Unmarshal(value, &text) // stays empty for other types
		switch {
		case position == 0: // the time
		case position <= 2: // the level and the message
			words = append(words, text)
		case strings.Contains(text, "\n"):
			first, rest, _ := strings.Cut(strings.TrimRight(text, "\n"), "\n")
			words = append(words, name+"="+strconv.Quote(first))
			for line := range strings.Lines(rest) {
				below = append(below, "    "+strings.TrimSuffix(line, "\n"))
			}
		case text == "" || strings.ContainsAny(text, ` "=`):
			words = append(words, name+"="+string(value))
		default:
			words = append(words, name+"="+text)
		}
	}
	return append([]string{strings.Join(words, " ")}, below...)
}

// Wrap breaks a text between words, into lines of at most width characters. A longer word keeps its length.
func Wrap(text string, width int) (lines []string) {
	for word := range strings.FieldsSeq(text) {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}
