//go:build e2e

package released

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

type outcome struct {
	status         int
	stdout, stderr string
}

var (
	// varying matches the paths of JSON values that are written for people, or that differ from run to run.
	varying = regexp.MustCompile(`\.(error|wanted|message|[wW]arnings|worker|host|identity|demand|next|\w+PerSecond)$`)
	// moment matches a time.
	moment = regexp.MustCompile(`^\d{4}-\d\d-\d\dT[\d:.]+Z$`)
)

// differences returns what would break a script that expects this outcome.
func (o outcome) differences(got outcome) []string {
	if o.status != got.status {
		return []string{fmt.Sprintf("the exit status was %d, and is %d: %s", o.status, got.status, strings.TrimSpace(got.stderr))}
	}
	return compare("stdout", o.lines(), got.lines())
}

// lines returns the lines of stdout, and decodes those that are JSON objects.
func (o outcome) lines() (all []any) {
	for line := range strings.Lines(o.stdout) {
		var object map[string]any
		if json.Unmarshal([]byte(line), &object) == nil {
			all = append(all, object)
		} else {
			all = append(all, line)
		}
	}
	return all
}

func compare(path string, want, got any) (differences []string) {
	if varying.MatchString(path) && (want == nil || reflect.TypeOf(want) == reflect.TypeOf(got)) {
		return nil
	}
	switch want := want.(type) {
	case map[string]any:
		if got, ok := got.(map[string]any); ok {
			for _, name := range slices.Sorted(maps.Keys(want)) {
				differences = append(differences, compare(path+"."+name, want[name], got[name])...)
			}
			return differences
		}
	case []any:
		if got, ok := got.([]any); ok && len(got) == len(want) {
			for i := range want {
				differences = append(differences, compare(fmt.Sprintf("%s[%d]", path, i), want[i], got[i])...)
			}
			return differences
		}
	default:
		if want == got || moment.MatchString(fmt.Sprint(want)) && moment.MatchString(fmt.Sprint(got)) {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s was %.300q, and is %.300q", path, fmt.Sprint(want), fmt.Sprint(got))}
}

func TestOnlyBreaksAreDifferences(t *testing.T) {
	for _, c := range []struct {
		was, is string
		breaks  int
	}{
		{`{"a":[{"b":1}]}`, `{"a":[{"b":1,"c":2}],"d":3}`, 0},
		{`{"error":"a","due":"2026-01-01T00:00:00Z"}`, `{"error":"b","due":"2027-01-01T00:00:00.5Z"}`, 0},
		{`{"error":"a","due":"2026-01-01T00:00:00Z"}`, `{"due":1}`, 2},
		{`{"a":1,"b":[1],"c":{"d":true}}`, `{"a":"1","b":[1,2],"c":{}}`, 3},
		{`payload {"a":1}`, `payload {"a":1,"b":2}`, 1},
		{"", "{}", 1},
	} {
		assert.Len(t, outcome{stdout: c.was}.differences(outcome{stdout: c.is}), c.breaks, c.is)
	}
	assert.Len(t, outcome{}.differences(outcome{status: 1}), 1)
}
