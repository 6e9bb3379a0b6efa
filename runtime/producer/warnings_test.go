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

func TestAMisspelledNameIsRefused(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	const line = `{"text":"x"}`
	both, single := []string{"/v1/jobs", "/v1/batch"}, []string{"/v1/jobs"}
	for _, c := range []struct {
		paths         []string
		names, wanted string // a name with ? is a query parameter
	}{
		{both, "Workpull-Delay Workpull-RunAt Workpull_Run_At X-Workpull-Run-At Workpul-Run-At Workpull-ETA Run-At X-Delay ?runAt ?run_at ?delay ?countdown ?at ?in ?after ?Workpull-Run-At", runAt},
		{both, "Workpull-Timout X-Workpull-Time-Out ?timeout ?timout", "Workpull-Timeout"},
		{both, "Workpull-TTL Workpull-Expires ?startBy ?message_ttl", "Workpull-Start-By"},
		{both, "?deadline", "Workpull-Deadline"},
		{both, "Workpull-Retries Workpull-MaxAttempts ?max_attempts", "Workpull-Max-Attempts"},
		{both, "Workpull-Prio ?priority", "Workpull-Priority"},
		{both, "Workpull-Tenant-Id ?group", groupHeader},
		{single, "X-Workpull-Id Workpull_Id Workpull-Job-Id X-Idempotency-Key", IDHeader},
		{single, "?ID ?job_id ?jobId", "parameter id"},
		{single, "?Wait Workpull-Wait", "parameter wait"},
		{single, "?kind Workpull-Kind X-Workpull-Headers-Kind", "Workpull-Header-Kind"},
		{single, "Workpull-Durable", "/v1/batch"},
		{single, "Workpull-Header-Workpull-Run-At", "the option runAt"},
		{[]string{"/v1/batch"}, "?id ?kind Workpull-Id Workpull-Header-Kind Workpull-Kind", "in each line"},
	} {
		for _, path := range c.paths {
			for name := range strings.FieldsSeq(c.names) {
				target, header := path, []string{name, "24h"}
				if name[0] == '?' {
					target, header = path+name+"=24h", nil
				}
				a := r.call(t, "POST", target, line, header...)
				require.Equal(t, 400, a.code, "%s %s: %s", path, name, a.body)
				require.Contains(t, a.problem(t).Wanted, c.wanted, "%s %s", path, name)
			}
		}
	}
	for query, wanted := range map[string]string{"id=50%": "%25", "id=a;b": "%3B", "%zz=1": "%25", "at=2027-03-01T09:00:00+01:00": runAt, "in=2d": runAt} {
		a := r.call(t, "POST", "/v1/jobs?"+query, line)
		require.Equal(t, 400, a.code, "%s: %s", query, a.body)
		require.Contains(t, a.problem(t).Wanted, wanted, query)
	}
	require.Equal(t, []int{400, 202, 202}, r.batch(t, `{"text":"x","header":{"Workpull-Delay":"24h"}}
		{"text":"x","header":{"Workpull-Run-At":"24h"},"runAt":"24h"}
		{"text":"x","header":{"delay":"24h"}}`).statuses())
	r.until(t, "only the accepted lines are jobs", func(s Status) bool { return s.Waiting == 1 && s.Scheduled == 1 })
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
		"ordinary":                {"id=plain&", list{FieldPrefix + "Lang", "en", "X-Request-Id", "7", "Traceparent", "00-a", "Tracestate", "a=b"}, "plain", nil},
		"escapes":                 {"id=50%25%3Bb", nil, "50%;b", nil},
		"words without a time":    {"at=home&in=eu-1", nil, generated, list{`"at" was ignored`, `"in" was ignored`}},
		"key in Latin-1":          {"", list{key, "m\xfcller-7"}, generated, list{`ignored: the id is not UTF-8.*\?id=`}},
		"quoted key in Latin-1":   {"", list{key, "\"m\xfcller-7\""}, generated, list{`ignored: the id is not UTF-8.*\?id=`}},
		"ampersand":               {"id=R&D-1", nil, "R", list{`parameter "D-1" was ignored.*%26`}},
		"parameters":              {"code=c&_=1&_=2&settle=1&metadata=1", nil, generated, list{`"_" was ignored; wanted only id`, `"code"`, `"metadata"`, `"settle"`}},
		"headers of a proxy":      {"", list{"Priority", "u=1", "X-Tenant-Id", "7", "X-Envoy-Expected-Rq-Timeout-Ms", "9", "X-Workpull-Token", "t"}, generated, list{`"X-Workpull-Token" was ignored`}},
		"key":                     {"", list{key, "k1"}, "k1", nil},
		"quoted key":              {"", list{key, `"k\"2"`}, `k"2`, nil},
		"key, and the same id":    {"id=k3", list{key, `"k3"`}, "k3", nil},
		"key, and another id":     {"", list{key, "k4", IDHeader, "d"}, "d", list{`Idempotency-Key "k4" was ignored: the job has another id`}},
		"two keys":                {"", list{key, "k5", key, "k6"}, "k5", list{`"k6" was ignored`}},
		"long key":                {"", list{key, strings.Repeat("k", 257)}, generated, list{"ignored: the id is too long"}},
		"blank key":               {"", list{key, `""`}, generated, list{"ignored: the id is blank"}},
		"reserved key":            {"", list{key, "workpull:1"}, generated, list{"ignored: .*reserved"}},
		"key of a missing value":  {"", list{key, "undefined"}, generated, list{"ignored: .*missing value"}},
		"id of a missing value":   {"id=null", nil, "null", list{`"null" looks like a missing value`}},
		"id with a missing value": {"id=mail-undefined", nil, "mail-undefined", list{"missing value"}},
		"id that only sounds so":  {"id=annull", nil, "annull", nil},
		"names that servers drop": {"", list{FieldPrefix + "tenant_id", "7", FieldPrefix + "a.b", "7", FieldPrefix + "Utf-8", "7"}, generated, list{`"a.b" may not reach`, `"tenant_id" may not reach.*hyphens`}},
		"batch file":              {"", list{"Content-Type", "application/X-NDJSON; charset=utf-8"}, generated, list{"one job.*/v1/batch"}},
		"two types":               {"", list{"Content-Type", "a/b", "Content-Type", "c/d"}, generated, list{"Content-Type"}},
		"unusable trace":          {"", list{"Traceparent", strings.Repeat("0", 513)}, generated, list{`"Traceparent" was ignored`}},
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
	request, err := http.NewRequest("POST", r.base+"/v1/batch?code=a", strings.NewReader(`{"id":"a","json":1}`+"\n"+`{"id":"undefined","json":1}`))
	require.NoError(t, err)
	request.Header.Set("Idempotency-Key", "k")
	response, err := http.DefaultClient.Do(request)
	b := readBatch(t, response, err)
	require.Equal(t, 200, b.code)
	lines := strings.Split(b.body, "\n")
	warns(t, lines[0])
	warns(t, lines[1], "missing value")
	warns(t, lines[2], `header "Idempotency-Key" was ignored.*each line`, `parameter "code" was ignored`)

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
		header = append(header, fmt.Sprint("X-Workpull-", n, strings.Repeat("x", 1000)), "1")
	}
	a := r.call(t, "POST", path, "one", append(header, "Workpull-Priority", "low")...)
	warns(t, a.body, "priority differs", "", "", "", "", "", "", "", "", "left out")
	require.Less(t, len(a.body), 5000)
}
