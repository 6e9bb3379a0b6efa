package model

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestCases plays the histories in testdata. Each has a line with its title, and ends with an empty line.
func TestCases(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	onEachQueue(t, func(t *testing.T, q newQueue) {
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			for history := range strings.SplitSeq(strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n")), "\n\n") {
				lines := strings.Split(history, "\n")
				if hurried(t) && !slices.Contains(lines, "restart") {
					continue
				}
				t.Run(strings.TrimPrefix(lines[0], "# "), func(t *testing.T) {
					var last string
					found := withRig(t, q, func(r *rig) {
						p := newPlayer(r)
						do := func(line string) {
							if last = line; !p.play(line) && line != "restart" && line != "crash" { // these need a queue
								violated("the step is impossible")
							}
						}
						for _, line := range lines[1:] {
							do(line)
						}
						p.finish(do)
					})
					if found != "" {
						t.Errorf("at %q: %s", last, found)
					}
				})
			}
		}
	})
}
