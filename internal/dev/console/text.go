package console

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"unicode"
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

// readable rewrites such a line as `LEVEL message key=value`. It returns other lines unchanged.
func readable(line string) string {
	if !slogStart.MatchString(line) || !json.Valid([]byte(line)) {
		return line
	}
	// The line is a valid object, so the decoder cannot fail.
	fields := json.NewDecoder(strings.NewReader(line))
	_, _ = fields.Token()
	var words []string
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
		case text == "" || strings.ContainsAny(text, ` "=`):
			words = append(words, name+"="+string(value))
		default:
			words = append(words, name+"="+text)
		}
	}
	return strings.Join(words, " ")
}
