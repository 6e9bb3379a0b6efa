package agent

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/mask"
)

// failureSearch applies failOn to the body that is written to it. A nil search finds no failure.
type failureSearch struct {
	field, cause fieldScanner
	found        string // what has failed
	causeText    string // the field "error", which a long input or log may keep out of the body's end
	end          tail
}

func (f failOn) newSearch() *failureSearch {
	if f.Field == "" {
		return nil
	}
	s := new(failureSearch)
	s.field = fieldScanner{path: strings.Split(f.Field, "."), found: func(value []byte) {
		if f.Value == "" && isSet(value) || f.Value != "" && unquote(value) == f.Value {
			s.found = fmt.Sprintf("%s is %s", f.Field, cmp.Or(f.Value, "set"))
		}
	}}
	s.cause = fieldScanner{path: []string{"error"}, found: func(value []byte) {
		if isSet(value) && string(value) != "true" {
			s.causeText = unquote(value)
		}
	}}
	return s
}

func isSet(value []byte) bool {
	return !slices.Contains([]string{"null", "false", "0", "0.0", `""`, "[]", "{}"}, string(value))
}

func (s *failureSearch) Write(body []byte) (int, error) {
	for _, b := range body {
		s.field.scan(b)
		s.cause.scan(b)
	}
	return s.end.Write(body)
}

// failure returns the reason if the body reports a failure, or else "".
func (s *failureSearch) failure() string {
	if s == nil || s.found == "" {
		return ""
	}
	text := oneLine(s.found + ": " + mask.Text(cmp.Or(s.causeText, s.end.String())))
	return bothEndsOf(strings.TrimSuffix(text, ":"), maxReasonBytes-len("200, but "))
}
