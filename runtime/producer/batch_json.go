package producer

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// checkJSON refuses a line that is not exactly one JSON value, and names the likely cause.
// The other functions of this file need valid JSON.
func checkJSON(line []byte) *reply {
	if json.Valid(line) {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(line))
	err := decoder.Decode(new(json.RawMessage))
	var syntax *json.SyntaxError
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return badInput("the line ends inside a JSON value: it is cut off, or the object has several lines", wantedCompact)
	case errors.As(err, &syntax) && line[0] == '{':
		return badInput(fmt.Sprintf("the line is not JSON: %s, at byte %d", err, syntax.Offset), wantedLine)
	case !bytes.ContainsAny(line[:1], "{[<#/") && bytes.ContainsAny(line, ",;\t"):
		return badInput(fmt.Sprintf("the line is not a JSON object, and looks like CSV: it begins with %.32q", line), wantedTable)
	case line[0] != '{':
		return badInput(fmt.Sprintf("the line is not a JSON object: it begins with %.32q", line), wantedLine)
	}
	rest := bytes.TrimLeft(line[decoder.InputOffset():], jsonSpace)
	if bytes.HasPrefix(rest, []byte("{")) {
		return badInput("the line has several JSON objects", wantedBreaks)
	}
	return badInput(fmt.Sprintf("the object is followed by %.32q", rest), "nothing after the object, not even a comma")
}

// members yields the names and values of an object, in order and with repeated names.
// The values are parts of the object, so a large payload is not copied.
func members(object []byte) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		rest := object[1:]
		for {
			if rest = bytes.TrimLeft(rest, jsonSpace+","); rest[0] == '}' {
				return
			}
			end := valueEnd(rest)
			name := unquote(rest[:end])
			rest = bytes.TrimLeft(rest[end:], jsonSpace+":")
			end = valueEnd(rest)
			if !yield(name, rest[:end]) {
				return
			}
			rest = rest[end:]
		}
	}
}

// valueEnd returns the length of the value at the start of text, which is the rest of an object.
func valueEnd(text []byte) int {
	if text[0] != '"' && text[0] != '{' && text[0] != '[' {
		return bytes.IndexAny(text, jsonSpace+",}")
	}
	for at, depth := 0, 0; ; at++ {
		switch text[at] {
		case '"':
			at = closingQuote(text, at)
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		if depth == 0 {
			return at + 1
		}
	}
}

// closingQuote returns the position of the quote that ends the string which begins at a position. It returns
// the length of text if the string has no end, so it needs no valid JSON.
func closingQuote(text []byte, at int) int {
	for {
		next := bytes.IndexByte(text[at+1:], '"')
		if next < 0 {
			return len(text)
		}
		at += 1 + next
		if backslashes := at - len(bytes.TrimRight(text[:at], `\`)); backslashes%2 == 0 {
			return at
		}
	}
}

func unquote(raw []byte) (text string) {
	if bytes.IndexByte(raw, '\\') < 0 {
		return string(raw[1 : len(raw)-1])
	}
	_ = json.Unmarshal(raw, &text) // it is a valid string
	return text
}

// stringOf returns the value of a field that has to be a string.
func stringOf(what string, raw []byte) (string, *reply) {
	if raw[0] != '"' {
		return "", badInput(what+" is "+kindOf(raw), "a string")
	}
	text := unquote(raw)
	if strings.Contains(text, "\uFFFD") && hasLoneSurrogate(raw) {
		return "", badInput(what+` has half of a surrogate pair, such as \ud83d`, `whole Unicode characters, and binary payloads in "base64"`)
	}
	return text, nil
}

// hasLoneSurrogate reports whether a string has an escape that encoding/json silently replaces with U+FFFD.
func hasLoneSurrogate(raw []byte) bool {
	// unit returns the UTF-16 code unit of the escape at a position, or 0 if none begins there.
	unit := func(at int) rune {
		if !bytes.HasPrefix(raw[at:], []byte(`\u`)) {
			return 0
		}
		n, _ := strconv.ParseUint(string(raw[at+2:at+6]), 16, 16)
		return rune(n)
	}
	for at := 0; at < len(raw); at++ {
		if raw[at] != '\\' {
			continue
		}
		if first := unit(at); utf16.IsSurrogate(first) {
			if at += 6; utf16.DecodeRune(first, unit(at)) == utf8.RuneError {
				return true
			}
		}
		at++
	}
	return false
}

// kindOf names the type of a value.
func kindOf(raw []byte) string {
	switch raw[0] {
	case '{':
		return "an object"
	case '[':
		return "an array"
	case '"':
		return "a string"
	case 't', 'f':
		return "a boolean"
	case 'n':
		return "null"
	}
	return "a number"
}
