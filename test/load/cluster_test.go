//go:build e2e

package load

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/scrape"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/control/controltest"
)

// namespace has all objects, which is the worst case for lists.
const namespace = metav1.NamespaceDefault

// logs is the folder for the output of the programs.
const logs = "../../build/load"

// cluster is an API server with kwok and the operator. Unless a test adds a scheduler, each pool names its node.
type cluster struct {
	testing.TB
	config     *rest.Config
	kubeconfig string // the path
	api        client.Client
	metricsURL string // of the operator
	pid        int    // of the operator
}

// startCluster installs the operator's CRDs, and those in further folders.
func startCluster(t testing.TB, crds ...string) *cluster {
	t.Helper()
	crds = append(crds, filepath.Join(cmp.Or(os.Getenv("OPERATOR_SOURCES"), "../.."), "config/crd/bases"))
	environment := &envtest.Environment{CRDDirectoryPaths: crds, ErrorIfCRDPathMissing: true}
	stop, err := apitest.Launch(environment)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, stop()) })
	scheme, err := controllers.NewScheme()
	require.NoError(t, err)
	address := fmt.Sprint("127.0.0.1:", testport.Free(t, 1)[0])
	c := &cluster{TB: t, config: environment.Config, kubeconfig: filepath.Join(t.TempDir(), "kubeconfig"), metricsURL: "http://" + address + "/metrics"}
	c.api, err = client.New(c.config, client.Options{Scheme: scheme})
	require.NoError(t, err)

	require.NoError(t, os.WriteFile(c.kubeconfig, environment.KubeConfig, 0o600))
	stages := "--config=" + sourcesOf(t, "kwok", "sigs.k8s.io/kwok/cmd/kwok") + "/kustomize/stage/"
	// The operator connects to the addresses of pods, so they are on loopback.
	c.start("KWOK", "--kubeconfig="+c.kubeconfig, "--manage-all-nodes", "--cidr=127.77.0.0/16", "--v=ERROR",
		stages+"node/fast/node-initialize.yaml", stages+"pod/fast/pod-ready.yaml", stages+"pod/fast/pod-delete.yaml")
	c.pid = c.start("OPERATOR", "--producer-image=workpull", "--metrics-bind-address="+address, "--health-probe-bind-address=0", "--zap-log-level=error")
	return c
}

// sourcesOf returns the folder of the module that has the program of a folder in tools.
func sourcesOf(t testing.TB, tool, program string) string {
	t.Helper()
	folder, err := exec.CommandContext(t.Context(), "go", "-C", "../../tools/"+tool, "list", "-f", "{{.Module.Dir}}", program).Output()
	require.NoError(t, err)
	return strings.TrimSpace(string(folder))
}

// start runs the program that an environment variable names, until the test ends.
func (c *cluster) start(variable string, args ...string) (pid int) {
	c.Helper()
	require.NotEmpty(c, os.Getenv(variable), "%s is not set: run `make bench-elastic` or `make test-karpenter`", variable)
	folder := filepath.Join(logs, os.Getenv("OPERATOR_COMMIT"))
	require.NoError(c, os.MkdirAll(folder, 0o755))
	log, err := os.Create(filepath.Join(folder, strings.ToLower(variable)+".log"))
	require.NoError(c, err)
	defer log.Close()
	command := exec.CommandContext(c.Context(), os.Getenv(variable), args...)
	command.Env, command.Stdout, command.Stderr = append(os.Environ(), "KUBECONFIG="+c.kubeconfig), log, log
	testchild.EndWithParent(command)
	require.NoError(c, command.Start())
	c.Cleanup(func() { _ = command.Wait() }) // the end of the test has killed it
	return command.Process.Pid
}

// peakMemory is the most memory that the operator has had, in MiB.
func (c *cluster) peakMemory() float64 {
	c.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.pid))
	require.NoError(c, err)
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes float64
	_, err = fmt.Sscan(peak, &kibibytes)
	require.NoError(c, err)
	return kibibytes / 1024
}

func (c *cluster) metrics() scrape.Samples { return scrape.URL(c, c.metricsURL) }

func (c *cluster) create(objects ...client.Object) {
	c.Helper()
	for _, object := range objects {
		require.NoError(c, c.api.Create(c.Context(), object))
	}
}

// addProducer creates a Producer whose active pod leads to a control service in this process, which has no TLS.
func (c *cluster) addProducer(name string) *controltest.Producer {
	c.Helper()
	producer := controltest.New()
	port, _ := producer.Serve(c)
	named := metav1.ObjectMeta{Namespace: namespace, Name: name}
	pod := &corev1.Pod{ObjectMeta: named, Spec: corev1.PodSpec{Containers: []corev1.Container{{
		Name: podenv.ProducerContainer, Image: "workpull", Env: []corev1.EnvVar{{Name: podenv.ControlPort, Value: fmt.Sprint(port)}},
	}}}}
	pod.Labels = children.ProducerLabels(name)
	pod.Labels[v1alpha1.LabelRole] = v1alpha1.RoleActive
	c.create(pod)
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "127.0.0.1"}
	require.NoError(c, c.api.Status().Update(c.Context(), pod))
	c.create(&v1alpha1.Producer{ObjectMeta: named, Spec: v1alpha1.ProducerSpec{
		Queue: v1alpha1.Queue{Memory: &v1alpha1.MemoryQueue{}}, Security: v1alpha1.Security{Transport: v1alpha1.TransportPlain},
	}})
	return producer
}

// addPool creates a node, and a pool on it that has autoscaling and no idle timeout.
func (c *cluster) addPool(name, producer string, most int32) {
	c.Helper()
	c.create(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}, &v1alpha1.WorkerPool{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec: v1alpha1.WorkerPoolSpec{
			ProducerRef: v1alpha1.ProducerReference{Name: producer},
			Autoscaling: &v1alpha1.Autoscaling{MaxReplicas: most, IdleTimeoutSeconds: new(int32)},
			Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
				NodeName: name, Containers: []corev1.Container{{Name: podenv.WorkerContainer, Image: "worker"}},
			}},
		},
	})
}
