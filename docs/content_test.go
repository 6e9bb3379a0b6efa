package docs_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev/manifest"
)

// eachExample runs check on the manual's code blocks of a language that start with prefix.
func eachExample(t *testing.T, language, prefix string, check func(t *testing.T, code string)) {
	t.Helper()
	found := false
	for _, page := range files(t, "README.md", "docs/*.md") {
		for _, block := range fenced.FindAllStringSubmatch(read(t, page), -1) {
			if block[1] == language && strings.HasPrefix(block[2], prefix) {
				found = true
				t.Run(page, func(t *testing.T) { check(t, block[2]) })
			}
		}
	}
	require.True(t, found, "no example starts with %q", prefix)
}

func TestManifestsAreValid(t *testing.T) {
	const producer = "---\n{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {name: %s}, spec: {queue: {memory: {}}}}\n"
	reference := regexp.MustCompile(`producerRef:\s+\{?name: ([\w-]+)`)
	eachExample(t, "yaml", "apiVersion: workpull.dev/", func(t *testing.T, code string) {
		if name := reference.FindStringSubmatch(code); name != nil && !strings.Contains(code, "kind: Producer") {
			code += fmt.Sprintf(producer, name[1])
		} else if !strings.Contains(code, "kind: Producer") { // a budget
			code += fmt.Sprintf(producer, "jobs")
		}
		_, err := manifest.Read([]string{"-"}, strings.NewReader(code))
		require.NoError(t, err)
	})
}

func TestExampleProducersAreClosed(t *testing.T) {
	check := func(t *testing.T, code string) {
		if !strings.Contains(code, "kind: Producer") {
			return
		}
		set, err := manifest.Read([]string{"-"}, strings.NewReader(code))
		require.NoError(t, err)
		for _, p := range set.Producers {
			require.NotEqualValues(t, "Plain", p.Spec.Security.Transport)
			if auth := p.Spec.Intake.Auth; auth != nil {
				for _, caller := range auth.Callers {
					require.False(t, caller.Anyone)
				}
			}
		}
	}
	eachExample(t, "yaml", "apiVersion: workpull.dev/", check)
	for _, file := range files(t, "examples/*.yaml", "config/samples/*.yaml") {
		t.Run(file, func(t *testing.T) { check(t, read(t, file)) })
	}
}

// The chaos test applies the file, so the page must not differ from it.
func TestProductionPagePrintsTheExample(t *testing.T) {
	require.Contains(t, read(t, "docs/operate/production.md"), "```yaml\n"+read(t, "examples/production/workpull.yaml")+"```\n")
}

// Each guide prints the sources of its examples, of which an end-to-end test applies the outbox's.
func TestSourcesOfTheManualAreValid(t *testing.T) {
	const producer = "apiVersion: workpull.dev/v1alpha1\nkind: Producer\nmetadata: {name: jobs}\n%s  queue: {postgres: {urlSecretKeyRef: {name: queue, key: url}}}\n"
	var specs []string
	eachExample(t, "yaml", "spec:\n  sources:", func(t *testing.T, code string) {
		specs = append(specs, code)
		_, err := manifest.Read([]string{"-"}, strings.NewReader(fmt.Sprintf(producer, code)))
		require.NoError(t, err)
	})
	for _, file := range files(t, "examples/outbox/*.yaml", "examples/brokers/*.yaml") {
		example := read(t, file)
		assert.True(t, slices.ContainsFunc(specs, func(spec string) bool { return strings.Contains(example, spec) }), "no page has the source of %s", file)
	}
}

// The programs are not linked, which would take seconds for each. Only a missing main function would fail there.
func TestProgramsCompile(t *testing.T) {
	eachExample(t, "go", "package main", func(t *testing.T, code string) {
		file := filepath.Join(t.TempDir(), "main.go")
		require.NoError(t, os.WriteFile(file, []byte(code), 0o600))
		require.Contains(t, code, "\nfunc main() {")
		build := exec.CommandContext(t.Context(), "go", "list", "-export", file)
		build.Env = append(os.Environ(), "CGO_ENABLED=0")
		out, err := build.CombinedOutput()
		require.NoError(t, err, "%s", out)
	})
}

func TestTroubleshootingHasEveryReasonThatMayNeedAFix(t *testing.T) {
	healthy := []string{"Ready", "ScaledToZero", "Stable", "Deploying", "Scaling", "RollingOut", "AsExpected", "NoFailure", "Verified"}
	healthy = append(healthy, "CreateFailed") // never reported
	var want []string
	for _, match := range regexp.MustCompile(`\bReason\w+ += "(\w+)"`).FindAllStringSubmatch(read(t, "api/v1alpha1/conditions.go"), -1) {
		if !slices.Contains(healthy, match[1]) {
			want = append(want, match[1])
		}
	}
	_, section, _ := strings.Cut(read(t, "docs/operate/troubleshooting.md"), "\n## By reason\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var got []string
	for _, row := range regexp.MustCompile("(?m)^\\| `(.+?)` \\| (.+)$").FindAllStringSubmatch(section, -1) {
		got = append(got, strings.Split(row[1], "`, `")...)
		assert.Contains(t, row[2], "`kubectl ", "%s has no command", row[1])
	}
	require.NotEmpty(t, want)
	assert.ElementsMatch(t, want, got)
}
