package intake

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/workpull/operator/internal/rawjson"
)

// checkJSON refuses a line that is not exactly one JSON value, and names the likely cause.
// The other functions of this file need valid JSON.
func checkJSON(line []byte) *reply {
	if rawjson.Valid(line) {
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

// stringOf returns the value of a field that has to be a string.
func stringOf(what string, raw []byte) (string, *reply) {
	if raw[0] != '"' {
		return "", badInput(what+" is "+jsonTypeOf(raw), "a string")
	}
	text := rawjson.Unquote(raw)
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

// jsonTypeOf names the type of a value.
func jsonTypeOf(raw []byte) string {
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
