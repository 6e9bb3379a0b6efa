package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/guide"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testport"
)

// TestShopRunsAsItsReadmeSays in test/e2e runs the same commands on a cluster.
func TestShopRunsOnALaptopAsItsReadmeSays(t *testing.T) {
	t.Parallel()
	programs.Need(t, programs.Curl)
	examples, err := filepath.Abs("../../examples")
	require.NoError(t, err)
	dir, ports := t.TempDir(), testport.Free(t, 2)
	require.NoError(t, os.Symlink(examples, dir+"/examples"))
	out, err := exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", dir+"/shop", examples+"/shop").CombinedOutput()
	require.NoError(t, err, "%s", out)
	adapt := strings.NewReplacer("go run ./examples/shop", "./shop", "8080", fmt.Sprint(ports[0]), "8000", fmt.Sprint(ports[1])).Replace

	start := guide.Steps(t, examples+"/shop/README.md", "Run it on your laptop")
	p := startIn(t, dir, dir, strings.Fields(adapt(strings.Replace(start[0].Command, "kubectl workpull dev", "--port=8080", 1)))...)
	p.awaitProducer(0)
	runUntilCleanup(t, p.shellUntil(t.Context(), adapt("JOBS_URL=$URL LISTEN=127.0.0.1:8000 exec "+start[1].Command)))
	p.await("the web service listens", func() error { return p.shell(adapt("curl -fsS http://127.0.0.1:8000/healthz")).Run() })
	for _, step := range guide.Steps(t, examples+"/shop/README.md", "Use the shop") {
		step.Check(t, func() string {
			out, _ := p.paste(0, adapt(step.Command))
			return out
		})
	}
	for _, mail := range []string{"ann@example.com: Invoice 1001", "dirk@example.com: Invoice 2003", "owner@example.com: Failed invoices on"} {
		p.awaitLog("Mail to " + mail)
	}
	require.NotContains(t, p.do("jobs --state scheduled"), "mail", "the order has canceled the reminder")
}
