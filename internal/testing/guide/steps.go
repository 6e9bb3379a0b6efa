package guide

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
)

// Step is a command of a page, and a pattern for the output that the page shows.
type Step struct {
	Heading string
	Command string
	Output  *regexp.Regexp
}

// Steps returns the commands in the sh and console blocks of some sections. In an output, "..." stands for any text.
func Steps(t testing.TB, page string, headings ...string) (steps []Step) {
	t.Helper()
	for _, block := range Read(t, page) {
		prompt, ok := map[string]string{"sh": "\n", "console": "\n$ "}[block.Language]
		if !ok || !slices.Contains(headings, block.Heading) {
			continue
		}
		for _, text := range strings.Split("\n"+strings.TrimSuffix(block.Code, "\n"), prompt)[1:] {
			command, output, _ := strings.Cut(text, "\n")
			pattern := ""
			if output != "" {
				pattern = `(?s)^` + strings.ReplaceAll(regexp.QuoteMeta(output), `\.\.\.`, ".*") + `\n?$`
			}
			steps = append(steps, Step{block.Heading, command, regexp.MustCompile(pattern)})
		}
	}
	require.NotEmpty(t, steps, "the page has changed")
	return steps
}

// Check runs the step, and compares its output. It asks again while the answer is the state of an unfinished job.
func (s Step) Check(t testing.TB, run func() string) {
	t.Helper()
	var out string
	await.Until(t, s.Command, func() error {
		if out = run(); strings.Contains(out, `"state":`) && !s.Output.MatchString(out) {
			return fmt.Errorf("the answer is %s", out)
		}
		return nil
	})
	require.Regexp(t, s.Output, out, s.Command)
}
