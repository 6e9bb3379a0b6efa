package intake

import (
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

func TestOpenAPIListsEachRouteWithWhatItReads(t *testing.T) {
	document, err := openapi3.NewLoader().LoadFromFile("../../openapi.yaml")
	require.NoError(t, err)
	i, _ := openIntake(budget.Of(0), job.Waiting, 100)
	described, served := map[string][]string{}, map[string][]string{"GET " + podenv.ReadinessPath: nil} // it has no role
	for path, item := range document.Paths.Map() {
		for method, operation := range item.Operations() {
			var names []string
			for _, parameter := range operation.Parameters {
				names = append(names, parameter.Value.In+" "+parameter.Value.Name)
			}
			if slices.Contains(operation.Tags, "admin") {
				names = append(names, "admin")
			}
			if operation.RequestBody != nil {
				names = append(names, "body")
			}
			described[method+" "+path] = slices.Sorted(slices.Values(names))
		}
	}
	for _, to := range i.routes {
		names := inputsOf(to)
		if to.admin {
			names = append(names, "admin")
		}
		served[to.method+" /"+strings.Join(to.path, "/")] = slices.Sorted(slices.Values(names))
	}
	require.Equal(t, served, described)
}

// inputsOf returns the parts of a request that a route reads.
func inputsOf(to route) (names []string) {
	if to.reads.submits() || to.path[1] == "outcomes" {
		names = append(names, "header "+joboption.WorkerJobHeader)
	}
	if to.reads == selectionInput {
		only := map[string][]string{ // these routes refuse the other parameters
			"count":    {"State", "Prefix", "Group", "Tag", "Kind", "Lane", "From", "To", "After"},
			"stats":    {"State", "Prefix", "Group", "Tag", "Kind", "Lane", "From", "To", "Reason", "Pattern"},
			"outcomes": {"Tag", "After", "Limit"},
			"joins":    {"Tag"},
			"periodic": {"Prefix", "After", "Limit"},
		}[to.path[1]]
		for field := range reflect.TypeFor[job.Filter]().Fields() {
			isTime := field.Name == "From" || field.Name == "To"
			if only == nil && field.Name != "Join" && (!isTime || to.method == http.MethodGet || to.path[1] == "erase") || slices.Contains(only, field.Name) {
				names = append(names, "query "+strings.ToLower(field.Name))
			}
		}
		if to.path[1] == "stats" {
			names = append(names, "query by", "query step")
		}
		return names
	}
	if len(to.path) > 2 {
		names = append(names, "path "+strings.Trim(to.path[2], "{}"))
	}
	if to.reads == entryInput {
		names = append(names, "body")
	}
	if to.reads.submits() {
		names = append(names, "body", "header traceparent", "header tracestate")
	}
	if to.reads == batchInput {
		names = append(names, "header Prefer")
	}
	for _, name := range []string{"id", waitParameter, "token", "unless"} {
		if to.reads.readsParameter(name) {
			names = append(names, "query "+name)
		}
	}
	headers := []string{IDHeader, keyHeader, joboption.CombineHeader, joboption.DurableHeader, joboption.SourceHeader, joboption.BacklogHeader}
	for _, option := range joboption.All() {
		headers = append(headers, option.Header)
	}
	for _, name := range headers {
		request := httptest.NewRequest(to.method, "/", nil)
		request.Header.Set(name, "1")
		if notes, refused := to.reads.ignored(request); notes == nil && refused == nil {
			names = append(names, "header "+name)
		}
	}
	return names
}
