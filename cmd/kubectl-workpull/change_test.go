package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// unlessRunning ends the answer to a cancellation of jobs in any state.
const unlessRunning = "; any that were running are told to stop, and can still finish first\n"

func TestCancelDoesNotClaimThatARunningJobHasStopped(t *testing.T) {
	t.Parallel()
	p := startMailers(t, "", "replicas: 1")
	for _, c := range []struct{ id, selection, want string }{
		{"a", "--state running", "1 job told to stop; a handler can still finish first\n"},
		{"b", "--prefix b", "1 job canceled" + unlessRunning},
	} {
		p.do(`submit jobs -d '{"until": "end-` + c.id + `"}' --id ` + c.id)
		p.await("the handler", func() error { return p.shell("grep -qx " + c.id + " runs").Run() })
		p.awaitJob(c.id, "running")
		require.Equal(t, c.want, p.do("cancel jobs --yes "+c.selection))
		p.write("end-"+c.id, "")
		p.awaitJob(c.id, "confirmed")
	}
}
