package producer

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIDsThatLookLikePathsCanBeAddressed(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	for id, escaped := range map[string]string{"/": "%2F", "//": "%2F%2F", ".": "%2E", "..": "%2E%2E"} {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+escaped, "x").code)
		path := "/v1/jobs/" + escaped
		require.Equal(t, id, r.call(t, "GET", path, "").fields(t)["id"])
		require.Equal(t, 405, r.call(t, "GET", path+"/cancel", "").code)
		require.Equal(t, 404, r.call(t, "POST", path+"/other", "").code)
		require.Equal(t, 409, r.call(t, "POST", path+"/redrive", "").code)
		require.Equal(t, map[string]any{"id": id, "state": "dropped"}, r.call(t, "POST", path+"/cancel", "").fields(t))
	}
	require.Equal(t, 200, r.call(t, "GET", "/v1/jobs/%2f", "").code)
	require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/", "").code)
}

func TestIDsFromUsersDataStayAsTheyAre(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	for name, id := range map[string]string{
		"composed":           "müller-7",
		"decomposed":         "mu\u0308ller-7",
		"spaces at the ends": "\u3000müller-7\u00a0",
		"byte-order mark":    "\ufeffmüller-7",
		"macOS screenshot":   "Desktop/Screenshot at 9.41.00\u202fAM.png",
		"Windows path":       "\u202aC:/Users/ann",
		"Japanese":           "山田\u3000太郎",
		"Persian":            "می\u200cروم",
		"emoji":              "🏳\ufe0f\u200d🌈",
		"soft hyphen":        "Rech\u00adnung",
		"line separator":     "a\u2028b",
		"unassigned":         "\U0001FAFF",
		"private use":        "\uf8ff",
	} {
		created := r.call(t, "POST", "/v1/jobs", "x", IDHeader, id)
		require.Equal(t, map[string]any{"id": id, "state": "waiting"}, created.fields(t), name)
		require.Equal(t, true, r.call(t, "POST", "/v1/jobs?id="+url.QueryEscape(id), "x").fields(t)["known"], name)
		require.Equal(t, true, r.call(t, "POST", "/v1/jobs", "x", keyHeader, id).fields(t)["known"], name)
		require.Contains(t, r.batch(t, `{"text":"x","id":"`+id+`"}`).body, `"known":true`, name)
		path := "/v1/jobs/" + url.PathEscape(id)
		require.Equal(t, id, r.call(t, "GET", path, "").fields(t)["id"], name)
		require.Equal(t, id, r.call(t, "POST", path+"/redrive", "").fields(t)["id"], name)
		require.Equal(t, id, r.call(t, "POST", path+"/cancel", "").fields(t)["id"], name)
	}
}

func TestNoPathIsRedirected(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	for _, test := range []struct {
		method, path string
		code         int
		says         string
	}{
		{"POST", "//v1/jobs?id=a", 202, `"id":"a"`},
		{"POST", "/v1//jobs?id=b", 202, `"id":"b"`},
		{"POST", "/./v1/x/../jobs?id=.", 202, `"id":"."`},
		{"POST", "/../v1/%6Aobs?id=https://example.com/a", 202, `"id":"https://example.com/a"`},
		{"POST", "//v1/batch", 422, `"line":1`},
		{"GET", "//v1/./status", 200, `"accepting"`},
		{"HEAD", "//v1/status", 200, ""},
		{"GET", "//v1/jobs/a", 200, `"id":"a"`},
		{"GET", "/v1/jobs/.", 200, `"id":"."`},
		{"PUT", "//v1/jobs", 405, `"wanted":"POST"`},
		{"GET", "//", 404, "/v1/status"},
		{"POST", "/v1/jobs//", 404, "%2F"},
		{"GET", "/v1/jobs/invoices/2026/7", 404, "%2F"},
		{"POST", "/v1/jobs/https://example.com/a/cancel", 404, "%2F"},
		{"GET", "/v1/jobs/invoices/7/result", 404, "%2F"},
		{"POST", "/v1/jobs/invoices/7/redrive", 404, "%2F"},
		{"POST", "/v1/jobs//cancel", 404, "%2F"},
		// Cleaning these would cancel the job "a", which is another job.
		{"POST", "/v1/jobs//a/cancel", 404, "%2F"},
		{"POST", "/v1/jobs/a//cancel", 404, "%2F"},
		{"POST", "/v1/jobs/./a/cancel", 404, "%2F"},
		{"POST", "/v1/jobs/b/../a/cancel", 404, "%2F"},
		{"GET", "/v1/jobs/a", 200, `"state":"waiting"`},
		{"POST", "//v1/jobs/https:%2F%2Fexample.com%2Fa/cancel", 200, `"state":"dropped"`},
	} {
		a := r.call(t, test.method, test.path, "x")
		require.Equal(t, test.code, a.code, "%s %s: %s", test.method, test.path, a.body)
		require.Contains(t, a.body, test.says, test.path)
	}
}

func TestAnInactiveProducerRedirectsNothing(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	defer p.shutdown()
	a := r.call(t, "POST", "//v1/jobs", "x")
	require.Equal(t, 503, a.code)
	require.Contains(t, a.problem(t).Error, "starting")
}
