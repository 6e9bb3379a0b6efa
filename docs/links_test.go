// Package docs_test checks the manual against the repository.
package docs_test

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
)

var (
	fenced     = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")
	inlineCode = regexp.MustCompile("`[^`\n]+`")
	link       = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading    = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInSlug  = regexp.MustCompile(`[^\pL\pN _-]`)
)

// files returns the repository's files that match the patterns, relative to its root.
func files(t *testing.T, patterns ...string) []string {
	t.Helper()
	list := exec.CommandContext(t.Context(), programs.Path(t, programs.Git), append([]string{"ls-files", "-z", "--cached", "--others", "--exclude-standard", "--"}, patterns...)...)
	list.Dir = ".."
	out, err := list.Output()
	require.NoError(t, err)
	require.NotEmpty(t, out)
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(path.Join("..", file))
	require.NoError(t, err)
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// targets returns the page's links into the repository, as paths from its root with an anchor or "".
func targets(t *testing.T, page string) [][2]string {
	t.Helper()
	var all [][2]string
	prose := inlineCode.ReplaceAllString(fenced.ReplaceAllString(read(t, page), ""), "")
	for _, match := range link.FindAllStringSubmatch(prose, -1) {
		switch file, anchor, _ := strings.Cut(match[1], "#"); {
		case strings.Contains(file, "://"):
		case file == "":
			all = append(all, [2]string{page, anchor})
		default:
			all = append(all, [2]string{path.Join(path.Dir(page), file), anchor})
		}
	}
	return all
}

// anchors returns the anchors that GitHub gives the page's headings.
func anchors(t *testing.T, page string) []string {
	t.Helper()
	var all []string
	seen := map[string]int{}
	for _, match := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(read(t, page), ""), -1) {
		slug := strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")
		if seen[slug]++; seen[slug] > 1 {
			slug = fmt.Sprintf("%s-%d", slug, seen[slug]-1)
		}
		all = append(all, slug)
	}
	return all
}

func TestLinksLeadToFilesAndHeadings(t *testing.T) {
	for _, page := range files(t, "*.md") {
		for _, target := range targets(t, page) {
			file, anchor := target[0], target[1]
			if _, err := os.Stat(path.Join("..", file)); err != nil {
				t.Errorf("%s links to %s, which does not exist", page, file)
			} else if anchor != "" && !slices.Contains(anchors(t, file), anchor) {
				t.Errorf("%s links to %s#%s, which has no such heading", page, file, anchor)
			}
		}
	}
}

func TestPagesThatCodeNamesExist(t *testing.T) {
	named := regexp.MustCompile(`\b(docs|evidence)/[\w/-]+\.md`)
	for _, file := range files(t, "*.go", "*.proto", "*.yaml", "*.json", "*.txt", "*.md", "Makefile", "*.mk") {
		for _, page := range named.FindAllString(read(t, file), -1) {
			assert.FileExists(t, path.Join("..", page), "%s names it", file)
		}
	}
}

func TestTheContentsLinkToEveryPage(t *testing.T) {
	linked := slices.Concat(targets(t, "README.md"), targets(t, "docs/README.md"), targets(t, "docs/library/README.md"))
	for _, page := range files(t, "docs/*.md", ":!docs/decisions") {
		assert.True(t, slices.ContainsFunc(linked, func(target [2]string) bool { return target[0] == page }), "no link to %s", page)
	}
}
