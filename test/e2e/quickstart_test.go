//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestQuickstartRunsAndKeepsStrangersOut(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "quickstart")
	read := func(file string) string {
		text, err := os.ReadFile(filepath.Join(env.root, file))
		require.NoError(t, err)
		return string(text)
	}
	r := release{os.Getenv("E2E_RELEASE"), filepath.Base(os.Getenv("E2E_RELEASE"))}
	succeed(w.ctx, t, env.cluster, "load-image", r.path("image-example-hello-"+r.version+"-linux-"+runtime.GOARCH+".tar"))
	cli := w.plugin()
	folder := filepath.Dir(cli.program)
	manifest := strings.Replace(read("examples/hello/workpull.yaml"), "example.com/hello:1", r.image("example-hello"), 1)
	require.NoError(t, os.WriteFile(filepath.Join(folder, "workpull.yaml"), []byte(manifest), 0o600))

	steps := regexp.MustCompile("(?s)## 3.*?```sh\n(.*?)kubectl workpull ui\n```").FindStringSubmatch(read("docs/quickstart.md"))
	require.NotNil(t, steps)
	shell := fmt.Sprintf(`cd %q; export PATH="$PWD:$PATH" XDG_CACHE_HOME="$PWD"; kubectl() { %q kubectl "$@" -n %s; }; `, folder, env.cluster, w.ns)
	succeed(w.ctx, t, "bash", "-ec", shell+steps[1])
	w.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "")
	w.eventually("a worker greets", func() error {
		out, err := env.kubectl(w.ctx, "-n", w.ns, "logs", "-l", "workpull.dev/pool=greeters")
		if err == nil && !strings.Contains(out, "Hello, ") {
			err = fmt.Errorf("the workers say %q", out)
		}
		return err
	})

	w.kubectl("run", "stranger", "--image", env.image("e2e-python"), "--command", "--", "python3", "-c", "import signal; signal.pause()")
	defer w.kubectl("delete", "pod", "stranger", "--now")
	address := w.producerPod("jobs").Status.PodIP
	w.eventually("a pod of the same namespace gets 401", func() error {
		out, err := env.kubectl(w.ctx, "-n", w.ns, "exec", "stranger", "--", "python3", "-c", askBothPorts, address)
		if err == nil && strings.TrimSpace(out) != "8080 401\n8082 refused" {
			err = fmt.Errorf("got %q", out)
		}
		return err
	})
}
