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

// program is a command and its files. A line such as "-- name" begins a file.
type program struct{ name, command, files string }

// The installed package "server" imports the module that its argument names, as gunicorn does.
const installedPackages = `
-- site-packages/server/__init__.py
serve = 1
-- site-packages/server/__main__.py
import importlib, sys
importlib.import_module(sys.argv[1])
-- node_modules/server/package.json
{}
-- node_modules/server/index.js
exports.serve = (name) => require(name);
-- unrelated.py
from workpull import serve
-- unrelated.js
require("workpull").serve();`

// eachProgram runs the programs, and checks the file that each has for the agent.
func eachProgram(t *testing.T, all []program, check func(t *testing.T, file string)) {
	t.Parallel()
	paths := programs.Need(t, programs.Python, programs.Node)
	for _, p := range all {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			check(t, p.run(t, map[string]string{"python": paths[0], "node": paths[1]}))
		})
	}
}

func (p program) run(t *testing.T, interpreters map[string]string) (file string) {
	client, err := filepath.Abs("../../client")
	require.NoError(t, err)
	dir, words := t.TempDir(), strings.Fields(p.command)
	for _, each := range strings.Split(installedPackages+"\n"+p.files, "\n-- ")[1:] {
		name, text, _ := strings.Cut(each, "\n")
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	require.NoError(t, os.Symlink(filepath.Join(client, "typescript"), filepath.Join(dir, "node_modules", "workpull")))
	file = filepath.Join(dir, "agent", "serve")
	run := exec.Command(interpreters[words[0]], words[1:]...)
	run.Dir, run.Env = dir, append(os.Environ(), podenv.ServeFile+"="+file, "PYTHONPATH=site-packages:"+filepath.Join(client, "python"))
	out, err := run.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return file
}

func inPython(name, main string) program {
	return program{name, "python main.py", "-- main.py\n" + main}
}

func inNode(name, main string) program { return program{name, "node main.js", "-- main.js\n" + main} }

func inModule(name, main string) program {
	return program{name, "node main.mjs", "-- main.mjs\n" + main}
}

const (
	pythonClient = "from workpull import Client\n"
	nodeClient   = "const { Client } = require('workpull');\n"
	pythonApp    = "-- app/queue.py\n" + pythonClient + "-- app/worker.py\nimport workpull\ndef run(): workpull.serve(print)\n"
)

// No program reaches its call of serve.
func TestImportClaimsTheJobsInAnyDoubt(t *testing.T) {
	eachProgram(t, []program{
		inPython("by name", pythonClient+"def main():\n from workpull import serve_async as run"),
		inPython("in a later module", "from app import queue, worker\n"+pythonApp),
		inPython("through another module", "import other\ndef main(): other.w.serve(print)\n-- other.py\nimport workpull as w"),
		inPython("passed on", "import workpull\ndef main(): getattr(workpull, 'serve')"),
		inPython("star", pythonClient+"def main(): import other\n-- other.py\nfrom workpull import *"),
		inPython("computed", pythonClient+"def main(name): __import__(name)"),
		inPython("unresolved", pythonClient+"def main(): import elsewhere"),
		inPython("too large", pythonClient+"def main(): import other\n-- other.py\n"+strings.Repeat("#", 4<<20)),
		inPython("Django's commands", pythonClient+"def main(django): django.execute_from_command_line()"),
		{"no file", "python -c __import__('workpull')", "-- main.py"},
		{"parent first", "python -m server app.worker", pythonApp + "-- app/__init__.py\n" + pythonClient},

		inModule("import", "import {\n  Client,\n  serve as run,\n} from 'workpull';"),
		inModule("default", `import w, { Client } from "workpull"; () => w.serve();`),
		inModule("re-export", "import { Client } from './lib.mjs';\n-- lib.mjs\nexport * from 'workpull';"),
		inNode("compiled", `const w = Object(require("workpull")); () => (0, w.serve)();`),
		inNode("exported", `const w = require("workpull"); module.exports = { w };`),
		inNode("dynamic", nodeClient+`() => import("workpull").then(({ serve }) => serve());`),
		inNode("another file", nodeClient+`() => import("./unrelated.js");`),
		inNode("alias of a path", nodeClient+`() => require("@/worker");`),
		inNode("computed path", nodeClient+"(name) => import(`./${name}.js`);"),
		inNode("bundle", nodeClient+`var e=()=>process.env.WORKPULL_SERVE_FILE;`),
		inNode("imported by others", `require("server").serve("workpull");`),
		inNode("dependent package", nodeClient+`() => require("jobs");
-- node_modules/jobs/package.json
{"dependencies": {"workpull": "*"}}
-- node_modules/jobs/index.js
exports.run = require("workpull").serve;`),
		{"no main file", "node -e require('workpull')", "-- main.js"},
		{"folder", "node pk", "-- pk/package.json\n{\"main\": \"w.js\"}\n-- pk/w.js\nconst { serve } = require('workpull');"},
	}, func(t *testing.T, file string) {
		require.True(t, (&serveClaim{file: file}).made())
		require.False(t, (&serveClaim{file: file, needsCall: true}).made(), "a pool with a path")
	})
}

func TestPlainHandlerThatUsesTheClientClaimsNothing(t *testing.T) {
	eachProgram(t, []program{
		inPython("waitress", "import os.path, workpull, server\nfrom app import queue\nserver.serve, workpull.Client\n"+pythonApp),
		{"gunicorn", "python -m server app.web", pythonApp + "-- app/web.py\nfrom . import queue"},
		{"module", "python -m app", pythonApp + "-- app/__init__.py\n" + pythonClient + "-- app/__main__.py\nfrom .queue import *"},
		{"installed", "python -m server shop", "-- site-packages/shop.py\n" + pythonClient},

		inModule("Hono", `import { serve } from "server";
import { Client as Queue } from "workpull"; // not import(name)
// import { serve } from "workpull";
import "node:http";
() => Bun.serve('select * from "users"');`),
		inNode("compiled", `const workpull = Object(require("workpull")); (h) => new workpull.Client("http://workpull", h["workpull-id"]);`),
		{"folder", "node pk", "-- pk/package.json\n{\"main\": \"w.js\"}\n-- pk/w.js\nrequire('./lib');\n-- pk/lib/index.js\n" + nodeClient},
	}, func(t *testing.T, file string) { require.NoFileExists(t, file) })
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
		require.ErrorContains(t, n.server.find(t.Context()), "set spec.worker.handler.http.path to /?plain")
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
