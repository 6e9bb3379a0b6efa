package producer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

// strictDocument is the OpenAPI document with schemas that forbid undocumented fields.
var strictDocument = sync.OnceValue(func() *openapi3.T {
	document, err := openapi3.NewLoader().LoadFromData(openAPIYAML)
	if err != nil {
		panic(err)
	}
	for _, schema := range document.Components.Schemas {
		tighten(schema.Value)
	}
	return document
})

// tighten merges the parts of allOf, because each would forbid the fields of the others.
func tighten(schema *openapi3.Schema) {
	if schema.AllOf != nil {
		schema.Type, schema.Properties = &openapi3.Types{"object"}, openapi3.Schemas{}
	}
	for _, part := range schema.AllOf {
		tighten(part.Value)
		maps.Copy(schema.Properties, part.Value.Properties)
		schema.Required = append(schema.Required, part.Value.Required...)
	}
	if schema.AllOf = nil; schema.Properties != nil {
		schema.WithoutAdditionalProperties()
	}
}

func strictSchema(name string) *openapi3.Schema {
	return strictDocument().Components.Schemas[name].Value
}

// documentedRoutes returns the operations below /v1. A test of package intake shows that these are its routes.
var documentedRoutes = sync.OnceValue(func() (routes []*routers.Route) {
	return slices.DeleteFunc(slices.Clone(operations()), func(to *routers.Route) bool { return to.Path == podenv.ReadinessPath })
})

var operations = sync.OnceValue(func() (routes []*routers.Route) {
	for path, item := range strictDocument().Paths.Map() {
		for method, operation := range item.Operations() {
			routes = append(routes, &routers.Route{Spec: strictDocument(), Path: path, PathItem: item, Method: method, Operation: operation})
		}
	}
	slices.SortFunc(routes, func(a, b *routers.Route) int { return cmp.Compare(a.Path+a.Method, b.Path+b.Method) })
	return routes
})

// documented returns the operation of a request, or nil.
func documented(method, escapedPath string) *routers.Route {
	segments := intake.AppendSegments(nil, escapedPath)
	matches := func(want, got string) bool { return got == want || want[0] == '{' && got != "" }
	for _, to := range operations() {
		if to.Method == method && slices.EqualFunc(strings.Split(to.Path[1:], "/"), segments, matches) {
			return to
		}
	}
	return nil
}

// checkAnswer returns an error if the document does not describe an answer's status, headers and body.
func checkAnswer(method, escapedPath string, a answered) (err error) {
	switch to := documented(method, escapedPath); {
	case method == http.MethodHead:
	case to != nil:
		err = checkResponse(to, a)
	case slices.Contains([]int{401, 403, 404, 405}, a.code) && a.header.Get("Content-Type") == "application/json":
		err = checkValue(strictSchema("Problem"), a.body)
	default:
		err = errors.New("the route is not documented")
	}
	if err != nil {
		return fmt.Errorf("check the answer %d to %s %s against openapi.yaml: %w\n%.1000s", a.code, method, escapedPath, err, a.body)
	}
	return nil
}

func checkResponse(to *routers.Route, a answered) error {
	if err := openapi3filter.ValidateResponse(context.Background(), &openapi3filter.ResponseValidationInput{
		RequestValidationInput: &openapi3filter.RequestValidationInput{Request: &http.Request{Method: to.Method}, Route: to},
		Status:                 a.code, Header: a.header,
		Options: &openapi3filter.Options{IncludeResponseStatus: true, ExcludeResponseBody: true}, // it cannot read lines or */*
	}); err != nil {
		return err
	}
	response := to.Operation.Responses.Status(a.code).Value
	general := []string{"Connection", "Content-Length", "Content-Type", "Date", "X-Content-Type-Options"}
	for name := range a.header {
		if response.Headers[name] == nil && !slices.Contains(general, name) && !strings.HasPrefix(name, FieldPrefix) {
			return fmt.Errorf("the header %s is not documented", name)
		}
	}
	switch kind := a.header.Get("Content-Type"); {
	case response.Content["*/*"] != nil, response.Content == nil && a.body == "":
		return nil
	case response.Content[kind] == nil:
		return fmt.Errorf("the type %q is not documented", kind)
	case kind == "application/x-ndjson":
		return checkLines(a.body)
	default:
		return checkValue(response.Content[kind].Schema.Value, a.body)
	}
}

func checkLines(body string) error {
	lines := strings.Split(strings.TrimSuffix(body, "\n"), "\n")
	for _, line := range lines[:len(lines)-1] {
		if err := checkValue(strictSchema("BatchLineAnswer"), line); err != nil {
			return err
		}
	}
	return checkValue(strictSchema("BatchTotals"), lines[len(lines)-1])
}

func checkValue(schema *openapi3.Schema, text string) error {
	var value any
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		return err
	}
	return schema.VisitJSON(value)
}

func TestOpenAPICheckRefusesUndocumentedAnswers(t *testing.T) {
	t.Parallel()
	object, lines := http.Header{"Content-Type": {"application/json"}}, http.Header{"Content-Type": {"application/x-ndjson"}}
	for _, test := range []struct {
		path       string
		code       int
		header     http.Header
		body, says string
	}{
		{"/v1/other", 200, object, `{}`, "route is not documented"},
		{"/v1/jobs", 201, object, `{}`, "status is not supported"},
		{"/v1/jobs", 202, lines, `{}`, `"application/x-ndjson" is not documented`},
		{"/v1/jobs", 202, http.Header{"Location": {"/"}}, `{}`, "Location is not documented"},
		{"/v1/jobs", 429, object, `{}`, `"Retry-After" missing`},
		{"/v1/jobs", 202, object, `{"id":"a"}`, `"state" is missing`},
		{"/v1/jobs", 202, object, `{"id":"a","state":"waiting","new":1}`, `"new" is unsupported`},
		{"/v1/batch", 200, lines, `{"line":1,"status":202,"new":1}` + "\n{}\n", `"new" is unsupported`},
		{"/v1/batch", 200, lines, `{"accepted":1}` + "\n", `"refused" is missing`},
	} {
		require.ErrorContains(t, checkAnswer("POST", test.path, answered{code: test.code, header: test.header, body: test.body}), test.says)
	}
}
