package producer

import (
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

func TestOpenAPIIsValidAndServedByAnInactiveProducer(t *testing.T) {
	port := free(t)
	p, r := inProcess(t, settings(t, map[string]string{podenv.AdminPort: port}))
	defer p.shutdown()
	admin := &running{base: "http://localhost:" + port}
	served := admin.answers(t, 200, "GET", "/v1/openapi.json", "").body
	p.becomeStandby(errStandby)
	require.Equal(t, served, r.call(t, "GET", "/v1/openapi.json?ignored=1", "").body)

	document, err := openapi3.NewLoader().LoadFromData([]byte(served))
	require.NoError(t, err)
	require.NoError(t, document.Validate(t.Context()))
	require.Equal(t, 1, strings.Count(served, `"additionalProperties":false`), "only BatchLine forbids fields, because answers may gain some")

	for _, to := range documentedRoutes() {
		path := strings.Replace(to.Path, "{id}", "a", 1) + "?state=dead"
		admin.call(t, to.Method, path, "") // it checks the refusal against the document
		require.Equal(t, 403, admin.call(t, to.Method, path, "", "Sec-Fetch-Site", "cross-site").code)
	}
}

func TestOpenAPISchemasHaveTheFieldsOfTheGoTypes(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]any{
		"Job": job.Info{}, "Page": job.Page{}, "Reasons": job.Reasons{}, "Changes": job.Changes{}, "Problem": Problem{},
		"Status": Status{}, "Resubmission": intake.Remarks{}, "BatchLineAnswer": intake.LineAnswer{}, "BatchTotals": intake.BatchTotals{},
		"PeriodicPage": job.PeriodicPage{}, "Outcomes": job.Outcomes{},
	} {
		requireSameShape(t, name, reflect.TypeOf(value), strictSchema(name))
	}
	line := strictSchema("BatchLine").Properties
	for name := range line {
		require.True(t, joboption.IsBatchField(name), name)
	}
	for _, option := range joboption.All() {
		require.Contains(t, line, option.Field)
	}
}

func requireSameShape(t *testing.T, path string, typ reflect.Type, schema *openapi3.Schema) {
	t.Helper()
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	want := map[reflect.Kind]string{
		reflect.String: "string", reflect.Bool: "boolean", reflect.Int: "integer", reflect.Uint64: "integer int64",
		reflect.Float64: "number double", reflect.Slice: "array", reflect.Map: "object", reflect.Struct: "object",
	}[typ.Kind()]
	switch {
	case typ == reflect.TypeFor[time.Time]():
		want = "string date-time"
	case typ == reflect.TypeFor[job.Duration]():
		want = "string"
	case typ == reflect.TypeFor[[]byte]():
		want = "string byte"
	case typ.Kind() == reflect.Slice:
		requireSameShape(t, path+"[]", typ.Elem(), schema.Items.Value)
	case typ.Kind() == reflect.Struct:
		requireSameFields(t, path, typ, schema)
	}
	require.Equal(t, want, strings.TrimSpace(schema.Type.Slice()[0]+" "+schema.Format), path)
}

func requireSameFields(t *testing.T, path string, typ reflect.Type, schema *openapi3.Schema) {
	t.Helper()
	unmatched := maps.Clone(schema.Properties)
	delete(unmatched, "warnings") // answerWith adds them to any type
	for _, field := range reflect.VisibleFields(typ) {
		name, _, optional := strings.Cut(field.Tag.Get("json"), ",omit")
		if field.Anonymous || name == "-" || name == "warnings" {
			continue
		}
		require.NotNil(t, unmatched[name], "%s lacks %s", path, name)
		optional = optional || typ.Field(field.Index[0]).Type.Kind() == reflect.Pointer
		require.Equal(t, !optional, slices.Contains(schema.Required, name), "whether %s.%s is required", path, name)
		requireSameShape(t, path+"."+name, field.Type, unmatched[name].Value)
		delete(unmatched, name)
	}
	require.Empty(t, unmatched, "fields of %s that Go lacks", path)
}

func TestOpenAPIEnumsHaveTheConstantsOfPackageJob(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../job/*.go")
	require.NoError(t, err)
	constant, values := regexp.MustCompile(`(?m)^\t\w+ +(\w+) += "(\w+)"`), map[string][]any{}
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, match := range constant.FindAllStringSubmatch(string(source), -1) {
			values[match[1]] = append(values[match[1]], match[2])
		}
	}
	for _, name := range []string{"State", "Detail", "Priority"} {
		require.ElementsMatch(t, values[name], strictSchema(name).Enum, name)
	}
}

// The other tests of this package cover further answers, because call and readBatch check each.
func TestOpenAPIAndTheProducerAgreeOnRequests(t *testing.T) {
	t.Parallel()
	port := free(t)
	r := withEcho(t, map[string]string{
		podenv.IntakePort: port, podenv.AdminPort: port, node.ListenIP: "127.0.0.1",
		podenv.ResultRetention: "1h", podenv.MaxJobBytes: "100", podenv.RateLimitJobs: "1000",
	})
	options := []string{
		"Workpull-Run-At", "24h", "Workpull-Deadline", "48h", "Workpull-Priority", "high", "Workpull-Group", "g",
		"Workpull-Max-Attempts", "1000", "Workpull-Timeout", "1h30m", "traceparent", "p", "tracestate", "s",
	}
	const selection = "?state=dead&prefix=x&group=g&reason=r&pattern=p&until=2026-01-31T09:00:00Z&limit=1000"
	const lines = `{"id":7,"json":{"a":1},"header":{"s":"x","n":1,"b":true},"contentType":"a/b"}
{"id":"8","base64":"eA","runAt":"24h","deadline":"48h","priority":"low","group":"g","maxAttempts":1,"timeout":"1s"}`
	for _, test := range []struct {
		request, body string
		header        []string
		code          int
		valid         bool
	}{
		{"POST /v1/jobs?id=later", "x", options, 202, true},
		{"POST /v1/jobs?wait=5m", "x", []string{IDHeader, "done"}, 200, true},
		{"POST /v1/jobs?wait=5m", "", []string{keyHeader, "empty"}, 200, true},
		{"POST /v1/jobs?wait=5m&id=dead", "x", nil, 409, true},
		{"POST /v1/jobs?id=dead", "other", nil, 409, true},
		{"POST /v1/jobs", strings.Repeat("x", 101), nil, 413, true},
		{"POST /v1/jobs", "x", []string{"Content-Encoding", "gzip"}, 415, true},
		{"POST /v1/jobs?id=" + strings.Repeat("x", maxIDLength+1), "x", nil, 400, false},
		{"POST /v1/jobs", "x", []string{"Workpull-Priority", "urgent"}, 400, false},
		{"POST /v1/jobs", "x", []string{"Workpull-Max-Attempts", "1001"}, 400, false},
		{"POST /v1/batch", lines, options, 200, true},
		{"POST /v1/batch?ignored=1", `{"id":"dead","text":"x"}`, nil, 422, true},
		{"POST /v1/batch", `{"text":"x","delay":1}`, nil, 422, false},
		{"POST /v1/batch", `{"text":"x","id":null}`, nil, 422, false},
		{"GET /v1/jobs/later?wait=0s&ignored=1", "", nil, 200, true},
		{"GET /v1/jobs/unknown", "", nil, 404, true},
		{"GET /v1/jobs/done/result?wait=5m", "", nil, 200, true},
		{"GET /v1/jobs/later/result", "", nil, 202, true},
		{"GET /v1/jobs/empty/result", "", nil, 204, true},
		{"GET /v1/jobs/dead/result", "", nil, 410, true},
		{"GET /v1/jobs/dead/body", "", nil, 200, true},
		{"GET /v1/status?ignored=1", "", nil, 200, true},
		{"GET /v1/jobs", "", nil, 200, true},
		{"GET /v1/jobs" + selection, "", nil, 200, true},
		{"GET /v1/jobs?state=finished", "", nil, 400, false},
		{"GET /v1/stats?by=kind,revision&step=1h&from=2d&to=0s", "", nil, 200, true},
		{"GET /v1/reasons", "", nil, 200, true},
		{"GET /v1/reasons" + selection, "", nil, 200, true},
		{"GET /v1/reasons?state=scheduled", "", nil, 400, false},
		{"POST /v1/redrive" + selection, "", nil, 200, true},
		{"POST /v1/redrive?state=waiting", "", nil, 400, false},
		{"POST /v1/cancel" + selection, "", nil, 200, true},
		{"POST /v1/cancel?state=dead&limit=1001", "", nil, 400, false},
		{"POST /v1/jobs/later/drop", "", nil, 409, true},
		{"POST /v1/jobs/dead/drop", "", nil, 200, true},
		{"POST /v1/jobs/later/reschedule", "", []string{runAt, "30m"}, 200, true},
		{"POST /v1/jobs/later/reschedule", "", []string{runAt, "9000h"}, 400, true},
		{"POST /v1/jobs/later/redrive", "", nil, 202, true},
		{"POST /v1/jobs/7/cancel", "", nil, 200, true},
	} {
		method, path, _ := strings.Cut(test.request, " ")
		a := r.call(t, method, path, test.body, test.header...)
		require.Equal(t, test.code, a.code, "%s: %s", test.request, a.body)
		err := checkRequest(t, method, path, test.body, test.header)
		require.Equal(t, test.valid, err == nil, "%s %s %s: %v", test.request, test.header, test.body, err)
	}
}

func checkRequest(t *testing.T, method, path, body string, header []string) error {
	request := httptest.NewRequest(method, path, strings.NewReader(body))
	request.Header.Set("Content-Type", "application/octet-stream")
	for pair := range slices.Chunk(header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	input := &openapi3filter.RequestValidationInput{Request: request, Route: documented(method, request.URL.EscapedPath())}
	input.Options = &openapi3filter.Options{AuthenticationFunc: openapi3filter.NoopAuthenticationFunc}
	if segments := intake.AppendSegments(nil, request.URL.EscapedPath()); len(segments) > 2 {
		input.PathParams = map[string]string{"id": segments[2]}
	}
	if input.Route.Path == "/v1/batch" {
		input.Options.ExcludeRequestBody = true
		for line := range strings.Lines(body) {
			if err := checkValue(strictSchema("BatchLine"), line); err != nil {
				return err
			}
		}
	}
	return openapi3filter.ValidateRequest(t.Context(), input)
}
