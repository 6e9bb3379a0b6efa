package main

import (
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

func TestServeRunsBesideAHealthServerOnPORT(t *testing.T) {
	t.Parallel()
	for _, script := range []string{"health.py", "health.mjs"} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "delivery: {maxAttempts: 1, results: {}}", "replicas: 1, worker: {handler: {http: {}}}")
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/serve")))
			p := start(t, dir, "--run=mailers="+withPackage(t, dir, script))
			p.awaitLog("healthy on")
			p.submitKind("early", "", "{}", nil)
			require.NoError(t, os.WriteFile(filepath.Join(dir, "connected"), nil, 0o600))
			p.requireResult("early", "ran early", textType)
			status, _, _ := fetch(t, http.MethodGet, "http://127.0.0.1:"+regexp.MustCompile(`healthy on (\d+)`).FindStringSubmatch(p.log())[1])
			require.Equal(t, http.StatusOK, status)
		})
	}
}

func TestOnlyTheCallOfServeCountsInAPoolWithAPath(t *testing.T) {
	t.Parallel()
	for _, script := range []string{"health.py", "health.mjs"} {
		t.Run(script, func(t *testing.T) {
			t.Parallel()
			dir := projectWith(t, "delivery: {maxAttempts: 1, results: {}}", `replicas: 1, worker: {handler: {http: {path: "/?plain"}}}`)
			require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/serve")))
			p := start(t, dir, "--run=mailers="+withPackage(t, dir, script))
			p.submitKind("plain", "", "{}", nil)
			p.awaitJob("plain", "confirmed")
			require.NoError(t, os.WriteFile(filepath.Join(dir, "connected"), nil, 0o600))
			await.True(t, "serve gets a job", func() bool {
				id := rand.Text()
				p.submitKind(id, "", "{}", nil)
				p.awaitJob(id, "confirmed")
				return strings.Contains(p.log(), "serve has a job")
			})
		})
	}
}
