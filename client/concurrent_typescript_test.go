package client_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
)

func TestConcurrentCallsInTypeScript(t *testing.T) {
	t.Parallel()
	script := nodeScript(t, "typescript/concurrent.test.mjs")
	served, full := newRig(t, nil), newRig(t, map[string]string{podenv.MaxPending: "1"})
	served.attach(t)
	script.Env = append(script.Environ(), "SERVED_URL="+served.url, "FULL_URL="+full.url)
	runToEnd(t, script)

	// The script has submitted each of these jobs in both ways, and has awaited their results.
	require.NotEmpty(t, served.runsOf("alone-0"))
	for n := 0; len(served.runsOf(fmt.Sprint("alone-", n))) > 0; n++ {
		alone, combined := served.runsOf(fmt.Sprint("alone-", n))[0], served.runsOf(fmt.Sprint("combined-", n))[0]
		combined.ID, combined.Submitted = alone.ID, alone.Submitted
		require.Equal(t, alone, combined)
	}
}

func TestTypeScriptKeepsTheSettingsOfFetch(t *testing.T) {
	t.Parallel()
	script := nodeScript(t, "typescript/proxies.test.mjs")
	script.Env = append(script.Environ(), "PRODUCER_URL="+newRig(t, nil).url)
	runToEnd(t, script)
}
