package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/site"
)

// cluster is a real API server. The test writes what the operator and the kubelet would.
type cluster struct {
	*testing.T
	api                   client.Client
	config                *rest.Config
	kubeconfig, namespace string
}

func startCluster(t *testing.T) cluster {
	apitest.Need(t)
	environment := &envtest.Environment{CRDDirectoryPaths: []string{"../../config/crd/bases"}}
	stop, err := apitest.Launch(environment)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, stop()) })
	c := cluster{T: t, config: environment.Config, namespace: "default", kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	require.NoError(t, os.WriteFile(c.kubeconfig, environment.KubeConfig, 0o600))
	c.api, err = client.New(environment.Config, client.Options{})
	require.NoError(t, err)
	return c
}

// put creates or changes an object, and then its status.
func (c cluster) put(version, kind, name, fields string) *unstructured.Unstructured {
	c.Helper()
	o := new(unstructured.Unstructured)
	require.NoError(c, yaml.Unmarshal(fmt.Appendf(nil, "{apiVersion: %s, kind: %s, %s}", version, kind, fields), o))
	o.SetName(name)
	o.SetNamespace(c.namespace)
	patch, err := o.MarshalJSON()
	require.NoError(c, err)
	_, hasStatus := o.Object["status"]
	if len(o.Object) > 4 || !hasStatus {
		require.NoError(c, c.api.Create(c.Context(), o))
	}
	if hasStatus {
		require.NoError(c, c.api.Status().Patch(c.Context(), o, client.RawPatch(types.MergePatchType, patch)))
	}
	return o
}

func (c cluster) putWorker(name, revision string) *unstructured.Unstructured {
	return c.put("v1", "Pod", name, `metadata: {labels: {app.kubernetes.io/component: worker, workpull.dev/pool: mailers, workpull.dev/revision: `+revision+`}},
		spec: {nodeName: node, containers: [{name: worker, image: x}]}, status: {containerStatuses: [{name: worker, state: {running: {}}}]}`)
}

// do runs a command, checks its exit status, and returns all that it prints.
func (c cluster) do(status int, line string) string {
	c.Helper()
	var out strings.Builder
	require.Equal(c, status, run(await.Context(c), append(strings.Fields(line), "--kubeconfig", c.kubeconfig), nil, &out, &out), out.String())
	return out.String()
}

func conditions(generation int, all ...string) string {
	for i := range all {
		f := strings.Fields(all[i])
		all[i] = fmt.Sprintf(`{type: %s, status: "%s", reason: %s, message: the cause, observedGeneration: %d, lastTransitionTime: "2027-01-01T00:00:00Z"}`, f[0], f[1], f[2], generation)
	}
	return "conditions: [" + strings.Join(all, ", ") + "]"
}

// serveLogs stands in for a kubelet. Each request gets one line more than the one before, and then its connection ends.
func (c cluster) serveLogs() {
	requests := make(chan map[string]int, 1)
	requests <- map[string]int{}
	c.putNode(func(w http.ResponseWriter, r *http.Request) {
		counts := <-requests
		defer func() { requests <- counts }()
		if r.URL.Query().Has("follow") {
			counts[r.URL.Path]++
		}
		for i := range max(counts[r.URL.Path], 1) {
			fmt.Fprintf(w, "2027-01-01T00:00:00.%09dZ line %d, tail=%s\n", i, i, r.URL.Query().Get("tailLines"))
		}
	})
}

// putNode adds the node "node", whose kubelet is a function.
func (c cluster) putNode(serve http.HandlerFunc) {
	kubelet := httptest.NewTLSServer(serve)
	c.Cleanup(kubelet.Close)
	c.put("v1", "Node", "node", fmt.Sprintf(`spec: {}, status: {addresses: [{type: InternalIP, address: 127.0.0.1}], daemonEndpoints: {kubeletEndpoint: {Port: %d}}}`,
		kubelet.Listener.Addr().(*net.TCPAddr).Port))
}

func TestCommandsForTheObjectsOfACluster(t *testing.T) {
	t.Parallel()
	const ours, rbac = "workpull.dev/v1alpha1", "rbac.authorization.k8s.io/v1"
	c := startCluster(t)
	c.serveLogs()
	c.put(ours, "Producer", "jobs", `spec: {queue: {memory: {}}}, status: {activePod: active, jobs: {waiting: 5, buffered: 2, running: 3, delayed: 0, dead: 1}}`)
	c.put(ours, "WorkerPool", "mailers", `spec: {producerRef: {name: jobs}, template: {spec: {containers: [{name: worker, image: x}]}}}, status: {busyReplicas: 3, idleReplicas: 1}`)
	c.put("v1", "Pod", "active", `spec: {containers: [{name: producer, image: x}]}`)
	old := c.putWorker("mailers-10", "old")
	c.putWorker("mailers-9", "new")

	// top, with the rights of the role view.
	c.put(rbac, "Role", "view", `rules: [{apiGroups: ["", workpull.dev], resources: [pods, producers, workerpools], verbs: [get, list]}]`)
	c.put(rbac, "RoleBinding", "view", `roleRef: {kind: Role, name: view}, subjects: [{kind: User, name: ann}]`)
	await.True(t, "Ann has her rights", func() bool {
		return run(t.Context(), []string{"top", "--as=ann", "--kubeconfig", c.kubeconfig}, nil, io.Discard, io.Discard) == 0
	})
	require.Regexp(t, `jobs +7 +3 +0 +1 +0 +\? +\? +\? +3 busy, 1 idle\njobs: .*forbidden`, c.do(0, "top --as ann"))

	// top -A keeps apart the Producers and the pools of one name.
	require.NoError(t, c.api.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}))
	shop := c
	shop.namespace = "shop"
	shop.put(ours, "Producer", "jobs", `spec: {queue: {memory: {}}}, status: {activePod: active, jobs: {waiting: 4, buffered: 0, running: 0, delayed: 0, dead: 0}}`)
	shop.put("v1", "Pod", "active", `spec: {containers: [{name: producer, image: x}]}`)
	c.put(rbac, "ClusterRole", "look", `rules: [{apiGroups: ["", workpull.dev], resources: [pods, producers, workerpools], verbs: [get, list]}]`)
	c.put(rbac, "ClusterRoleBinding", "look", `roleRef: {kind: ClusterRole, name: look}, subjects: [{kind: User, name: bob}]`)
	await.True(t, "Bob has his rights", func() bool {
		return run(t.Context(), []string{"top", "-A", "--as=bob", "--kubeconfig", c.kubeconfig}, nil, io.Discard, io.Discard) == 0
	})
	require.Regexp(t, `^NAMESPACE +PRODUCER .*\ndefault +jobs +7 .* 3 busy, 1 idle\nshop +jobs +4 [0 ?]+\njobs in default: .*"default"\npool/mailers in default: .*\njobs in shop: .*"shop"`, c.do(0, "top -A --as bob"))

	c.checkBudgets(shop)
	c.checkSources()

	// logs
	require.Equal(t, "[pod/mailers-9/worker] line 0, tail=3\n[pod/mailers-10/worker] line 0, tail=3\n", c.do(0, "logs pool/mailers --tail 3"))
	require.Contains(t, c.do(1, "logs mailers"), "want pool/mailers")
	require.Contains(t, c.do(1, "logs pool/mailers -c other"), "want one of worker")
	require.Contains(t, c.do(1, "logs pool/mailers -f --as ann"), "forbidden")
	ctx, interrupt := context.WithCancel(await.Context(t))
	output, input := io.Pipe()
	go func() {
		defer input.Close()
		run(ctx, []string{"logs", "pool/mailers", "-f", "--tail=3", "--kubeconfig", c.kubeconfig}, nil, input, io.Discard)
	}()
	seen := map[string]bool{}
	for lines := bufio.NewScanner(output); lines.Scan(); {
		line, _, _ := strings.Cut(lines.Text(), ",")
		require.False(t, seen[line], "%s is repeated", line)
		if seen[line] = true; len(seen) == 1 {
			c.putWorker("mailers-0", "new")
		}
		if seen["[pod/mailers-0/worker] line 0"] && seen["[pod/mailers-9/worker] line 1"] {
			interrupt()
		}
	}
	interrupt()
	require.True(t, seen["[pod/mailers-0/worker] line 0"] && seen["[pod/mailers-9/worker] line 1"], seen)

	// restart, and the rollout
	require.Contains(t, c.do(1, "restart jobs --as ann"), "is in memory, so a restart would lose its unfinished jobs, which cannot be counted now: add --yes")
	c.put(ours, "WorkerPool", "mailers", "status: {observedGeneration: 2, template: {revision: new, state: Proven}, "+conditions(1, "Ready True Ready")+"}")
	require.Contains(t, c.do(0, "restart pool/mailers"), "pool/mailers restarted")
	require.Contains(t, c.do(0, "rollout status pool/mailers --watch=false"), "has not seen the latest spec")
	c.put(ours, "WorkerPool", "mailers", "status: {"+conditions(2, "Ready False ProgressDeadlineExceeded", "Degraded True ProgressDeadlineExceeded")+"}")
	require.Contains(t, c.do(1, "rollout status pool/mailers"), "is stuck: ProgressDeadlineExceeded: the cause")
	c.put(ours, "WorkerPool", "mailers", "status: {"+conditions(2, "Ready True Paused")+"}")
	require.Contains(t, c.do(1, "rollout status pool/mailers"), "is stuck: Paused")
	c.put(ours, "WorkerPool", "mailers", "status: {"+conditions(2, "Ready True Ready")+"}")
	require.Contains(t, c.do(0, "rollout status pool/mailers --watch=false"), "the jobs of 1 old worker")
	require.NoError(t, c.api.Delete(t.Context(), old))
	require.Equal(t, "pool/mailers successfully rolled out\n", c.do(0, "rollout status pool/mailers"))

	c.put(ours, "Producer", "jobs", "status: {observedGeneration: 2, activePod: null}")
	c.put(ours, "Producer", "durable", `spec: {queue: {postgres: {urlSecretKeyRef: {name: db, key: url}}}}, status: {observedGeneration: 2}`)
	require.Contains(t, c.do(0, "restart jobs --yes"), "Warning: the queue is in memory")
	require.NotContains(t, c.do(0, "restart producer/durable"), "Warning")
	c.put(ours, "Producer", "durable", "status: {"+conditions(2, "Ready True Ready", "Progressing False Stable")+"}")
	require.Contains(t, c.do(0, "rollout status durable"), "successfully")

	c.checkPause()
	c.checkLanePause()
	c.checkUndoAndAccept()
}

func TestHowLongTheWaitForARolloutLasts(t *testing.T) {
	fault := site.Rollout{Reason: "ImagePullFailed", Message: "no image", Faulty: true, Patience: 20 * time.Second}
	for name, test := range map[string]struct {
		first   site.Rollout
		err     error
		lasts   time.Duration // until the rollout is done
		timeout time.Duration
		want    string
	}{
		"a fault passes":      {first: fault, lasts: 10 * time.Second, want: "<nil> after 10s"},
		"a fault lasts":       {first: fault, lasts: time.Hour, want: "the rollout of p is stuck: ImagePullFailed: no image after 20s"},
		"the time is up":      {first: site.Rollout{Message: "1 of 2"}, lasts: time.Hour, timeout: time.Minute, want: "timed out waiting for the rollout of p: 1 of 2 after 1m0s"},
		"the cluster is away": {err: errors.New("no answer"), lasts: time.Minute, want: "<nil> after 1m0s"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, began := rolloutFlags{watch: true, timeout: test.timeout}, time.Now()
			f.printer = newPrinter(io.Discard, io.Discard, false)
			err := f.await(t.Context(), "p", func(context.Context) (site.Rollout, error) {
				if time.Since(began) >= test.lasts {
					return site.Rollout{Done: true}, nil
				}
				return test.first, test.err
			})
			require.Equal(t, test.want, fmt.Sprint(err, " after ", time.Since(began)), name)
		})
	}
}
