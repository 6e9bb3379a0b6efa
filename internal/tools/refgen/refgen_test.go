package main

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

var repo = os.DirFS("../../..")

// edited is the repository with one file changed.
type edited struct{ path, text string }

func (e edited) Open(path string) (fs.File, error) {
	if path == e.path {
		return fstest.MapFS{path: {Data: []byte(e.text)}}.Open(path)
	}
	return repo.Open(path)
}

func TestIncompleteSourceIsRefused(t *testing.T) {
	const (
		crd      = "config/crd/bases/workpull.dev_producers.yaml"
		settings = "runtime/worker/settings.go"
		podenv   = "internal/podenv/podenv.go"
		metrics  = "runtime/worker/metrics.go"
	)
	for name, tt := range map[string]struct{ path, pattern, replacement, want string }{
		"field without comment":     {crd, `description: Port of the Service\.`, `title: Port`, "spec.intake.service.port has no description"},
		"reason without comment":    {conditionsFile, `\z`, `const ReasonNew = "New"`, "ReasonNew: no description"},
		"reason without conditions": {conditionsFile, `\z`, "const (\n// ReasonNew: It is new.\nReasonNew = \"New\"\n)", "does not say where New appears"},
		"unknown condition":         {conditionsFile, `Degraded=False`, `Broken=False`, `got "Broken=False"`},
		"unknown kind":              {conditionsFile, `// WorkerPool: Warning`, `// Pool: Warning`, "want one of Producer, WorkerPool, WorkerBudget"},
		"new limit":                 {limitsFile, `\z`, `const New Limit = "New"`, "the limit New must be both in"},
		"removed limit":             {limitsFile, `Limit = "Busy"`, `Limit = ""`, "the limit Busy must be both in"},
		"metric without help":       {metrics, `\z`, `var _ = gauge(s, "workpull_new", 1, help)`, "workpull_new has no help text"},
		"metric of unknown type":    {metrics, `\z`, `var _ = prometheus.NewDesc("workpull_new", "New.", nil, nil)`, "cannot find the type of workpull_new"},
		"setting without usage":     {settings, `\z`, "type more struct { New int `env:\"WORKPULL_NEW\"` }", "WORKPULL_NEW has no description"},
		"variable without setting":  {podenv, `\z`, `const New = "WORKPULL_NEW"`, "WORKPULL_NEW has no description"},
		"setting of unknown field":  {settings, `from:"spec.weight"`, `from:"spec.mass"`, `WORKPULL_WEIGHT is "spec.mass"`},
	} {
		t.Run(name, func(t *testing.T) {
			text, err := fs.ReadFile(repo, tt.path)
			require.NoError(t, err)
			_, err = generate(edited{tt.path, regexp.MustCompile(tt.pattern).ReplaceAllLiteralString(string(text), tt.replacement)})
			require.ErrorContains(t, err, tt.want)
		})
	}
	_, err := generate(fstest.MapFS{})
	require.ErrorContains(t, err, "run this in the repository's root")
}

func TestFieldsShowTypeBoundsAndDefault(t *testing.T) {
	pages, err := generate(repo)
	require.NoError(t, err)
	for _, row := range []string{
		"| `spec.replicas`<br>integer: 1 to 10 | `1` |",
		"| `spec.drain.timeout`<br>duration: 0s to 24h | see description |",
		"| `spec.suspend`<br>boolean | `false` |",
		"| `spec.worker.membership`<br>string: `Attached`, `Member` | `Attached` |",
		"| `spec.producerRef.name`<br>string: 1 to 40 characters | required |",
		"| `spec.strategy.rollingUpdate.maxSurge`<br>integer or percentage: 0 to 1000, or 0% to 100% | `25%` |",
		"| `spec.eviction.safe`<br>string: `Always`, `OnUpgrade`, `Never` | see description |",
		"| `spec.autoscaling.behavior.scaleDown.policies[].value`<br>integer: at least 1 | required |",
		"| `status.pools[].share`<br>quantity |",
		"| `status.lastDecision.time`<br>timestamp |",
		"| `spec.delivery.groupConcurrency`<br>integer: 1 to 1000000 | no limit |",
		"| `spec.delivery.backoff.initial`<br>duration: 1ms to 24h | `1s` | Delay after the first failed attempt. ",
		"[`spec.queue`](#producer-specqueue)",
	} {
		require.True(t, strings.Contains(pages["api.md"], row), "api.md lacks %s", row)
	}
	require.NotRegexp(t, "\\| `(spec\\.template\\.|status\\.conditions\\[)", pages["api.md"], "Kubernetes' own types are not listed")
}

func TestPagesLeaveOutRepeatedTypesAndReservedReasons(t *testing.T) {
	pages, err := generate(repo)
	require.NoError(t, err)
	require.Contains(t, pages["api.md"], "It has the same fields as `spec.autoscaling.behavior.scaleDown`. |")
	require.Contains(t, pages["environment.md"], "| `WORKPULL_WEIGHT` | `spec.weight` |\n")
	require.Contains(t, pages["environment.md"], "| `WORKPULL_CONCURRENCY` | `spec.worker.concurrency` |\n")
	require.Equal(t, 1, strings.Count(pages["environment.md"], "| `WORKPULL_LOG_LEVEL`"))
	require.Contains(t, pages["environment.md"], "| `spec.replicas` | Name of the Lease")
	require.NotContains(t, pages["api.md"], "`spec.autoscaling.behavior.scaleUp.")
	require.Contains(t, pages["api.md"], "| `spec.intake.tls.secretName`<br>string | required |")
	require.NotContains(t, pages["conditions.md"], "CreateFailed")
}

// The table of ports is written by hand, because it also has ports that no constant names.
func TestTheTableOfPortsHasEveryDefaultPort(t *testing.T) {
	page, err := fs.ReadFile(repo, "docs/reference/pods.md")
	require.NoError(t, err)
	all, err := constants(repo, "internal/podenv/podenv.go")
	require.NoError(t, err)
	var ports []string
	for _, c := range all {
		if strings.HasPrefix(c.name, "Default") && strings.HasSuffix(c.name, "Port") {
			ports = append(ports, c.value)
		}
	}
	var rows []string
	for _, row := range regexp.MustCompile(`(?m)^\| (\d{4})\b`).FindAllStringSubmatch(string(page), -1) {
		rows = append(rows, row[1])
	}
	require.NotEmpty(t, ports)
	require.ElementsMatch(t, ports, rows)
}

func TestPagesAreMarkedAndTheirHeadingsDiffer(t *testing.T) {
	pages, err := generate(repo)
	require.NoError(t, err)
	targets := map[string]bool{}
	for name, text := range pages {
		require.True(t, strings.HasPrefix(text, "<!-- Generated by"), name)
		for _, heading := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(text, -1) {
			target := name + "#" + anchor(strings.ReplaceAll(heading[1], "`", ""))
			require.False(t, targets[target], "two headings are %s", target)
			targets[target] = true
		}
	}
}

func TestProse(t *testing.T) {
	for comment, want := range map[string]string{
		"Set spec.drain.timeout\nor maxSurge.":    "Set `spec.drain.timeout` or `maxSurge`.",
		`Use "0 8 * * 1", not * or a | b.`:        "Use `0 8 * * 1`, not \\* or a \\| b.",
		"See `kubectl get x.y` over gRPC.":        "See `kubectl get x.y` over gRPC.",
		"It is workpull-<name> if a < b.":         "It is `workpull-<name>` if a &lt; b.",
		"WORKPULL_URL is postgres://host/db.":     "`WORKPULL_URL` is `postgres://host/db`.",
		"The label workpull.dev/revision has it.": "The label `workpull.dev/revision` has it.",
	} {
		require.Equal(t, want, prose(comment))
	}
}
