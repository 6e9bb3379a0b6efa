package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
)

// terminal runs helm, kustomize and kubectl against an API server of its own, in a folder with the files of a release.
type terminal struct {
	*testing.T
	folder string
}

func newTerminal(t *testing.T) terminal {
	t.Helper()
	programs.Need(t, programs.APIServer, programs.Etcd, programs.Kubectl, programs.Helm, programs.Kustomize)
	term := terminal{t, t.TempDir()}
	environment := &envtest.Environment{}
	stop, err := apitest.Launch(environment)
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := stop(); err != nil {
			t.Log(err)
		}
	})
	term.write("kubeconfig", string(environment.KubeConfig))
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(root, filepath.Join(term.folder, "clone")))
	term.run("helm package --version 0.7.0-dev clone/charts/workpull clone/charts/workpull-crds")
	return term
}

func (t terminal) write(name, content string) {
	require.NoError(t, os.WriteFile(filepath.Join(t.folder, name), []byte(content), 0o600))
}

func (t terminal) try(line string) (string, error) {
	words := strings.Fields(line)
	command := exec.CommandContext(await.Context(t), programs.Path(t, programs.Program(words[0])), words[1:]...)
	testchild.EndWithParent(command)
	command.Dir, command.Env = t.folder, []string{"HOME=" + t.folder, "KUBECONFIG=" + filepath.Join(t.folder, "kubeconfig")}
	command.Env = append(command.Env, "GOGC="+os.Getenv("GOGC")) // the Makefile sets it to save time
	out, err := command.CombinedOutput()
	return string(out), err
}

func (t terminal) run(lines ...string) (out string) {
	t.Helper()
	for _, line := range lines {
		var err error
		out, err = t.try(line)
		require.NoError(t, err, "%s\n%s", line, out)
	}
	return out
}

// manual returns the first block of commands after a text of docs/operate/install.md.
func (t terminal) manual(after string) []string {
	page, err := os.ReadFile("../../docs/operate/install.md")
	require.NoError(t, err)
	block := regexp.MustCompile(`(?s)` + regexp.QuoteMeta(after) + ".*?```sh\n(.*?)\n```").FindSubmatch(page)
	require.NotNil(t, block, after)
	return strings.Split(string(block[1]), "\n")
}

func TestChangingTheWayOfInstallingKeepsProducers(t *testing.T) {
	if testing.Short() {
		t.Skip("it installs the CRDs six times: make test-long runs it")
	}
	term := newTerminal(t)
	current := term.run("kustomize build clone/config/default")
	// An older release has another schema, which conflicts.
	term.write("install.yaml", strings.Replace(current, "Number of worker pods.", "Workers.", 1))
	term.run("kubectl apply -f install.yaml")
	await.Until(t, "the API server serves Producers", func() error {
		if out, err := term.try("kubectl apply -f clone/config/samples/producer.yaml"); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
	const identity = "kubectl get producer thumbnails -o jsonpath={.metadata.uid}"
	before := term.run(identity)

	toHelm := term.manual("or kustomize to Helm")
	out, err := term.try(strings.TrimSuffix(toHelm[0], " --take-ownership --force-conflicts"))
	require.Error(t, err)
	require.Contains(t, out, "cannot be imported into the current release")
	term.run(toHelm...)
	require.Contains(t, term.run("kubectl get crd workerpools.workpull.dev -o jsonpath={.spec}"), "Number of worker pods.")

	// This fails if kubectl still owns the Service's port.
	term.run("helm upgrade workpull workpull-0.7.0-dev.tgz -n workpull-system --set metrics.port=9090")
	// This fails if Helm does not own the settings of the rolling update.
	term.run("helm upgrade workpull workpull-0.7.0-dev.tgz -n workpull-system --set leaderElection=false")

	term.write("install.yaml", current)
	term.run(term.manual("From Helm to")...)
	term.run(strings.Replace(toHelm[0], "install workpull-crds", "install other", 1))
	require.Equal(t, before, term.run(identity))
}
