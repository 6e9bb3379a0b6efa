package main

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRelayImageFollowsTheStockImage(t *testing.T) {
	digest := "@sha256:" + strings.Repeat("ab", 32)
	for stock, want := range map[string]string{
		"workpull/workpull:v1.2.3":                "workpull/relay:v1.2.3",
		"localhost/workpull/workpull:dev":         "localhost/workpull/relay:dev",
		"registry.example:5000/workpull:v1-rc.1":  "registry.example:5000/relay:v1-rc.1",
		"registry.example:5000/team/workpull":     "registry.example:5000/team/relay",
		"registry.example/workpull-workpull:v1":   "registry.example/workpull-relay:v1",
		"registry.example/a/workpull:v1" + digest: "registry.example/a/relay:v1",
		"registry.example/a/workpull" + digest:    "",
		"registry.example/workpull/producer:v1":   "",
		"registry.workpull:5000/producer":         "",
		"registry.example/producer:1-workpull":    "",
		"workpull:v1":                             "",
	} {
		s, err := parseSettings([]string{"--producer-image=" + stock}, io.Discard)
		require.NoError(t, err)
		require.Equal(t, want, s.relayImage.Name, stock)

		s, err = parseSettings([]string{"--producer-image=" + stock, "--relay-image=mine:1"}, io.Discard)
		require.NoError(t, err)
		require.Equal(t, "mine:1", s.relayImage.Name, stock)
	}
}
