//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// kindVersion is the kind that loads the images in TestLocalInstallWithKind.
const kindVersion = "v0.33.0"

// terminal is a user's shell in an empty folder, with kubectl in PATH. make and go run in the checkout.
type terminal struct {
	*testing.T
	folder string
	env    []string
}

func newTerminal(t *testing.T) *terminal {
	t.Helper()
	folder := t.TempDir()
	assets := strings.TrimSpace(succeed(t.Context(), t, env.cluster, "assets"))
	path := strings.Join([]string{folder, assets, os.Getenv("PATH")}, string(os.PathListSeparator))
	return &terminal{t, folder, []string{"PATH=" + path, "GOBIN=" + folder, "CHECKOUT=" + env.root}}
}

// try has no time limit of its own, because a script may compile the product.
func (s *terminal) try(script string) (string, error) {
	const inCheckout = `make() { command make -C "$CHECKOUT" "$@"; }; go() { command go -C "$CHECKOUT" "$@"; }; `
	shell := exec.CommandContext(context.WithoutCancel(s.Context()), "bash", "-eo", "pipefail", "-c", inCheckout+script)
	shell.Dir, shell.Env = s.folder, append(os.Environ(), s.env...)
	out, err := shell.CombinedOutput()
	return string(out), err
}

func (s *terminal) run(script string) string {
	s.Helper()
	out, err := s.try(script)
	require.NoError(s, err, "%s\n%s", script, out)
	return out
}

func (s *terminal) refuses(script, cause string) {
	s.Helper()
	out, err := s.try(script)
	require.Error(s, err, out)
	require.Contains(s, out, cause)
}

// useContext gives the test cluster's context another name, in a copy of the kubeconfig.
func (s *terminal) useContext(name string) {
	s.Helper()
	s.run(`cp "$KUBECONFIG" kubeconfig; kubectl --kubeconfig kubeconfig config rename-context "$(kubectl config current-context)" ` + name)
	s.env = append(s.env, "KUBECONFIG="+filepath.Join(s.folder, "kubeconfig"))
}

// startEmpty removes any installation now and after the test.
func (s *terminal) startEmpty() {
	s.Helper()
	release{folder: os.Getenv("E2E_RELEASE")}.startEmpty(s.T)
}

// imageOf writes an archive of an image that has sh, cat and curl, and returns its path.
func (s *terminal) imageOf(ref string) string {
	s.Helper()
	archive := filepath.Join(s.folder, "curl.tar")
	s.run(fmt.Sprintf(`"$CHECKOUT/test/e2e/shell-tree.sh" tree cat curl
		command go -C "$CHECKOUT/tools" run ./mkimage --ref %q --tree "$PWD/tree" --entrypoint /bin/sh --out %q`, ref, archive))
	return archive
}

// TestFirstCluster installs as docs/first-cluster.md does, and runs the printed manifest with the example's image.
// TestGuidesRunAsPrinted runs that page's other steps.
func TestFirstCluster(t *testing.T) {
	s := newTerminal(t)
	s.startEmpty()
	tutorial(t)
	s.env = append(s.env, "WORKPULL="+env.root)
	blocks := firstCluster(t)
	s.run(strings.Replace(blocks[0].Code, "localhost/mailer:1", s.imageOf("localhost/mailer:1"), 1))
	s.run(`go install ./cmd/kubectl-workpull
		kubectl workpull dev --print-manifest --name mails --handler go --image localhost/workpull/example-hello:dev > workpull.yaml`)
	t.Cleanup(func() { _, _ = s.try("kubectl delete namespace tutorial") })
	s.run(blocks[1].Code)
	require.Contains(t, s.run("kubectl workpull submit mails -n tutorial -d Ann --wait"), "Result: Hello, Ann!\n")
	s.run("kubectl -n tutorial wait --for=condition=Secured producer/mails")

	s.run(fmt.Sprintf(`kubectl -n tutorial run neighbor --image %s --command -- python3 -c 'import signal; signal.pause()'`, env.image("e2e-python")))
	t.Cleanup(func() { _, _ = s.try("kubectl -n tutorial delete pod neighbor --now") })
	address := s.run(`kubectl -n tutorial get pods -l workpull.dev/producer=mails,'!workpull.dev/pool' -o jsonpath='{.items[0].status.podIP}'`)
	eventually(t, "a pod of the namespace gets no admin route", func() error {
		out, err := env.kubectl(t.Context(), "-n", "tutorial", "exec", "neighbor", "--", "python3", "-c", askBothPorts, address)
		if err == nil && strings.TrimSpace(out) != "8080 403\n8082 refused" {
			err = fmt.Errorf("got %q", out)
		}
		return err
	})

	const operatorPod = "kubectl -n workpull-system get pods -o name"
	before := s.run(operatorPod)
	s.run("make local-install")
	require.Equal(t, before, s.run(operatorPod), "an unchanged operator was restarted")
}

func TestLocalInstallRefusesAnOperatorOfHelm(t *testing.T) {
	needOperator(t)
	newTerminal(t).refuses("make local-install", "was installed in another way")
}

// dockerOfNodes answers the calls of kind and of make local-install as if the test cluster's nodes were Docker's containers.
const dockerOfNodes = `#!/bin/sh
case $1 in
-v) echo 'Docker version 28' ;;
ps) kubectl get nodes -o name | cut -d/ -f2 ;;
inspect) echo worker ;;
save) cp "$(dirname "$0")/curl.tar" "$3" ;;
exec) shift; while [ "${1#-}" != "$1" ]; do shift; done; exec "$E2E_CLUSTER" node exec "$@" ;;
*) echo "unknown call: docker $*" >&2; exit 1 ;;
esac
`

// TestLocalInstallWithKind lets the real kind load the images, through a stand-in for Docker.
func TestLocalInstallWithKind(t *testing.T) {
	const own = "localhost/loaded-by-kind:1"
	s := newTerminal(t)
	s.startEmpty()
	s.useContext("kind-first")
	s.imageOf(own)
	require.NoError(t, os.WriteFile(filepath.Join(s.folder, "docker"), []byte(dockerOfNodes), 0o700))
	s.run("go install sigs.k8s.io/kind@" + kindVersion)
	nodes := strings.Fields(s.run("docker ps"))
	for _, node := range nodes {
		_, _ = env.onNode(t.Context(), node, "ctr", "-n", "k8s.io", "images", "remove", own) // from an earlier run, if any
	}

	s.run("make local-install LOAD=" + own)
	awaitOperator(t)
	for _, node := range nodes {
		images, err := env.onNode(t.Context(), node, "ctr", "-n", "k8s.io", "images", "list", "--quiet")
		require.NoError(t, err)
		require.Contains(t, images, own)
	}
}
