package producer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/runtime/internal/auth"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

// admitted has the callers that may use each route. Each caller is named after its role.
var admitted = map[string]string{
	"POST /v1/jobs":              "submit operate",
	"POST /v1/batch":             "submit operate",
	"GET /v1/jobs/{id}":          "read operate",
	"GET /v1/jobs/{id}/result":   "read operate",
	"GET /v1/count":              "read operate",
	"GET /v1/status":             "read operate",
	"GET /v1/openapi.json":       "submit read operate",
	"POST /v1/jobs/{id}/cancel":  "operate",
	"POST /v1/jobs/{id}/redrive": "operate",
	"POST /v1/jobs/{id}/drop":    "operate",
	"GET /v1/jobs":               "operate",
	"GET /v1/stats":              "operate",
	"GET /v1/reasons":            "operate",
	"GET /v1/jobs/{id}/body":     "operate",
	"POST /v1/redrive":           "operate",
	"POST /v1/cancel":            "operate",

	"POST /v1/jobs/{id}/reschedule": "operate",
	"POST /v1/jobs/{id}/start":      "submit operate",
	"GET /v1/outcomes":              "read operate",
	"GET /v1/periodic":              "read operate",
	"GET /v1/periodic/{name}":       "read operate",
	"PUT /v1/periodic/{name}":       "submit operate",
	"DELETE /v1/periodic/{name}":    "submit operate",
	"POST /v1/periodic/{name}/run":  "submit operate",

	"GET /v1/jobs/{id}/timeline":   "read operate",
	"GET /v1/joins":                "read operate",
	"GET /v1/jobs/{id}/logs":       "operate",
	"GET /v1/jobs/{id}/copy":       "operate",
	"POST /v1/jobs/{id}/erase":     "operate",
	"POST /v1/erase":               "operate",
	"POST /v1/lanes/{name}/pause":  "operate",
	"POST /v1/lanes/{name}/resume": "operate",
}

func keyOf(caller string) string { return caller + "-0123456789abcdefghijklmnopqrstuvwxyz" }

// guarded returns settings with an API key and a ServiceAccount for each role.
func guarded(t *testing.T) map[string]string {
	folder := t.TempDir()
	var callers []string
	for _, role := range []string{"Submit", "Read", "Operate"} {
		name := strings.ToLower(role)
		testkeys.Replace(t, folder, name, []byte(keyOf(name)+"\n"))
		callers = append(callers, `{"apiKey":"`+name+`","roles":["`+role+`"]}`, `{"serviceAccount":{"name":"`+name+`"},"roles":["`+role+`"]}`)
	}
	file := testkeys.Replace(t, folder, "callers.json", []byte("["+strings.Join(callers, ",")+"]"))
	return map[string]string{podenv.CallersFile: file, podenv.APIKeysDir: folder, podenv.AdminPort: free(t)}
}

// eachRoute sends a request to each route, and passes on the answer with the callers that should be admitted.
func (r *running) eachRoute(t *testing.T, credential string, check func(route, callers string, a answered)) {
	t.Helper()
	for _, to := range documentedRoutes() {
		path, route := to.Path, to.Method+" "+to.Path
		require.Contains(t, admitted, route)
		body, query := "", cmp.Or(map[string]string{"/v1/outcomes": "?tag=a", "/v1/joins": "?tag=a", "/v1/periodic": "?prefix=a", "/v1/stats": "?by=kind", "/v1/jobs/{id}/start": "?token=1-1"}[path], "?state=dead")
		if to.Method == "PUT" {
			body = `{"every":"24h"}`
		} else if to.Operation.RequestBody != nil {
			body = `{"text":"x"}`
		}
		a := r.call(t, to.Method, strings.NewReplacer("{id}", "a", "{name}", to.Method).Replace(path)+query, body, "Authorization", "Bearer "+credential, runAt, "1h")
		check(route, admitted[route], a)
		require.NotContains(t, a.body+r.logs.String(), credential)
	}
}

func (r *running) checkRoles(t *testing.T, caller, credential string) {
	t.Helper()
	r.eachRoute(t, credential, func(route, callers string, a answered) {
		if strings.Contains(callers, caller) {
			served := []int{200, 202}
			if strings.Contains(route, "{id}") || route == "GET /v1/periodic/{name}" || strings.Contains(route, "/lanes/") || strings.HasSuffix(route, "/run") { // it is unknown
				served = []int{404, 410}
			}
			if strings.HasSuffix(route, "/start") { // no run holds the job
				served = []int{409}
			}
			require.Contains(t, served, a.code, "%s of %s: %s", route, caller, a.body)
			return
		}
		require.Equal(t, 403, a.code, "%s of %s", route, caller)
		require.Contains(t, strings.ToLower(a.problem(t).Error), caller+" does not have the role "+strings.Fields(callers)[0])
	})
}

func TestEveryRouteWithEveryAPIKey(t *testing.T) {
	t.Parallel()
	set := guarded(t)
	r := withEcho(t, set)
	r.eachRoute(t, keyOf("stranger"), func(route, _ string, a answered) {
		require.Equal(t, 401, a.code, route)
		require.Equal(t, `Bearer realm="workpull"`, a.header.Get("WWW-Authenticate"), route)
	})
	require.Equal(t, 200, r.call(t, "GET", podenv.ReadinessPath, "").code, "a load balancer has no credentials")
	for _, request := range []string{"GET /", "POST /readyz", "HEAD /v1/status", "PUT /v1/jobs", "POST //v1/x/../jobs"} {
		method, path, _ := strings.Cut(request, " ")
		require.Equal(t, 401, r.call(t, method, path, "").code, request)
	}
	require.Equal(t, 401, r.call(t, "POST", "/v1/jobs", strings.Repeat("x", 8<<20)).code)
	for _, reason := range []string{"the API key is unknown", "the request has no credentials"} {
		require.Equal(t, 1, strings.Count(r.logs.String(), "refused a request: "+reason))
	}

	admin := &running{base: "http://localhost:" + set[podenv.AdminPort], logs: r.logs}
	require.Contains(t, admin.answers(t, 200, "GET", "/v1/status", "").body, `"accepted":0`)
	admin.checkRoles(t, "operate", keyOf("stranger"))
	for _, caller := range []string{"submit", "read", "operate"} {
		r.checkRoles(t, caller, keyOf(caller))
	}
}

func TestEveryRouteWithEveryTokenOfAnAPIServer(t *testing.T) {
	t.Parallel()
	apitest.Need(t)
	environment := &envtest.Environment{}
	stop, err := apitest.Launch(environment)
	require.NoError(t, err)
	stop = sync.OnceValue(stop)
	t.Cleanup(func() { _ = stop() })
	accounts := kubernetes.NewForConfigOrDie(environment.Config).CoreV1().ServiceAccounts("default")
	issue := func(name string, hours int64, audiences ...string) string {
		_, _ = accounts.Create(t.Context(), &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: name}}, metav1.CreateOptions{}) // it may exist
		request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{Audiences: audiences, ExpirationSeconds: new(hours * 3600)}}
		issued, err := accounts.CreateToken(t.Context(), name, request, metav1.CreateOptions{})
		require.NoError(t, err)
		return issued.Status.Token
	}
	config := rest.AnonymousClientConfig(environment.Config)
	config.BearerTokenFile = testkeys.Replace(t, t.TempDir(), "token", []byte(issue("producer", 1)))
	client, err := rest.HTTPClientFor(config)
	require.NoError(t, err)

	set := guarded(t)
	p, producer := patient(t, set)
	func() {
		startMutex.Lock()
		defer startMutex.Unlock()
		producer.runs(t, p)
		producer.becomesReady(t, "the producer becomes ready")
	}()
	serve := func() *running { // findCluster needs the files of a pod
		guard, err := auth.New(auth.Options{
			Namespace: "default", Producer: "thumbs", CallersFile: set[podenv.CallersFile], APIKeysDir: set[podenv.APIKeysDir], Logger: p.logger, Clock: clock.RealClock{},
			Cluster: auth.NewCluster(client, config.Host, config.BearerTokenFile, p.logger, clock.RealClock{}),
		})
		require.NoError(t, err)
		server := httptest.NewServer(p.intake.Handler(intake.Guarded(guard, func() string { return "the admin port" }, p.logger)))
		t.Cleanup(server.Close)
		return &running{base: server.URL, logs: producer.logs}
	}

	const audience = "workpull.dev/default/thumbs"
	r, tokens := serve(), map[string]string{}
	for _, caller := range []string{"submit", "read", "operate", "stranger"} {
		tokens[caller] = issue(caller, 24, audience)
	}
	for token, wanted := range map[string]string{issue("operate", 1): audience, issue("operate", 25, audience): "at most 86400"} {
		a := r.call(t, "GET", "/v1/status", "", "Authorization", "Bearer "+token)
		require.Equal(t, 401, a.code)
		require.Contains(t, a.problem(t).Wanted, wanted)
	}
	await.Until(t, "the signing keys are loaded", func() error {
		if a, err := r.try("GET", "/v1/status", "", "Authorization", "Bearer "+tokens["read"]); err != nil || a.code != 200 {
			return errors.Join(err, errors.New(a.body))
		}
		return nil
	})

	require.NoError(t, stop())
	for caller, token := range tokens {
		r.checkRoles(t, caller, token)
	}
	restarted := serve()
	restarted.eachRoute(t, tokens["operate"], func(route, _ string, a answered) { require.Equal(t, 503, a.code, route) })
	restarted.checkRoles(t, "operate", keyOf("operate"))
}

func TestBadFilesOfTheIntakeEndTheProcess(t *testing.T) {
	mismatched, other := t.TempDir(), t.TempDir()
	testkeys.ServerCertificate(t, mismatched)
	testkeys.Replace(t, mismatched, "tls.crt", testkeys.ServerCertificate(t, other))
	for want, set := range map[string]map[string]string{
		"does not match":             {podenv.IntakeTLSDir: mismatched},
		"tls.key: no such file":      {podenv.IntakeTLSDir: t.TempDir()},
		"callers: no such file":      {podenv.CallersFile: other + "/callers"},
		"ca.crt must be a JSON list": {podenv.CallersFile: other + "/ca.crt"},
	} {
		err := Run(t.Context(), settings(t, set), slog.New(slog.DiscardHandler))
		require.ErrorAs(t, err, new(*node.SettingError))
		require.ErrorContains(t, err, want)
	}
	require.ErrorContains(t, node.Parse(new(Settings), map[string]string{podenv.Producer: "thumbs", podenv.APIKeysDir: other}), podenv.CallersFile)
}

func TestOperatorLearnsOfAGuardedIntakeWithoutCredentials(t *testing.T) {
	p, r := patient(t, guarded(t))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")

	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs", "x", "Authorization", "Bearer "+keyOf("submit")).code)
	await.Until(t, "the summary has the job and the settings", func() error {
		response, err := http.Get(r.health + podenv.SummaryPath)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		var got Status
		if err := json.NewDecoder(response.Body).Decode(&got); err != nil || !reflect.DeepEqual(got, Status{Waiting: 1, Settings: p.settings.changeable()}) {
			return errors.Join(err, fmt.Errorf("got %+v", got))
		}
		return nil
	})
}
