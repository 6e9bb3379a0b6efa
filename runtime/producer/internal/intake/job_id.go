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
// IDHeader and the parameter id must be valid and must agree. Earlier releases ignored keyHeader, and a parameter with
// a semicolon or a broken escape, so these never cause a refusal. The first valid one of them becomes the id if the
// request has no other. Each one that is ignored causes a warning.
func jobID(r *http.Request) (id string, notes warnings, err error) {
	type spare struct{ source, id string }
	var spares []spare
	named := append(make([]string, 0, 2), r.Header.Values(IDHeader)...)
	for name, raw := range parameters(r.URL) {
		if name != "id" {
			continue
		}
		switch value, err := url.QueryUnescape(raw); {
		case err != nil:
			notes.add("the query parameter id %.64q was ignored: it has an invalid escape; wanted %%25 for a percent sign", raw)
		case strings.Contains(raw, ";"):
			spares = append(spares, spare{"query parameter id", value})
		default:
			named = append(named, value)
		}
	}
	for _, key := range r.Header.Values(keyHeader) {
		spares = append(spares, spare{"header " + keyHeader, unquoteKey(key)})
	}
	for _, value := range named {
		if err := checkID(value); err != nil {
			return "", notes, err
		}
		if id = named[0]; value != id {
			return "", notes, errors.New("the request has two different ids")
		}
	}
	for _, s := range spares {
		switch err := checkID(s.id); {
		case err != nil:
			notes.add("the %s %.64q was ignored: %s; wanted %s", s.source, s.id, err, wantedID(err))
		case s.id == id:
		case id != "":
			notes.add("the %s %.64q was ignored: the job has another id", s.source, s.id)
		case looksUnset(s.id): // all later jobs with this id would count as duplicates
			notes.add("the %s %.64q was ignored: it looks like a missing value", s.source, s.id)
		default:
			id = s.id
		}
	}
	notes.checkID(id)
	return id, notes, nil
}

// parameters yields the decoded name and the raw value of each query parameter. Unlike
// url.ParseQuery, it leaves none out.
func parameters(u *url.URL) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		for pair := range strings.SplitSeq(u.RawQuery, "&") {
			name, raw, _ := strings.Cut(pair, "=")
			if decoded, err := url.QueryUnescape(name); err == nil {
				name = decoded
			}
			if pair != "" && !yield(name, raw) {
				return
			}
		}
	}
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
	return fmt.Sprintf("one id of at most %d printable characters, in the %s header or the id query parameter", maxIDLength, IDHeader)
}

// checkID refuses an invalid id. The only characters that it refuses are control characters, because HTTP headers and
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
	case strings.HasPrefix(id, workpull.ReservedIDPrefix):
		return fmt.Errorf("ids that begin with %q are reserved", workpull.ReservedIDPrefix)
	}
	return nil
}
