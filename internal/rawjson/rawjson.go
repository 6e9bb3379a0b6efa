// Package rawjson splits valid JSON without decoding it. Decoding an object into a map would lose the order of
// its members and repeated names, and would copy large values.
package rawjson

import (
	"bytes"
	"iter"

	"github.com/go-json-experiment/json/jsontext"
)

// Space has the characters that JSON allows between its tokens.
const Space = " \t\r\n"

// Valid answers as json.Valid does, in a fraction of its time.
func Valid(text []byte) bool {
	return jsontext.Value(text).IsValid(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

// Member is one name and value of an object. Value and Text share their memory with the object.
type Member struct {
	Name  string
	Value []byte
	// Text is the whole member, "name":value, exactly as it is written.
	Text []byte
}

// Members yields the members of an object, in order and with repeated names. It yields nothing for
// other values. The value must be valid JSON without leading space, or empty.
func Members(value []byte) iter.Seq[Member] {
	return func(yield func(Member) bool) {
		rest, isObject := bytes.CutPrefix(value, []byte("{"))
		for isObject {
			member := bytes.TrimLeft(rest, Space+",")
			if member[0] == '}' {
				return
			}
			nameEnd := valueEnd(member)
			rest = bytes.TrimLeft(member[nameEnd:], Space+":")
			end := valueEnd(rest)
			if !yield(Member{Unquote(member[:nameEnd]), rest[:end], member[:len(member)-len(rest)+end]}) {
				return
			}
			rest = rest[end:]
		}
	}
}

// valueEnd returns the length of the value at the start of text. The text must continue to the end of the enclosing
// object.
func valueEnd(text []byte) int {
	if text[0] != '"' && text[0] != '{' && text[0] != '[' {
		return bytes.IndexAny(text, Space+",}")
	}
	for at, depth := 0, 0; ; at++ {
		switch text[at] {
		case '"':
			at = ClosingQuote(text, at)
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

// ClosingQuote returns the index of the quote that closes a string, given the index of its opening quote. It returns
// the length of text if the string is not closed, so text need not be valid JSON.
func ClosingQuote(text []byte, at int) int {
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

// Unquote decodes a valid JSON string.
func Unquote(raw []byte) string {
	if bytes.IndexByte(raw, '\\') < 0 {
		return string(raw[1 : len(raw)-1])
	}
	text, _ := jsontext.AppendUnquote(nil, raw) // the only error is half of a surrogate pair, which becomes U+FFFD
	return string(text)
}
