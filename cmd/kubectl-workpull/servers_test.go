package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// greeting matches the expression with which each route of the manual builds its result.
const greeting = "f?[\"`]Hello, .*![\"`]"

// raises are expressions that throw an error with the text "smtp".
var raises = map[string]string{
	"Django": `int("smtp")`, "FastAPI": `int("smtp")`, "Flask": `int("smtp")`,
	"Express": `BigInt("smtp")`, "Rails": `raise("smtp")`, "PHP": `throw new RuntimeException("smtp")`,
}

func TestServersRunAsTheManualSays(t *testing.T) {
	apps := manualApps(t)
	for name, raise := range raises {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := apps[name].start(t)
			p.submitJSON("müller-7", `{"name":"Zoë","filler":"`+strings.Repeat("x", 900_000)+`"}`)
			p.submitWith("curl", `{"name":"Zoë","offer":"50% off"}`, map[string]string{"Content-Type": "application/x-www-form-urlencoded"})
			for _, id := range []string{"müller-7", "curl"} {
				require.JSONEq(t, `{"greeting":"Hello, Zoë!"}`, p.do("result jobs "+id+" --wait"))
			}
			p.submitJSON("invalid", `{}`)
			require.Regexp(t, "^422: [^;]*name[^;]*$", p.awaitJob("invalid", "dead").Reason)

			p = apps[name].with(t, greeting, raise).start(t)
			p.submitJSON("throws", `{"name":"Ann"}`)
			require.Regexp(t, "^500: .*smtp", p.awaitJob("throws", "dead").Reason)
		})
	}
}

func TestServersPassOnAHeaderWithAnUnderscore(t *testing.T) {
	apps := manualApps(t)
	const python = `request.headers["Workpull-Header-tenant_id"]`
	for name, header := range map[string]string{
		"Django": python, "Flask": python, "Express": `request.get("Workpull-Header-tenant_id")`,
		"Rails": `request.headers["Workpull-Header-tenant-id"]`, "PHP": `$_SERVER["HTTP_WORKPULL_HEADER_TENANT_ID"]`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := apps[name].with(t, greeting, header).start(t)
			p.submitWith("a", `{"name":"Ann"}`, map[string]string{"Workpull-Header-tenant_id": "7"})
			require.JSONEq(t, `{"greeting":"7"}`, p.do("result jobs a --wait"))
		})
	}
}

func TestServersThatDifferFromTheManualGiveAUsefulReason(t *testing.T) {
	apps := manualApps(t)
	const host, proto, phpFlags, phpScript = "Host: shop.example.com,", ", X-Forwarded-Proto: https", `-d \S+ `, `(?s)<\?php.*`
	for name, c := range map[string]struct {
		changes []string
		reason  string
	}{
		"Django host":          {[]string{host, ""}, `^400: Bad Request.*set Host`},
		"Django HTTPS":         {[]string{proto, ""}, `^301: .*set X-Forwarded-Proto`},
		"Django slash":         {[]string{"path: /jobs/", "path: /jobs"}, `^301: .*handler.http.path`},
		"Django CSRF":          {[]string{"@csrf_exempt", ""}, `^403: .*exempt the route from CSRF`},
		"Django debug page":    {[]string{"DEBUG = False", "", "except Exception", "except KeyError", greeting, raises["Django"]}, `^500: ValueError[^{]*'smtp'`},
		"FastAPI content type": {[]string{"Content-Type: application/json", ""}, `^422: .*submit it as application/json`},
		"FastAPI debug text":   {[]string{`FastAPI\(\)`, "FastAPI(debug=True)", greeting, raises["FastAPI"]}, `(?s)^500: Traceback.*'smtp'$`},
		"Express debug page":   {[]string{`(?s)app.use.*?\n}\);`, "", greeting, raises["Express"]}, `^500: Error SyntaxError: Cannot convert smtp`},
		"Rails host":           {[]string{host, ""}, `^403: .*set Host`},
		"Rails HTTPS":          {[]string{proto, ""}, `^30\d: .*set X-Forwarded-Proto`},
		"Rails CSRF":           {[]string{"skip_forgery_protection", ""}, `^422: .*skip_forgery_protection$`},
		"Rails debug page":     {[]string{"skip_forgery_protection", "", "local = false", "local = true"}, `^422: [^{]*InvalidAuthenticityToken.*skip_forgery_protection$`},
		"PHP die":              {[]string{greeting, `die("cannot connect")`}, `^500: cannot connect$`},
		"PHP route alone":      {[]string{phpFlags, "", greeting, `str_repeat("x", 1 << 30)`}, `(?s)^500: .*Allowed memory size`},
		"PHP flags alone":      {[]string{phpScript, `<?php echo $warning, "starting"; throw new RuntimeException("smtp");`}, `^500`},
		"PHP syntax error":     {[]string{phpScript, `<?php }`}, `^500`},
		"PHP killed": {[]string{
			phpFlags, "", "^php ", "while :; do php ", "PORT$", "PORT; done",
			phpScript, `<?php echo "starting\n"; flush(); exec("kill -9 " . getmypid());`,
		}, `^200, but the server ended with the response`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := apps[strings.Fields(name)[0]].with(t, c.changes...).start(t)
			p.submitWith("a", `{"name":"Ann"}`, map[string]string{"Content-Type": "text/plain"})
			reason := p.awaitJob("a", "dead").Reason
			t.Log(reason)
			require.Regexp(t, c.reason, reason)
		})
	}
	t.Run("PHP defaults", func(t *testing.T) {
		t.Parallel()
		p := apps["PHP"].with(t, phpFlags, "", "PORT$", "PORT index.php", phpScript, `<?php throw new RuntimeException("smtp");`).start(t)
		p.submitJSON("a", "")
		require.Regexp(t, "^200, but PHP reports: Fatal error.*Uncaught RuntimeException: smtp", p.awaitJob("a", "dead").Reason)
	})
}

func TestServersThatCannotImportTheirAppSpendNoAttempt(t *testing.T) {
	fixed := t.TempDir() + "/fixed"
	p := manualApps(t)["Flask"].with(t, " --preload", "", "^from flask", "import time; time.sleep(2); open('"+fixed+"')\nfrom flask").start(t)
	p.submitJSON("a", `{"name":"Ann"}`)
	p.awaitLog("ended before it accepted a connection")
	require.NoError(t, os.WriteFile(fixed, nil, 0o600))
	p.awaitJob("a", "confirmed")
}

func TestServersOfModelsGoFromZeroWorkersToAResult(t *testing.T) {
	p := manualApps(t)["llama.cpp"].start(t)
	// Without the grammar, random weights give invalid UTF-8.
	p.submitJSON("a", `{"prompt":"Hello","max_tokens":8,"grammar":"root ::= [a-z]{8}"}`)
	require.Regexp(t, `"text":"[a-z]{8}"`, p.do("result jobs a --wait"))
	p.submitJSON("long", `{"prompt":"`+strings.Repeat("x", 5000)+`","stream":true}`)
	require.Contains(t, p.awaitJob("long", "dead").Reason, "context size")
}
