// Package scrape reads Prometheus metrics in tests.
package scrape

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/stretchr/testify/require"
)

// Samples are values by series, written as in the text format: name{label="value"}, with sorted labels.
type Samples map[string]float64

// Sum adds up the series that match a regular expression.
func (s Samples) Sum(pattern string) float64 {
	wanted, sum := regexp.MustCompile(pattern), 0.0
	for series, value := range s {
		if wanted.MatchString(series) {
			sum += value
		}
	}
	return sum
}

// Registry returns the samples of a registry.
func Registry(t testing.TB, registry prometheus.Gatherer) Samples {
	t.Helper()
	answer := httptest.NewRecorder()
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil))
	require.Equal(t, http.StatusOK, answer.Code, answer.Body)
	return parse(t, answer.Body)
}

// URL returns the samples that a process serves.
func URL(t testing.TB, url string) Samples {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	require.NoError(t, err)
	answer, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer answer.Body.Close()
	require.Equal(t, http.StatusOK, answer.StatusCode)
	return parse(t, answer.Body)
}

func parse(t testing.TB, from io.Reader) Samples {
	t.Helper()
	text, err := io.ReadAll(from)
	require.NoError(t, err)
	samples := Samples{}
	for line := range strings.Lines(string(text)) {
		if at := strings.LastIndexByte(line, ' '); at > 0 && line[0] != '#' {
			samples[line[:at]], err = strconv.ParseFloat(strings.TrimSpace(line[at:]), 64)
			require.NoError(t, err)
		}
	}
	return samples
}
