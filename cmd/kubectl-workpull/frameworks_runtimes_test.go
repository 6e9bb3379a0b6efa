package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

func TestFrameworksStopAWorkerUnderBun(t *testing.T) {
	a := newApplication(t, 1)
	a.write("worker.mjs", `import { serve } from "workpull"; await serve((job) => job.id); console.log("serve has returned");`)
	p := a.serve("exec bun worker.mjs")
	p.submitKind("a", "", "", map[string]string{"Workpull-Timeout": "1h"})
	p.requireResult("a", "a", textType)
	p.ctrlC()
	require.Zero(t, p.exitCode())
	require.Contains(t, p.log(), "| serve has returned\n")
}

// Next.js 14 keeps the answers of fetch by default, and renders a page without parameters at build time.
func TestFrameworksAskTheProducerInEachRequestToNextJS(t *testing.T) {
	a := newApplication(t, 1)
	p := a.serve(`exec node -e 'require("workpull").serve(() => {})'`)
	p.submitKind("a", "", "", map[string]string{"Workpull-Run-At": "1h"})
	for _, name := range []string{"next", "react", "react-dom"} {
		require.NoError(t, os.Symlink(filepath.Join(*frameworks, "node_modules", name), filepath.Join(a.dir, "node_modules", name)))
	}
	require.NoError(t, os.MkdirAll(filepath.Join(a.dir, "app/jobs/[id]"), 0o700))
	client := fmt.Sprintf(`import { Client } from "workpull"; const jobs = new Client(%q);`, p.url())
	a.write("app/layout.js", `export default ({ children }) => <html><body>{children}</body></html>;`)
	a.write("app/page.js", client+"export default async () => <p>{`${(await jobs.count()).scheduled} scheduled`}</p>;")
	a.write("app/jobs/[id]/route.js", client+`export const GET = async (_, { params }) => new Response((await jobs.get(params.id)).state);`)
	const next = "NEXT_TELEMETRY_DISABLED=1 NEXT_IGNORE_INCORRECT_LOCKFILE=1 exec node node_modules/next/dist/bin/next"
	build := exec.CommandContext(t.Context(), "sh", "-c", next+" build") // it can take longer than a.run waits
	build.Dir = a.dir
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)

	port := testport.Free(t, 1)[0]
	server := exec.CommandContext(t.Context(), "sh", "-c", fmt.Sprint(next, " start --hostname 127.0.0.1 --port ", port))
	server.Dir = a.dir
	testchild.EndWithParent(server)
	require.NoError(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() })
	url := fmt.Sprint("http://127.0.0.1:", port)
	await.True(t, "Next.js answers", func() bool {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		require.NoError(t, err)
		response, err := http.DefaultClient.Do(request)
		return err == nil && response.Body.Close() == nil
	})
	shows := func(count, state string) {
		_, _, page := fetch(t, http.MethodGet, url)
		require.Contains(t, page, "<p>"+count+" scheduled</p>")
		_, _, route := fetch(t, http.MethodGet, url+"/jobs/a")
		require.Equal(t, state, route)
	}
	shows("1", "scheduled")
	p.do("cancel jobs a")
	p.awaitJob("a", "dropped")
	shows("0", "dropped")
}
