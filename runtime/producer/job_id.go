package producer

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

// keyHeader is the id of a job that has no other.
const keyHeader = "Idempotency-Key"

// jobID is the id that a request names; "" means none.
//
// IDHeader and the parameter id must be valid and agree. Releases have ignored keyHeader, and a
// parameter with a semicolon or a broken escape. So these refuse no request: the first valid one
// is the id if there is no other, and the rest get a warning.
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
		if id = named[0]; value != id {
			return "", notes, errors.New("the request has two different ids")
		}
	}
	if len(named) > 0 {
		if err := checkID(id); err != nil {
			return "", notes, err
		}
	}
	for _, s := range spares {
		switch err := checkID(s.id); {
		case err != nil:
			notes.add("the %s %.64q was ignored: %s", s.source, s.id, err)
		case s.id == id:
		case id != "":
			notes.add("the %s %.64q was ignored: the job has another id", s.source, s.id)
		case missingValue(s.id): // all such jobs but the first would be discarded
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
	if strings.HasPrefix(key, `"`) {
		if text, err := strconv.Unquote(key); err == nil {
			return text
		}
	}
	return key
}

// missingValue reports whether an id ends with what a language prints for a value that is not set.
func missingValue(id string) bool {
	switch id[strings.LastIndexAny(id, "-_:/.")+1:] {
	case "undefined", "null", "NULL", "None", "nil", "<nil>", "NaN", "[object Object]":
		return true
	}
	return false
}

func checkID(id string) error {
	switch {
	case strings.TrimSpace(id) == "":
		return errors.New("the id is blank")
	case utf8.RuneCountInString(id) > maxIDLength:
		return fmt.Errorf("the id is too long: %d characters", utf8.RuneCountInString(id))
	case !utf8.ValidString(id) || strings.ContainsFunc(id, func(r rune) bool { return !unicode.IsPrint(r) }):
		return errors.New("the id contains unprintable characters")
	case strings.HasPrefix(id, workpull.ReservedIDPrefix):
		return fmt.Errorf("ids that begin with %q are reserved", workpull.ReservedIDPrefix)
	}
	return nil
}
