//go:build e2e

package released

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// checkReusedIDs runs today's plug-in and clients against ids that v0.4.0 has stored, and that no producer can compare
// after a restart. A step with its own HOME stands for another machine.
func checkReusedIDs(t *testing.T, released, current side, restarted string) {
	s := start(t, scenario{servers: []string{producer, goWorker}}, released, current, []string{"plugin", "library"})
	check := func(command string, status int, want string) {
		got := s.run(`ask() { printf 'id,q\nk1,%s\n' $1 | wp submit -f - "${@:2}"; }; ` + command)
		assert.Equal(t, status, got.status, "%s: %s", command, got.stderr)
		assert.Regexp(t, "(?s)"+want, got.stdout+got.stderr, command)
	}
	check("ask monday --id id --results a; ask monday --results b", 0, `"done":1`)
	check("ask monday --id id --header kind=b --wait", 1, "another body or kind")
	check("ask monday --id id --header sent=now --wait", 0, "another header")
	check("HOME=$PWD/other ask monday --id id --header kind=b --results k; cat k", 0, `"job":"k1~.*application/json b `)
	s.stop()
	s.serve([]string{"producer='" + restarted + "'; " + producer, goWorker})

	check("ask monday --id id --results c; cat c", 0, `"id":"k1","state":"confirmed".*monday`)
	check("ask tuesday --id id --results d", 1, "another body")
	check("HOME=$PWD/other ask monday --wait", 0, `"known":1,"refused":0,"done":1`)
	check("HOME=$PWD/other ask tuesday --id id", 0, `"notCompared":1.*k1: the id belongs to a job whose body was not compared`)
	for _, flags := range []string{"--wait", "--refuse-changed", "--refuse-changed --results e"} {
		check("HOME=$PWD/other ask tuesday --id id "+flags, 1, `"notCompared":1,"refused":1`)
	}
	check("HOME=$PWD/other ask tuesday --id id --results f; cat f", 0, `"id":"k1","job":"k1~\w+","state":"confirmed".*tuesday`)
	check(`scenario=python-client call submit '' '{"id":"k1","text":"tuesday"}'`, 0, "notCompared")
	check(`scenario=go-client call submit '' '{"id":"k1","text":"tuesday"}'`, 0, "was not compared")
}

func TestIDsWithoutADigestAreNotTakenForTheSameWork(t *testing.T) {
	released, current := build(t, "0744a24"), build(t, "")
	t.Run("restart", func(t *testing.T) { checkReusedIDs(t, released, current, released.folder) })
	t.Run("upgrade", func(t *testing.T) { checkReusedIDs(t, released, current, current.folder) })
}
