package agent

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
)

// No program reaches its call of serve.
func TestProgramClaimsItsJobsAtItsImportOnlyIfItUsesServe(t *testing.T) {
	client, err := filepath.Abs("../../client")
	require.NoError(t, err)
	bundled, err := exec.Command("sh", "-c", `cat "$0"/typescript/dist/*.js`, client).Output()
	require.NoError(t, err)
	for _, c := range []struct {
		name, command, main, other string
		claims                     bool
	}{
		{name: "by name", command: "main.py", main: "from workpull import Client, serve_async as run", claims: true},
		{name: "as an attribute", command: "main.py", main: "import workpull as w\ndef main(): w.serve(print)", claims: true},
		{name: "inside main", command: "main.py", main: "import other\ndef main():\n from workpull import serve", other: "import workpull", claims: true},
		{name: "in another module", command: "main.py", main: "import workpull, other", other: "from workpull import serve", claims: true},
		{name: "Django's worker", command: "main.py workpull_worker", main: "import workpull", claims: true},
		{name: "all names", command: "main.py", main: "from workpull import *\n# workpull.serve(print)"},
		{name: "waitress", command: "main.py", main: "import workpull, other\nfrom other import serve\nother.serve, workpull.Client", other: "serve = 1"},

		{name: "import", command: "main.mjs", main: "import {\n  Client,\n  serve as run,\n} from 'workpull';", claims: true},
		{name: "namespace", command: "main.mjs", main: `import * as w from "workpull"; () => w.serve();`, claims: true},
		{name: "require", command: "main.js", main: `const { serve } = require("workpull");`, claims: true},
		{name: "compiled", command: "main.js", main: `const w = Object(require("workpull")); () => (0, w.serve)();`, claims: true},
		{name: "dynamic", command: "main.mjs", main: `import "workpull"; () => import("workpull").then(({ serve }) => serve());`, claims: true},
		{name: "another file", command: "main.js", main: `require("workpull"); () => import("./other.js");`, other: `require("workpull").serve()`, claims: true},
		{name: "bundle", command: "main.js", main: `require("workpull"); () => import_workpull2.serve();`, claims: true},
		{name: "bundled client", command: "main.js", main: `require("workpull"); () => require("./other");`, other: string(bundled)},
		{
			name: "Hono", command: "main.mjs", other: `exports.serve = () => require("./main.mjs");`,
			main: "import { serve } from './other.js';\nimport { Client } from 'workpull';\n// import { serve } from 'workpull';\n() => Bun.serve();",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir, words := t.TempDir(), strings.Fields(c.command)
			program, other := programs.Node, "other.js"
			if filepath.Ext(words[0]) == ".py" {
				program, other = programs.Python, "other.py"
			}
			require.NoError(t, os.WriteFile(filepath.Join(dir, words[0]), []byte(c.main), 0o600))
			require.NoError(t, os.WriteFile(filepath.Join(dir, other), []byte(c.other), 0o600))
			require.NoError(t, os.Mkdir(filepath.Join(dir, "node_modules"), 0o700))
			require.NoError(t, os.Symlink(filepath.Join(client, "typescript"), filepath.Join(dir, "node_modules", "workpull")))
			claim := &serveClaim{file: filepath.Join(dir, "agent", "serve")}
			run := exec.Command(programs.Path(t, program), words...)
			run.Dir, run.Env = dir, append(os.Environ(), podenv.ServeFile+"="+claim.file, "PYTHONPATH="+filepath.Join(client, "python"))
			out, err := run.CombinedOutput()
			require.NoError(t, err, "%s", out)
			require.Equal(t, c.claims, claim.made())
		})
	}
}

// newcomer is a poster that has just found a server on PORT.
type newcomer struct {
	*keeper
	onPort *httptest.Server
}

func newNewcomer(t *testing.T, onPort http.HandlerFunc) newcomer {
	n := newcomer{newDefaultKeeper(t), httptest.NewUnstartedServer(onPort)}
	require.NoError(t, n.onPort.Listener.Close())
	n.onPort.Listener = n.listener
	n.onPort.Start()
	t.Cleanup(n.onPort.Close)
	n.settings.ServeFile = filepath.Join(t.TempDir(), "serve")
	n.server.claim.file, n.bodyDelay = n.settings.ServeFile, time.Hour
	require.NoError(t, n.server.find(t.Context()))
	return n
}

func (n newcomer) claim() { require.NoError(n.t, os.WriteFile(n.settings.ServeFile, nil, 0o600)) }

// held starts a job, and returns when the server has answered it.
func (n newcomer) held(body string) <-chan error {
	ended := n.start(n.t.Context(), "a", body)
	await.True(n.t, "the confirmation is held", func() bool { return n.clock.Waiters() == 2 }) // the first is that of writeOnProbation
	return ended
}

func healthy(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok") }

func TestOnlyServeConfirmsForAProgramThatUsesIt(t *testing.T) {
	for _, body := range []string{"{}", ""} {
		n := newNewcomer(t, healthy)
		ended := n.held(body)
		n.claim()
		require.ErrorIs(t, n.outcomeAfterPause(ended), errNotServe)
		require.ErrorContains(t, n.outcome(n.start(t.Context(), "b", body)), "the server on its PORT gets no jobs")

		serve := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Workpull-Id") == "d" {
				w.Header().Set("Keep-Alive", "workpull")
			}
		}))
		n.server.claim.port = serve.Listener.Addr().(*net.TCPAddr).Port
		require.NoError(t, n.server.find(t.Context()))
		require.ErrorIs(t, n.outcome(n.start(t.Context(), "c", body)), errNotServe, "a sidecar has taken the port of serve")
		require.NoError(t, n.outcome(n.start(t.Context(), "d", body)))
		serve.Close()
		require.ErrorContains(t, n.server.find(t.Context()), "the program imports serve, which is not running")
	}
}

func TestHealthServerOfAProgramThatFailsToStartConfirmsNothing(t *testing.T) {
	n := newNewcomer(t, healthy)
	ended := n.held("{}")
	n.onPort.Close()
	require.ErrorContains(t, n.outcomeAfterPause(ended), "answered before it had the job's body")
	n.clock.Step(time.Hour)
	require.True(t, n.onProbation(), "the next process")
}

func TestLateAnswerOfAHealthServerDoesNotEndItsProbation(t *testing.T) {
	n := newNewcomer(t, healthy)
	ended := n.held("{}")
	require.False(t, n.probation.trusts(false))
	n.claim()
	require.ErrorIs(t, n.outcomeAfterPause(ended), errNotServe)
}

func TestPlainHandlerThatIgnoresTheBodyWaitsOnlyOnce(t *testing.T) {
	n := newNewcomer(t, healthy)
	ended := n.held("{}")
	n.clock.Step(probationTime)
	require.NoError(t, n.outcome(ended))
	require.NoError(t, n.outcome(n.start(t.Context(), "b", "{}")))
}

func TestPlainHandlerIsTrustedAtOnceIfItReadsTheBodyOrHasAPath(t *testing.T) {
	n := newNewcomer(t, func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) })
	n.bodyDelay = time.Millisecond
	require.NoError(t, n.outcome(n.start(t.Context(), "a", "{}")))
	require.False(t, n.onProbation())

	n = newNewcomer(t, healthy)
	n.settings.Path = "/jobs"
	require.NoError(t, n.outcome(n.start(t.Context(), "a", "{}")))
}
