// Package dashboard reads the chart's Grafana dashboard in tests.
package dashboard

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Queries returns the PromQL of the variables and panels, as Grafana sends it for all pools of a Producer.
func Queries(t testing.TB, content []byte, namespace, producer string) []string {
	t.Helper()
	var board struct {
		Templating struct{ List []struct{ Query string } }
		Panels     []struct{ Targets []struct{ Expr string } }
	}
	require.NoError(t, json.Unmarshal(content, &board))
	fill := strings.NewReplacer("$namespace", namespace, "$producer", producer, "$pool", ".+", "$__rate_interval", "5m")
	labelValues := regexp.MustCompile(`^label_values\((.+), \w+\)$`)
	var queries []string
	for _, variable := range board.Templating.List {
		if match := labelValues.FindStringSubmatch(variable.Query); match != nil {
			queries = append(queries, fill.Replace(match[1]))
		}
	}
	for _, panel := range board.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, fill.Replace(target.Expr))
		}
	}
	require.NotEmpty(t, queries)
	return queries
}
