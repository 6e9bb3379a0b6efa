package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func sampleOrder(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("order.json")
	require.NoError(t, err)
	return string(text)
}

func TestWorker(t *testing.T) {
	run := func(old, replacement string) workertest.Report {
		body := strings.NewReplacer(old, replacement, "ann@example.com", "").Replace(sampleOrder(t)) // a mail would need a Producer
		return workertest.Run(t.Context(), worker.JSON(handlers{}.makeInvoice), worker.Job{Body: []byte(body)})
	}
	require.Contains(t, string(run("Cup", "<script>").Result.Body), "6 × &lt;script&gt; at €4.75")
	require.Contains(t, string(run("2450", "2453").Result.Body), "Net €53.03, tax €10.08, total €63.11")
	require.Equal(t, workertest.Dead, run("DE", "XX").Outcome)
	require.Equal(t, workertest.Dead, run("2450", "-1").Outcome)
}

func TestMailIsRetriedUnlessTheProviderTakesIt(t *testing.T) {
	for status, fails := range map[int]bool{http.StatusAccepted: false, http.StatusTooManyRequests: true} {
		provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		err := handlers{mailURL: provider.URL}.sendMail(t.Context(), &worker.Job{ID: "a"}, mail{To: "ann@example.com"})
		provider.Close()
		require.Equal(t, fails, err != nil, status)
	}
}

func TestWeb(t *testing.T) {
	const (
		id      = `{"id":"invoice-1001",`
		refusal = `"error":"internal detail","wanted":"something else"}`
	)
	valid := strings.Replace(sampleOrder(t), "ann@example.com", "", 1)
	for _, c := range []struct {
		name, request, body string
		producerStatus      int // 0 if the Producer must get no request
		producerBody        string
		status              int
		answer              string
	}{
		{"accepted", "POST /invoices", valid, 202, id + `"state":"waiting"}`, 202, `"/invoices/1001"`},
		{"no JSON", "POST /invoices", "{", 0, "", 400, "JSON"},
		{"bad number", "POST /invoices", `{"number":"../1"}`, 0, "", 400, "number"},
		{"too large", "POST /invoices", valid + strings.Repeat(" ", maxRequestBytes), 0, "", 413, "1 MiB"},
		{"full backlog", "POST /invoices", valid, 429, "{" + refusal, 503, "busy"},
		{"refused token", "POST /invoices", valid, 401, "{" + refusal, 500, "internal error"},
		{"dead job", "POST /invoices", valid, 409, id + `"state":"dead",` + refusal, 409, "could not be made"},
		{"repeated", "POST /invoices", valid, 200, id + `"state":"confirmed","known":true,"sameBody":true}`, 202, "/invoices/1001"},
		{"changed", "POST /invoices", valid, 409, `{"known":true,"idTaken":true,"sameBody":false,` + refusal, 409, "earlier order"},
		{"running", "GET /invoices/1001", "", 200, id + `"state":"running"}`, 202, `"running"`},
		{"unknown", "GET /invoices/1001", "", 404, "{" + refusal, 404, "no such invoice"},
		{"no number", "GET /invoices/a%2Fb", "", 0, "", 400, "letters, digits"},
		{"bad order in an import", "PUT /imports/march", "[" + valid + ",{}]", 0, "", 400, "order 2"},
		{"bad address", "PUT /carts/ann", "[]", 0, "", 400, "address"},
	} {
		t.Run(c.name, func(t *testing.T) {
			producer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(c.producerStatus)
				fmt.Fprint(w, c.producerBody)
			}))
			defer producer.Close()
			invoices, err := client.New(producer.URL, client.Config{RetryFor: -1})
			require.NoError(t, err)

			method, path, _ := strings.Cut(c.request, " ")
			got := httptest.NewRecorder()
			web{invoices}.routes().ServeHTTP(got, httptest.NewRequest(method, path, strings.NewReader(c.body)))
			require.Equal(t, c.status, got.Code)
			require.Contains(t, got.Body.String(), c.answer)
			require.NotContains(t, got.Body.String(), "internal detail")
		})
	}
}
