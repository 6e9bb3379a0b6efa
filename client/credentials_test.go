package client_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testkeys"
)

const partnerKey, readerKey = "secret/partner+0123456789abcdefgh==", "secret/reader+0123456789abcdefghi=="

func writeFile(t *testing.T, dir, name, text string) string {
	path := filepath.Join(dir, name)
	assert.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

var credentialCases = []clientCase{
	{"a key has its roles over HTTPS", func(t *testing.T, u *user) {
		dir := t.TempDir()
		writeFile(t, dir, "partner", partnerKey)
		r := newRig(t, map[string]string{
			podenv.AdminPort: freePort(t), podenv.IntakeTLSDir: filepath.Dir(u.caFile),
			podenv.APIKeysDir:  filepath.Dir(writeFile(t, dir, "reader", readerKey)),
			podenv.CallersFile: writeFile(t, t.TempDir(), "callers", `[{"apiKey":"partner","roles":["Submit"]},{"apiKey":"reader","roles":["Read"]}]`),
		})
		intake := "://127.0.0.1:" + r.environment[podenv.IntakePort]
		u.settings = call{URL: "https" + intake, CAFile: u.caFile, RetryFor: 3600}
		for token, status := range map[string]int{"": 401, "secret-unknown": 401, readerKey: 403} {
			u.settings.Token = token
			for _, size := range []int{1, 8 << 20} {
				for _, o := range u.bothWays(newJob{Text: strings.Repeat("x", size)}) {
					require.NotContains(t, o.refused(t, status, "").Message, "secret")
				}
			}
		}

		u.settings.Token, u.settings.TokenFile = "", writeFile(t, dir, "token", partnerKey)
		for _, o := range u.bothWays(newJob{ID: "a", Text: "x", RunAt: tomorrow()}) {
			o.ok(t)
		}
		u.result("a").refused(t, 403, "")
		writeFile(t, dir, "token", readerKey)
		require.Equal(t, "scheduled", u.get("a").ok(t).State)
		u.cancel("a").refused(t, 403, "")

		u.settings = call{URL: "http" + intake, RetryFor: 3600}
		u.get("a").refused(t, 400, "")
	}},
	{"the token is the first line with text", func(t *testing.T, u *user) {
		for _, text := range []string{"k#1", "k#1\n", "\ufeff k#1\t\r\n", "\ufeff# Zoë's key\r\n \r\n  # new\nk#1\nold\n"} {
			for _, u.settings = range tokenSources(t, u, text) {
				u.spoil()
				u.get("nobody").refused(t, 404, "")
				require.Equal(t, []string{"Bearer k#1"}, u.seen()[0].Header["Authorization"])
			}
		}
	}},
	{"each attempt reads the token file", func(t *testing.T, u *user) {
		dir := t.TempDir()
		u.settings.TokenFile = writeFile(t, dir, "token", "old")
		u.spoil(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
			writeFile(t, dir, "token", "new")
			w.WriteHeader(http.StatusServiceUnavailable)
		}, pass)
		u.submit(newJob{Text: "x"}).ok(t)
		require.Equal(t, "Bearer new", u.seen()[1].Header.Get("Authorization"))
	}},
	{"invalid credentials send nothing", func(t *testing.T, u *user) {
		fails := func(problem string, settings ...call) {
			for _, u.settings = range settings {
				u.settings.URL, u.settings.RetryFor = u.gateway.url, 3600
				for _, o := range append(u.bothWays(newJob{Text: "x"}), u.result("a")) {
					require.NotContains(t, o.fails(t, "other", problem).Message, "secret")
				}
			}
		}
		for _, text := range []string{"Bearer secret", "secret\rA:b", "secreté", "\xff\xfek\x00", "#\x00\n\x00k\x00", strings.Repeat("secret", 1366)} {
			fails("is invalid", tokenSources(t, u, text)...)
		}
		dir, header := t.TempDir(), map[string]string{"AUTHORIZATION": "secret"}
		fails("is empty", append(tokenSources(t, u, " \n# secret\n"), call{TokenFile: writeFile(t, dir, "empty", "")})...)
		fails("cannot be read", call{TokenFile: partnerKey})
		fails("a regular file", call{TokenFile: dir}, call{TokenFile: writeFile(t, dir, "large", strings.Repeat("secret\n", 10_000))})
		fails("exclude each other", call{Token: "secret", TokenFile: "a"}, call{Token: "secret", Headers: header}, call{TokenFile: "a", Headers: header})
		require.Empty(t, u.seen())
	}},
	{"an error page does not reveal the token", func(t *testing.T, u *user) {
		for _, u.settings = range tokenSources(t, u, partnerKey) {
			for _, f := range []fault{reply(401, "Bearer "+partnerKey), reply(302, "", "Location", "login/"+partnerKey)} {
				u.spoil(f)
				require.NotContains(t, u.get("a").fails(t, "other", "no producer").Message, "secret")
			}
		}
	}},
}

// tokenSources returns settings with a text as the token, and with a token file of that text.
func tokenSources(t *testing.T, u *user, text string) []call {
	return []call{{URL: u.gateway.url, Token: text}, {URL: u.gateway.url, TokenFile: writeFile(t, t.TempDir(), "token", text)}}
}

func TestAPrintedClientHasNoToken(t *testing.T) {
	c, err := client.New("http://jobs", client.Config{Token: partnerKey})
	require.NoError(t, err)
	require.NotContains(t, fmt.Sprintf("%v %+v %#v", c, c, c), "secret")
}

func TestACAFileIsNeverIgnored(t *testing.T) {
	dir := t.TempDir()
	testkeys.ServerCertificate(t, dir)
	for _, c := range []struct {
		url, file, problem string
		transport          http.RoundTripper
	}{
		{"http://jobs", "ca.crt", "https://", nil},
		{"https://jobs", "ca.crt", "no Transport", http.DefaultTransport},
		{"https://jobs", "tls.key", "has no certificate", nil},
		{"https://jobs", "missing", "read the CA file", nil},
	} {
		_, err := client.New(c.url, client.Config{CAFile: filepath.Join(dir, c.file), Transport: c.transport})
		require.ErrorContains(t, err, c.problem)
	}
}
