package intake

import (
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/workpull/operator/workpull"
)

// keyHeader supplies the job's id if the request names no other.
const keyHeader = "Idempotency-Key"

// jobID returns the id that a request names, or "" if it names none.
//
// IDHeader and the parameter id must be valid and must agree. Libraries add keyHeader unasked, so it never causes a
// refusal. Its first valid value becomes the id if the request has no other. Each one that is ignored causes a warning.
func jobID(r *http.Request) (id string, notes warnings, err error) {
	named := append(make([]string, 0, 2), r.Header.Values(IDHeader)...)
	for name, value := range parameters(r.URL) {
		if name == "id" {
			named = append(named, value)
		}
	}
	for _, value := range named {
		if err := checkID(value); err != nil {
			return "", notes, err
		}
		if id = named[0]; value != id {
			return "", notes, errors.New("the request has two different ids")
		}
	}
	for _, key := range r.Header.Values(keyHeader) {
		key = unquoteKey(key)
		switch err := checkID(key); {
		case err != nil:
			notes.add("the header %s %.64q was ignored: %s; wanted %s", keyHeader, key, err, wantedID(err))
		case key == id:
		case id != "":
			notes.add("the header %s %.64q was ignored: the job has another id", keyHeader, key)
		case looksUnset(key): // all later jobs with this id would count as duplicates
			notes.add("the header %s %.64q was ignored: it looks like a missing value", keyHeader, key)
		default:
			id = key
		}
	}
	notes.checkID(id)
	return id, notes, nil
}

// parameters yields the name and the value of each parameter of a query that has passed checkQuery. Unlike
// url.ParseQuery, it does not allocate.
func parameters(u *url.URL) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for pair := range strings.SplitSeq(u.RawQuery, "&") {
			name, value, _ := strings.Cut(pair, "=")
			name, _ = url.QueryUnescape(name)
			value, _ = url.QueryUnescape(value)
			if pair != "" && !yield(name, value) {
				return
			}
		}
	}
}

// checkQuery refuses a query that cannot be parsed.
func checkQuery(query string) *reply {
	if !strings.ContainsAny(query, "%;") {
		return nil
	}
	if _, err := url.ParseQuery(query); err != nil {
		return badInput(fmt.Sprintf("the query %.64q cannot be parsed: %s", query, err), "percent-encoded values, with %25 for a percent sign and %3B for a semicolon")
	}
	return nil
}

// unquoteKey removes the quotes of a structured field's string (RFC 8941). Most clients send none.
func unquoteKey(key string) string {
	// Unquote replaces invalid bytes, which would make different keys equal.
	if strings.HasPrefix(key, `"`) && utf8.ValidString(key) {
		if text, err := strconv.Unquote(key); err == nil {
			return text
		}
	}
	return key
}

// looksUnset reports whether an id ends with the text that a programming language prints for a missing value.
func looksUnset(id string) bool {
	switch id[strings.LastIndexAny(id, "-_:/.")+1:] {
	case "undefined", "null", "NULL", "None", "nil", "<nil>", "NaN", "[object Object]":
		return true
	}
	return false
}

// notUTF8 is the end of an error message that begins with the name of a value.
const notUTF8 = "is not UTF-8 (Python and Node.js send headers as Latin-1)"

var errIDEncoding = errors.New("the id " + notUTF8)

// wantedID returns the remedy for an error of jobID or checkID.
func wantedID(err error) string {
	if errors.Is(err, errIDEncoding) {
		return "the id as percent-encoded UTF-8 in the query, such as ?id=m%C3%BCller-7"
	}
	return fmt.Sprintf("one id of at most %d printable characters without outer spaces, in the %s header or the id query parameter", maxIDLength, IDHeader)
}

// checkID refuses an invalid id for a new job. It refuses control characters and outer spaces, because HTTP headers and
// environment variables cannot carry all of them to a handler. All other characters are allowed, because real names
// contain invisible characters, and characters that Go's Unicode tables lack.
func checkID(id string) error {
	switch control := strings.IndexFunc(id, unicode.IsControl); {
	case !utf8.ValidString(id):
		return errIDEncoding
	case strings.TrimSpace(id) == "":
		return errors.New("the id is blank")
	case utf8.RuneCountInString(id) > maxIDLength:
		return fmt.Errorf("the id is too long: %d characters", utf8.RuneCountInString(id))
	case control >= 0:
		r, _ := utf8.DecodeRuneInString(id[control:])
		return fmt.Errorf("character %d of the id is the control character %U (%[2]q)", utf8.RuneCountInString(id[:control])+1, r)
	case id[0] == ' ' || id[len(id)-1] == ' ':
		return fmt.Errorf("the id %.64q begins or ends with a space, which would not reach the handler", id)
	case strings.HasPrefix(id, workpull.ReservedIDPrefix):
		return fmt.Errorf("ids that begin with %q are reserved", workpull.ReservedIDPrefix)
	}
	return nil
}
