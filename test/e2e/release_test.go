//go:build e2e

package e2e

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// releasePrefix is the IMAGE_PREFIX of the release that `make e2e-up` builds. No other test uses it, so a pod can get
// such an image only from the release's archives.
const releasePrefix = "localhost/release"

// release is a copy of the folder of `make release`, outside the checkout.
type release struct{ folder, version string }

// TestRelease uses the files of a release as a user does: without the checkout, and without setting any value.
func TestRelease(t *testing.T) {
	r := copyRelease(t)
	r.load(t, "operator", "workpull", "example-hello")

	t.Run("plug-in", func(t *testing.T) {
		bin := t.TempDir()
		succeed(t.Context(), t, "tar", "-xzf", r.path("kubectl-workpull-"+r.version+"-linux-"+runtime.GOARCH+".tar.gz"), "-C", bin)
		t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
		r.wantVersion(t, succeed(t.Context(), t, env.cluster, "kubectl", "workpull", "version"))
	})
	r.inEachInstallation(t, r.runJob)
}

func TestReleaseRunsItsRelay(t *testing.T) {
	r := copyRelease(t)
	r.load(t, "operator", "workpull", "relay")
	r.inEachInstallation(t, func(t *testing.T) {
		w := newWorld(t, "release-relay")
		w.outbox()
		w.insert("row")
		in := w.start(w.producer("jobs", onVolume(w.volume()), withSource("orders", "")))
		in.awaitWaiting(1)
		relay := w.relayPod("orders")
		require.Equal(t, r.image("relay"), relay.Spec.Containers[0].Image)
		r.wantVersion(t, w.kubectl("exec", relay.Name, "--", "/relay", "version"))
	})
}

// load puts images of the release on the nodes.
func (r release) load(t *testing.T, names ...string) {
	t.Helper()
	load := []string{"load-image"}
	for _, name := range names {
		load = append(load, r.path("image-"+name+"-"+r.version+"-linux-"+runtime.GOARCH+".tar"))
	}
	succeed(t.Context(), t, env.cluster, load...)
}

// inEachInstallation runs a test with the release's charts, and then with its manifest.
func (r release) inEachInstallation(t *testing.T, test func(*testing.T)) {
	t.Run("helm install", func(t *testing.T) {
		r.startEmpty(t)
		for _, chart := range []string{"workpull-crds", "workpull"} {
			file := r.path(chart + "-" + strings.TrimPrefix(r.version, "v") + ".tgz")
			succeed(t.Context(), t, env.helm, "install", chart, file, "-n", operatorNamespace, "--create-namespace")
		}
		awaitOperator(t)
		test(t)
	})
	t.Run("kubectl apply", func(t *testing.T) {
		r.startEmpty(t)
		succeed(t.Context(), t, env.cluster, "kubectl", "apply", "-f", r.path("install.yaml"))
		awaitOperator(t)
		test(t)
	})
}

func copyRelease(t *testing.T) release {
	t.Helper()
	built := os.Getenv("E2E_RELEASE")
	if built == "" {
		t.Fatal("E2E_RELEASE is not set: run the tests with `make e2e`")
	}
	r := release{folder: t.TempDir(), version: filepath.Base(built)}
	if err := os.CopyFS(r.folder, os.DirFS(built)); err != nil {
		t.Fatalf("copy the release that `make e2e-up` builds: %v", err)
	}
	t.Chdir(r.folder)
	succeed(t.Context(), t, "sha256sum", "--check", "--strict", "checksums.txt")
	return r
}

func (r release) path(file string) string { return filepath.Join(r.folder, file) }

func (r release) image(name string) string { return releasePrefix + "/" + name + ":" + r.version }

// startEmpty removes any installation now and after the test, so that the next test does not use this operator.
func (r release) startEmpty(t *testing.T) {
	t.Helper()
	remove := func() {
		ctx := context.WithoutCancel(t.Context())
		removeChart(ctx, t)
		succeed(ctx, t, env.cluster, "kubectl", "delete", "--ignore-not-found", patience, "-f", r.path("install.yaml"))
	}
	remove()
	t.Cleanup(remove)
}

// runJob runs a job with the release's operator, producer and example worker.
func (r release) runJob(t *testing.T) {
	t.Helper()
	w := newWorld(t, "release")
	in := w.start(w.producer("jobs"), w.pool("greeters", "jobs", 1, func(p *v1alpha1.WorkerPool) {
		p.Spec.Template.Spec.Containers[0].Image = r.image("example-hello")
	}))
	in.submit("greeting", work{})
	in.awaitDone("greeting")

	operators, err := operatorPods(w.ctx)
	w.must(err, "list the operator's pods")
	producer := w.producerPod("jobs")
	for name, pod := range map[string]*corev1.Pod{"operator": &operators[0], "workpull": producer} {
		if got := pod.Spec.Containers[0].Image; got != r.image(name) {
			t.Errorf("pod %s runs %s, want %s", pod.Name, got, r.image(name))
		}
	}
	r.wantVersion(t, w.kubectl("exec", producer.Name, "--", "/workpull", "version"))
}

func (r release) wantVersion(t *testing.T, printed string) {
	t.Helper()
	if !strings.HasPrefix(printed, r.version+" ") {
		t.Errorf("the program prints %q, want the version %s", printed, r.version)
	}
}

// TestImageWithoutRegistryIsFound loads an image that is named like those of a release without IMAGE_PREFIX.
func TestImageWithoutRegistryIsFound(t *testing.T) {
	t.Parallel()
	succeed(t.Context(), t, env.cluster, "load-image", filepath.Join(env.root, "build", "images", "e2e-no-registry.tar"))
	w := newWorld(t, "no-registry")
	w.eventually("the namespace has its ServiceAccount", func() error { return w.get("default", &corev1.ServiceAccount{}) })
	w.kubectl("run", "version", "--image=workpull/e2e-no-registry:"+env.tag, "--image-pull-policy=Never", "--restart=Never", "--", "version")
	w.kubectl("wait", "pod/version", "--for=jsonpath={.status.phase}=Succeeded", patience)
	w.kubectl("delete", "pod/version", patience) // the cleanup deletes no pod without an owner
}

// succeed is run for a command that must not fail.
func succeed(ctx context.Context, t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := run(ctx, name, args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
