package main

import (
	"regexp"
	"strings"
)

// literal matches the parts of a comment that a page shows as code.
var literal = regexp.MustCompile(strings.Join([]string{
	"`[^`]+`",
	`"[^"]+"`,
	`\w+://\S*\w`,                    // a URL
	`[\w-]*<\w+>[\w<>-]*`,            // a pattern such as workpull-<namespace>
	`\b[a-z]\w*(\.[a-z]\w*)+(/\w+)?`, // a field path or a label
	`\b[a-z]{2,}[A-Z]\w*`,            // a field
	`\b[A-Za-z]+_\w+`,                // a variable or a label value
}, "|"))

// prose turns a comment into Markdown on one line, which a table cell can hold.
func prose(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	text = literal.ReplaceAllStringFunc(text, func(word string) string { return code(strings.Trim(word, "`\"")) })
	return escape(text)
}

// escape keeps Markdown from interpreting a text, except for its backquotes.
func escape(text string) string {
	parts := strings.Split(text, "`")
	for i := 0; i < len(parts); i += 2 { // outside code
		parts[i] = strings.NewReplacer("*", `\*`, "<", "&lt;").Replace(parts[i])
	}
	return strings.ReplaceAll(strings.Join(parts, "`"), "|", `\|`)
}

// sentence turns a flag's usage text into a sentence.
func sentence(usage string) string {
	return strings.ToUpper(usage[:1]) + strings.TrimSuffix(usage[1:], ".") + "."
}

func code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

func codes(separator string, texts []string) string {
	out := make([]string, len(texts))
	for i, text := range texts {
		out[i] = code(text)
	}
	return strings.Join(out, separator)
}

// anchor returns the fragment that GitHub gives a heading.
func anchor(heading string) string {
	return strings.NewReplacer(" ", "-", ".", "", "[", "", "]", "").Replace(strings.ToLower(heading))
}
