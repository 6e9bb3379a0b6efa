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
		_, err := archiveOf(t.Context(), entry, filepath.Join(folder, "saved.tar"))
		require.ErrorContains(t, err, want, entry)
	}
	archive := filepath.Join(folder, "mailer.tar")
	require.NoError(t, os.WriteFile(archive, nil, 0o600))
	got, err := archiveOf(t.Context(), archive, "")
	require.NoError(t, err)
	require.Equal(t, archive, got)
}
