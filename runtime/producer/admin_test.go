package producer

import (
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// withAdmin starts a patient producer, and returns its intake and its admin port.
func withAdmin(t *testing.T, set map[string]string) (p *process, intake, admin *running) {
	t.Helper()
	set[podenv.AdminPort] = free(t)
	p, intake = ready(t, set)
	admin = &running{base: "http://localhost:" + set[podenv.AdminPort]}
	admin.answers(t, 200, "GET", "/v1/status", "")
	return p, intake, admin
}

var adminRequests = [][2]string{
	{"GET", "/v1/jobs"}, {"GET", "/v1/reasons"}, {"GET", "/v1/stats"}, {"GET", "/v1/jobs/a/body"}, {"POST", "/v1/redrive?state=dead"}, {"POST", "/v1/cancel?state=waiting"},
	{"GET", "/v1/jobs/a/logs"}, {"GET", "/v1/jobs/a/copy"}, {"POST", "/v1/jobs/a/erase"}, {"POST", "/v1/erase?tag=a"},
}

func TestOnlyTheAdminPortReadsAndEmptiesTheQueue(t *testing.T) {
	t.Parallel()
	p, intake, admin := withAdmin(t, map[string]string{podenv.PodName: "thumbs-0"})
	const page = "<script>alert(1)</script>\xff"
	require.Equal(t, 202, admin.call(t, "POST", "/v1/jobs?id=a", page, "Content-Type", "text/html", "Workpull-Header-Language", "en").code)

	t.Run("the intake names the command", func(t *testing.T) {
		for _, request := range adminRequests {
			a := intake.call(t, request[0], request[1], "")
			require.Equal(t, 403, a.code, request)
			require.Contains(t, a.problem(t).Wanted, "kubectl workpull jobs -n default thumbs,")
			require.Contains(t, a.problem(t).Wanted, "kubectl port-forward -n default pod/thumbs-0 "+strconv.Itoa(p.settings.AdminPort))
		}
		require.Equal(t, "POST, GET", admin.call(t, "PUT", "/v1/jobs", "").header.Get("Allow"))
		require.Contains(t, admin.call(t, "GET", "/", "").problem(t).Wanted, "/v1/reasons")
	})
	t.Run("the port is on 127.0.0.1 alone", func(t *testing.T) {
		_, err := net.Dial("tcp", "127.0.0.2:"+strconv.Itoa(p.settings.AdminPort))
		require.ErrorContains(t, err, "refused")
	})
	t.Run("web sites are refused", func(t *testing.T) {
		for _, request := range append(adminRequests, [2]string{"POST", "/v1/jobs/a/cancel"}) {
			for _, header := range [][]string{{"Origin", "https://example.com"}, {"Origin", "null"}, {"Origin", "http://localhost:1"}, {"Sec-Fetch-Site", "cross-site"}} {
				require.Equal(t, 403, admin.call(t, request[0], request[1], "", header...).code, "%s %s", request, header)
			}
		}
		for host, code := range map[string]int{"localhost.example.com": 403, "127.0.0.1.example.com:80": 403, "[::1]:9": 200, "127.0.0.1": 200} {
			request, err := http.NewRequest("GET", admin.base+"/v1/jobs", nil)
			require.NoError(t, err)
			request.Host = host
			response, err := http.DefaultClient.Do(request)
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			require.Equal(t, code, response.StatusCode, host)
		}
		require.Equal(t, 200, admin.call(t, "GET", "/v1/jobs", "", "Origin", admin.base, "Sec-Fetch-Site", "same-origin").code)
	})
	t.Run("a body is what was posted, and no browser runs it", func(t *testing.T) {
		response, err := http.Get(admin.base + "/v1/jobs/a/body")
		require.NoError(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		require.NoError(t, err)
		require.Equal(t, page, string(body))
		require.Subset(t, response.Header, http.Header{
			"Content-Type": {"text/html"}, "Workpull-Header-Language": {"en"}, "Content-Disposition": {"attachment"},
			"Content-Security-Policy": {"sandbox; default-src 'none'"}, "X-Content-Type-Options": {"nosniff"},
		})
		for range cap(p.jobs.Bodies) + 1 {
			require.Equal(t, 404, admin.call(t, "GET", "/v1/jobs/b/body", "").code, "each request frees its place")
		}
		require.Equal(t, 200, intake.call(t, "POST", "/v1/jobs/a/cancel", "").code)
		require.Equal(t, page, admin.call(t, "GET", "/v1/jobs/a/body", "").body, "the history keeps it")
	})
}

func TestTheIntakeIsTheAdminPortOnlyOnLoopback(t *testing.T) {
	for listenIP, code := range map[string]int{"127.0.0.1": 503, "": 403} {
		port := free(t)
		p, r := inProcess(t, settings(t, map[string]string{podenv.IntakePort: port, podenv.AdminPort: port, node.ListenIP: listenIP}))
		defer p.shutdown()
		a := r.call(t, "GET", "/v1/jobs", "")
		require.Equal(t, code, a.code)
		require.Equal(t, code == 503, strings.Contains(a.problem(t).Error, jobs.ErrStarting.Error()))
		require.Equal(t, code == 403, strings.Contains(r.logs.String(), "the admin port is off"))
		require.Equal(t, 403, r.call(t, "GET", "/v1/jobs", "", "Origin", "https://example.com").code)
		require.Equal(t, 503, r.call(t, "POST", "/v1/jobs", "", "Origin", "https://example.com").code, "the intake's own routes do not look")
	}
}
