package producer

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// warns requires one warning for each of the texts, in their order.
func warns(t *testing.T, answer string, texts ...string) {
	t.Helper()
	var told struct{ Warnings []string }
	require.NoError(t, json.Unmarshal([]byte(answer), &told))
	require.Len(t, told.Warnings, len(texts), answer)
	for n, text := range texts {
		require.Regexp(t, text, told.Warnings[n])
	}
}

func TestWhatIsIgnoredIsNamed(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	t.Run("in a submission", r.warnsOfASubmission)
	t.Run("on other routes", r.warnsOnOtherRoutes)
	t.Run("once in a batch", r.warnsOfHeaderNamesOnce)
	t.Run("within bounds", r.warnsWithinBounds)
}

func (r *running) warnsOfASubmission(t *testing.T) {
	const key, generated = "Idempotency-Key", ""
	type list = []string
	for name, test := range map[string]struct {
		query    string
		header   list
		id       string
		warnings list
	}{
		"ordinary":                  {"id=plain&", list{FieldPrefix + "Lang", "en", "X-Request-Id", "7", "Traceparent", "00-a", "Tracestate", "a=b"}, "plain", nil},
		"semicolon":                 {"id=a;b", nil, "a;b", nil},
		"semicolon, and an id":      {"id=a;b&id=b", nil, "b", list{`parameter id "a;b" was ignored: the job has another id`}},
		"semicolon, invalid":        {"id=a;%00", nil, generated, list{"ignored: .*control character"}},
		"key in Latin-1":            {"", list{key, "m\xfcller-7"}, generated, list{`ignored: the id is not UTF-8.*\?id=`}},
		"quoted key in Latin-1":     {"", list{key, "\"m\xfcller-7\""}, generated, list{`ignored: the id is not UTF-8.*\?id=`}},
		"bad escape":                {"id=50%", nil, generated, list{`"50%" was ignored: .*%25`}},
		"ampersand":                 {"id=R&D-1", nil, "R", list{`parameter "D-1" was ignored.*%26`}},
		"parameters":                {"ID=c&delay=1&delay=2", nil, generated, list{`"ID" was ignored; wanted only id`, `"delay"`}},
		"key":                       {"", list{key, "k1"}, "k1", nil},
		"quoted key":                {"", list{key, `"k\"2"`}, `k"2`, nil},
		"key, and the same id":      {"id=k3", list{key, `"k3"`}, "k3", nil},
		"key, and another id":       {"", list{key, "k4", IDHeader, "d"}, "d", list{`Idempotency-Key "k4" was ignored: the job has another id`}},
		"two keys":                  {"", list{key, "k5", key, "k6"}, "k5", list{`"k6" was ignored`}},
		"long key":                  {"", list{key, strings.Repeat("k", 257)}, generated, list{"ignored: the id is too long"}},
		"blank key":                 {"", list{key, `""`}, generated, list{"ignored: the id is blank"}},
		"reserved key":              {"", list{key, "workpull:1"}, generated, list{"ignored: .*reserved"}},
		"key of a missing value":    {"", list{key, "undefined"}, generated, list{"ignored: .*missing value"}},
		"id of a missing value":     {"id=null", nil, "null", list{`"null" looks like a missing value`}},
		"id with a missing value":   {"id=mail-undefined", nil, "mail-undefined", list{"missing value"}},
		"id that only sounds so":    {"id=annull", nil, "annull", nil},
		"near Workpull-Id":          {"", list{"X-Workpull-Id", "e", "Workpull_Id", "e", "Workpull-Job-Id", "e"}, generated, list{`"Workpull-Job-Id".*wanted Workpull-Id`, `"Workpull_id".*wanted Workpull-Id`, `"X-Workpull-Id".*wanted Workpull-Id`}},
		"near the key":              {"", list{"X-Idempotency-Key", "f"}, generated, list{"wanted Idempotency-Key"}},
		"unknown header":            {"", list{"Workpull-Delay", "1h", "Workpull-Order-Number", "7"}, generated, list{`"Workpull-Delay" was ignored; wanted Workpull-Run-At`, "Workpull-Header-Order-Number"}},
		"near a header for workers": {"", list{"X-Workpull-Headers-Lang", "en"}, generated, list{"Workpull-Header-Lang"}},
		"names that servers drop":   {"", list{FieldPrefix + "tenant_id", "7", FieldPrefix + "a.b", "7", FieldPrefix + "Utf-8", "7"}, generated, list{`"a.b" may not reach`, `"tenant_id" may not reach.*hyphens`}},
		"batch file":                {"", list{"Content-Type", "application/X-NDJSON; charset=utf-8"}, generated, list{"one job.*/v1/batch"}},
		"two types":                 {"", list{"Content-Type", "a/b", "Content-Type", "c/d"}, generated, list{"Content-Type"}},
		"unusable trace":            {"", list{"Traceparent", strings.Repeat("0", 513)}, generated, list{`"Traceparent" was ignored`}},
	} {
		t.Run(name, func(t *testing.T) {
			a := r.call(t, "POST", "/v1/jobs?"+test.query, "x", test.header...)
			require.Equal(t, 202, a.code, a.body)
			if test.id == generated {
				require.Regexp(t, "^[A-Z2-7]{26}$", a.fields(t)["id"])
			} else {
				require.Equal(t, test.id, a.fields(t)["id"])
			}
			warns(t, a.body, test.warnings...)
		})
	}
}

func (r *running) warnsOfHeaderNamesOnce(t *testing.T) {
	const line = `{"json":{},"header":{"tenant_id":"7","lang":"en"}}` + "\n"
	response, err := http.Post(r.base+"/v1/batch", "", strings.NewReader(`{"json":{}}`+"\n"+line+line))
	lines := strings.Split(readBatch(t, response, err).body, "\n")
	warns(t, lines[0])
	warns(t, lines[1], `"tenant_id" may not reach`)
	warns(t, lines[2])
}

func (r *running) warnsOnOtherRoutes(t *testing.T) {
	request, err := http.NewRequest("POST", r.base+"/v1/batch?id=a;b", strings.NewReader(`{"id":"a","json":1}`+"\n"+`{"id":"undefined","json":1}`))
	require.NoError(t, err)
	request.Header.Set("Idempotency-Key", "k")
	response, err := http.DefaultClient.Do(request)
	b := readBatch(t, response, err)
	require.Equal(t, 200, b.code)
	lines := strings.Split(b.body, "\n")
	warns(t, lines[0])
	warns(t, lines[1], "missing value")
	warns(t, lines[2], `header "Idempotency-Key" was ignored.*each line`, `parameter "id" was ignored`)

	warns(t, r.call(t, "GET", "/v1/status?verbose", "").body, `"verbose" was ignored`)
	warns(t, r.call(t, "GET", "/v1/jobs/a?Wait=30s", "").body, `"Wait" was ignored; wanted only wait`)
	warns(t, r.call(t, "GET", "/v1/jobs/a?b", "").body, "%3F")
	warns(t, r.call(t, "POST", "/v1/jobs/a/redrive", "a corrected body").body, "body was ignored")
	warns(t, r.call(t, "POST", "/v1/jobs/a/cancel", "", IDHeader, "b").body, `"Workpull-Id" was ignored`)
}

func (r *running) warnsWithinBounds(t *testing.T) {
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=many", "one").code)
	path, header := "/v1/jobs?id=many", []string(nil)
	for n := range 20 {
		path += fmt.Sprint("&", n, strings.Repeat("%00", 300))
		header = append(header, fmt.Sprint("Workpull-", n, strings.Repeat("x", 1000)), "1")
	}
	a := r.call(t, "POST", path, "one", append(header, "Workpull-Priority", "low")...)
	warns(t, a.body, "priority differs", "", "", "", "", "", "", "", "", "left out")
	require.Less(t, len(a.body), 5000)
}
