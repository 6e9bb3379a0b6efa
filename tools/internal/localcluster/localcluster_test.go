package localcluster

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyLocalClustersHaveALoader(t *testing.T) {
	for _, c := range []struct{ context, node, want string }{
		{"kind-a-b", `{"spec":{"providerID":"kind://podman/a-b/a-b-worker"}}`, "env KIND_EXPERIMENTAL_PROVIDER=podman kind load image-archive --name a-b"},
		{"k3d-k3s-default", `{"spec":{"providerID":"k3s://k3d-k3s-default-server-0"}}`, "k3d image import --cluster k3s-default"},
		{"second", `{"metadata":{"labels":{"minikube.k8s.io/name":"second"}}}`, "minikube image load --profile second"},
		{"production", `{"spec":{"providerID":"aws:///eu-west-1a/i-0"}}`, ""},
		{"default", `{"spec":{"providerID":"k3s://server"}}`, ""},
	} {
		var n node
		require.NoError(t, json.Unmarshal([]byte(c.node), &n))
		require.Equal(t, c.want, strings.Join(loaderOf(c.context, n, "."), " "), c.context)
	}
}

func TestEntriesOfLoadThatCannotWorkAreRefused(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("PATH", folder)
	for entry, want := range map[string]string{
		"mailer":        "want an image with a tag other than latest",
		"mailer:latest": "want an image with a tag other than latest",
		"Mailer:1":      "want an image with a tag other than latest",
		"mailer.tar":    "want an absolute path",
		folder:          "which is not a file: correct the path",
		"mailer:1":      "neither docker nor podman is in PATH",
	} {
		_, err := archiveOf(t.Context(), entry, "amd64", filepath.Join(folder, "saved.tar"))
		require.ErrorContains(t, err, want, entry)
	}
	archive := filepath.Join(folder, "mailer.tar")
	require.NoError(t, os.WriteFile(archive, nil, 0o600))
	got, err := archiveOf(t.Context(), archive, "amd64", "")
	require.NoError(t, err)
	require.Equal(t, archive, got)
}

// onlyPrograms replaces PATH with a folder of shell scripts.
func onlyPrograms(t *testing.T, scripts map[string]string) {
	folder := t.TempDir()
	t.Setenv("PATH", folder)
	for name, script := range scripts {
		require.NoError(t, os.WriteFile(filepath.Join(folder, name), []byte("#!/bin/sh\n"+script), 0o700))
	}
}

func TestAnImageIsSavedForTheNodesPlatformIfTheEngineCan(t *testing.T) {
	const (
		saves   = `file=$3; shift 3; echo "${0##*/} $*" > "$file"`
		noFlag  = `case "$*" in *--platform*) echo unknown flag >&2; exit 125; esac; `
		noImage = `echo no such image >&2; exit 1`
	)
	file := filepath.Join(t.TempDir(), "saved.tar")
	for want, engines := range map[string]map[string]string{
		"docker --platform linux/arm64 redis:7\n": {"docker": saves, "podman": saves},
		"docker redis:7\n":                        {"docker": noFlag + saves, "podman": saves},
		"podman redis:7\n":                        {"docker": noImage, "podman": noFlag + saves},
	} {
		onlyPrograms(t, engines)
		archive, err := archiveOf(t.Context(), "redis:7", "arm64", file)
		require.NoError(t, err)
		got, err := os.ReadFile(archive)
		require.NoError(t, err)
		require.Equal(t, want, string(got))
	}
	onlyPrograms(t, map[string]string{"docker": noFlag + noImage})
	_, err := archiveOf(t.Context(), "redis:7", "arm64", file)
	require.ErrorContains(t, err, "no such image")
	require.NotContains(t, err.Error(), "unknown flag")
}

func TestTheRefusalOfADesktopClusterSaysHowToCreateAnother(t *testing.T) {
	onlyPrograms(t, map[string]string{"kubectl": `[ "$1" = config ] && echo docker-desktop || echo '{"items":[{}]}'`})
	_, err := findCluster(t.Context(), ".")
	require.ErrorContains(t, err, `"docker-desktop" is not one of`)
	require.ErrorContains(t, err, "kind create cluster")
}
