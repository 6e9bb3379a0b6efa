package site

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
)

// FuzzAddress checks that --url gives an HTTP URL with a host, or an error without the password.
func FuzzAddress(f *testing.F) {
	for _, text := range []string{"8080", " :8080\n", "jobs.shop/v1/jobs", "https://[::1]:443/a%2Fb/", "jobs?x=@", "://@"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		const password = "Zq7hunter2"
		if strings.Contains(text, password) {
			return
		}
		for _, address := range []string{text, "https://u:" + password + "@" + text, "u:" + password + "@" + text} {
			u, err := parseURL(address)
			if err != nil {
				require.NotContains(t, err.Error(), password)
				continue
			}
			require.Contains(t, []string{"http", "https"}, u.Scheme)
			require.NotEmpty(t, u.Hostname())
			require.NotContains(t, Redact(u.String()), password)
		}
	})
}

// FuzzStatusAnswer checks that only a producer's 200 passes without an error.
func FuzzStatusAnswer(f *testing.F) {
	f.Add(200, []byte(`{"producer":"jobs","accepting":"yes","workers":[{}]}`))
	f.Add(503, []byte(`{"producer":"jobs","accepting":"no: starting"}`))
	f.Add(401, []byte(`{"error":"the API key is unknown","wanted":"a key"}`))
	f.Add(502, []byte("<html><title>Bad Gateway</title>"))
	f.Fuzz(func(t *testing.T, code int, body []byte) {
		status, err := statusOf(&httpapi.Answer{Status: code, Header: http.Header{}, Body: body})
		if err == nil {
			require.Equal(t, http.StatusOK, code)
			require.NotEmpty(t, status.Producer)
		}
	})
}
