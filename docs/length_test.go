package docs_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Words are counted as `wc -w` counts them.
func TestTheManualAndTheChangelogHaveFewWords(t *testing.T) {
	for _, text := range []struct {
		name     string
		patterns []string
		limit    int
	}{
		{"the manual", []string{"README.md", "docs/*.md", ":!docs/reference", ":!docs/decisions"}, 22_000},
		{"the changelog", []string{"CHANGELOG.md"}, 600},
	} {
		words := 0
		for _, page := range files(t, text.patterns...) {
			words += len(strings.Fields(read(t, page)))
		}
		assert.LessOrEqual(t, words, text.limit, "%s has too many words: remove repetition and history", text.name)
	}
}
