//go:build e2e

package released

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The release alone accepts other work under a known id, so no scenario can have these steps.
func TestOtherWorkIsRefusedDuringAnUpgrade(t *testing.T) {
	released, current := build(t, os.Getenv("RELEASED")), build(t, os.Getenv("CURRENT"))
	for _, replaced := range []string{"producer", "plugin library", "producer plugin library"} {
		t.Run(replaced, func(t *testing.T) {
			s := start(t, scenario{servers: []string{producer, goWorker}}, released, current, strings.Fields(replaced))
			check := func(command string, status int, want string) {
				got := s.run(command)
				assert.Equal(t, status, got.status, "%s: %s", command, got.stderr)
				assert.Regexp(t, "(?is)"+want, got.stdout+got.stderr, command)
			}
			check("wp submit --id a -d ann --wait", 0, `"done":1`)
			for _, language := range []string{"go", "python", "typescript"} {
				call := "scenario=" + language + "-client call "
				check(call+`submit '' '{"id":"a","text":"ann"}'`, 0, `"known": ?true`)
				check(call+`submit '' '{"id":"a","text":"bob"}'`, 1, `"status": ?409`)
				check(call+`submitMany '' '{"id":"a","text":"bob"},{"id":"`+language+`","text":"eve"}'`, 1, `"id": ?"`+language+`", ?"state": ?"waiting"`)
			}
			check("wp submit --id a -d bob", 1, "another body")
			check(`printf 'id,to\na,bob\nb,eve\n' | wp submit -f - --id id`, 1, `"refused":1`)
			check("plain result a --wait", 0, "ann")
		})
	}
}
