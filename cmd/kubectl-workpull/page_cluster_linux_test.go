package main

import (
	"bufio"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/plugin/dev"
)

const workpullAPI, rbacAPI = "workpull.dev/v1alpha1", "rbac.authorization.k8s.io/v1"

// forwardPorts is the part of a kubelet that forwards ports. The pods are processes that listen on 127.0.0.1.
func forwardPorts(w http.ResponseWriter, r *http.Request) {
	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return // it has answered
	}
	streams := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, replied <-chan struct{}) error {
		if stream.Headers().Get(corev1.StreamType) != corev1.StreamTypeData {
			return nil
		}
		go func() {
			<-replied
			defer stream.Close()
			pod, err := net.Dial("tcp", "127.0.0.1:"+stream.Headers().Get(corev1.PortHeader))
			if err != nil {
				return
			}
			go func() {
				defer pod.Close()
				_, _ = io.Copy(pod, stream)
			}()
			_, _ = io.Copy(stream, pod)
		}()
		return nil
	})
	if streams != nil {
		<-streams.CloseChan()
	}
}

// putProducerPod adds the pod of a producer that has this admin port, and returns its UID.
func (c cluster) putProducerPod(name, adminPort string) string {
	return string(c.put("v1", "Pod", name, fmt.Sprintf(`spec: {nodeName: node, containers: [{name: producer, image: x, env: [{name: %s, value: "%s"}]}]}`,
		podenv.AdminPort, adminPort)).GetUID())
}

// allow lets a subject, such as "kind: User, name: ann", do something. The name must be new.
func (c cluster) allow(name, subject, verbs, resources string) {
	c.put(rbacAPI, "Role", name, fmt.Sprintf(`rules: [{apiGroups: ["", workpull.dev, coordination.k8s.io], resources: [%s], verbs: [%s]}]`, resources, verbs))
	c.put(rbacAPI, "RoleBinding", name, fmt.Sprintf(`roleRef: {kind: Role, name: %s}, subjects: [{%s}]`, name, subject))
}

// clusterPage is a running kubectl workpull ui. Other tests have the browser, so this reads only the text.
type clusterPage struct {
	*testing.T
	address string
}

func (c cluster) ui(flags ...string) clusterPage {
	self, err := os.Executable()
	require.NoError(c, err)
	command := exec.CommandContext(c.Context(), self, append([]string{"ui", "--kubeconfig", c.kubeconfig}, flags...)...)
	command.Env = []string{"TEST_ROLE=plugin", "HOME=" + c.TempDir()}
	testchild.EndWithParent(command)
	out, err := command.StdoutPipe()
	require.NoError(c, err)
	require.NoError(c, command.Start())
	c.Cleanup(func() { _ = command.Wait() }) // the end of the test kills it
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(c, err)
	return clusterPage{c.T, strings.TrimSpace(line)}
}

var tagsAndSpaces = regexp.MustCompile(`(<[^>]*>|\s)+`)

// await repeats a request until the text of its answer matches a regular expression.
func (p clusterPage) await(method, path, pattern string) {
	p.Helper()
	await.Until(p, path+" shows "+pattern, func() error {
		_, _, body := fetch(p, method, p.address+path)
		if text := html.UnescapeString(tagsAndSpaces.ReplaceAllString(body, " ")); !regexp.MustCompile(pattern).MatchString(text) {
			return fmt.Errorf("it shows %s", text)
		}
		return nil
	})
}

func TestPageNamesEachPermissionThatItsUserLacks(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts an API server and producers of its own")
	}
	t.Parallel()
	c, p := startCluster(t), startMailers(t, "", "replicas: 1")
	p.submitDying("dead-", 1, "smtp %d")
	p.awaitJobs(dev.Jobs{Dead: 1})
	producer, err := url.Parse(p.awaitProducer(0).URL)
	require.NoError(t, err)
	c.putNode(forwardPorts)
	c.putProducerPod("active", producer.Port())
	c.put(workpullAPI, "Producer", "jobs", `spec: {queue: {memory: {}}}, status: {activePod: active}`)
	require.Regexp(t, `forbidden: User "ann" cannot list resource "producers"`, c.do(1, "ui --as ann"))

	const ann, drop = "kind: User, name: ann", "change?producer=jobs&change=cancel&state=dead&id=dead-0&count=1"
	c.allow("producers", ann, "get, list", "producers")
	await.True(t, "Ann may list Producers", func() bool { return c.mayList("ann") })
	page := c.ui("--as=ann")
	page.await(http.MethodGet, "part/overview", `The pools cannot be read: .*cannot list resource "workerpools".* jobs no permission .*You lack a permission .*cannot get resource "pods"`)
	c.allow("pools", ann, "list", "workerpools")
	c.allow("pods", ann, "get", "pods")
	const noForward = `ou lack a permission .*cannot create resource "pods/portforward"`
	page.await(http.MethodGet, "part/overview", `^ Only registered pods are shown: .*cannot list resource "pods".* jobs no permission .*`+noForward+`.* dead – `)
	page.await(http.MethodGet, "part/list?producer=jobs", noForward)
	page.await(http.MethodPost, drop, "No job was changed: y"+noForward)
	p.awaitJob("dead-0", "dead")

	c.allow("forward", ann, "create", "pods/portforward")
	page.await(http.MethodGet, "part/overview", ` jobs 1 dead job .* mailers-0 idle `)
	page.await(http.MethodPost, drop, "dead-0")
	p.awaitJob("dead-0", "dropped")
	c.checkPageOfAPoolWithABudget(page, ann)
}

func (c cluster) checkPageOfAPoolWithABudget(page clusterPage, user string) {
	c.put(workpullAPI, "WorkerPool", "llama", `spec: {producerRef: {name: jobs}, budget: {name: gpus}, autoscaling: {maxReplicas: 6},
		template: {spec: {containers: [{name: worker, image: x}]}}}`)
	c.put(workpullAPI, "WorkerBudget", "gpus", `spec: {resource: nvidia.com/gpu, limit: 4},
		status: {observedGeneration: 1, need: 6, used: 3, `+conditions(1, "Ready True Ready")+`, pools: [{name: llama, producer: jobs, need: 6, share: 4, used: 3}]}`)
	c.put(workpullAPI, "Producer", "mails", `spec: {queue: {`+outbox+`}, sources: [{name: orders, `+outbox+`}]},
		status: {sources: [{name: orders, state: Failing, message: no such table}]}`)
	page.await(http.MethodGet, "part/overview?producer=mails", `orders .*[Nn]o such table`)
	page.await(http.MethodGet, "part/overview?producer=jobs", `WorkerBudget gpus .*cannot list resource "workerbudgets"`)
	c.allow("budgets", user, "list", "workerbudgets")
	page.await(http.MethodGet, "part/overview?producer=jobs", `WorkerBudget gpus limit 4 nvidia.com/gpu .* llama jobs 6 4 3 `)

	const pool = "?producer=jobs&pool=llama"
	page.await(http.MethodPost, "pause"+pool, `cannot patch resource "workerpools"`)
	c.allow("patch", user, "patch", "workerpools")
	page.await(http.MethodPost, "pause"+pool, "Overview")
	page.await(http.MethodGet, "part/overview?producer=jobs", ` Resume It is paused`)
	page.await(http.MethodPost, "resume"+pool, "Overview")
	page.await(http.MethodGet, "part/overview?producer=jobs", ` llama wants [^.]* Pause `)
}

// mayList reports whether the API server lets a user list Producers.
func (c cluster) mayList(user string) bool {
	var out strings.Builder
	run(c.Context(), []string{"top", "--as", user, "--kubeconfig", c.kubeconfig}, nil, &out, &out)
	return !strings.Contains(out.String(), `cannot list resource "producers"`)
}

// startReplica starts a producer with a Lease, as in a pod. It has a mount namespace, because client-go reads the
// credentials of a pod from a fixed path.
func (c cluster) startReplica(name, database string) *os.Process {
	token := new(authenticationv1.TokenRequest)
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "producer"}}
	require.NoError(c, c.api.SubResource("token").Create(c.Context(), account, token))
	dir := c.TempDir()
	require.NoError(c, os.WriteFile(filepath.Join(dir, "token"), []byte(token.Status.Token), 0o600))
	require.NoError(c, os.WriteFile(filepath.Join(dir, "ca.crt"), c.config.CAData, 0o600))
	server, err := url.Parse(c.config.Host)
	require.NoError(c, err)
	self, err := os.Executable()
	require.NoError(c, err)

	// The program is opened first, because it may be in /dev/shm.
	const script = `exec 9<"$0" && mount -t tmpfs tmpfs /var/run && mount -t tmpfs tmpfs /dev/shm && mkdir -p "$1" && cp token ca.crt "$1" && exec /proc/self/fd/9 "$2"`
	command := exec.CommandContext(c.Context(), "sh", "-c", script, self, "/var/run/secrets/kubernetes.io/serviceaccount", producerCommandName)
	admin := strconv.Itoa(testport.Free(c, 1)[0])
	command.Env = []string{
		"TEST_ROLE=plugin", "PATH=" + os.Getenv("PATH"), "HOME=" + dir, "KUBERNETES_SERVICE_HOST=" + server.Hostname(), "KUBERNETES_SERVICE_PORT=" + server.Port(),
		podenv.Producer + "=jobs", podenv.Lease + "=jobs", podenv.Queue + "=" + podenv.QueuePostgres, podenv.QueueURL + "=" + database, "WORKPULL_LISTEN_IP=127.0.0.1",
		podenv.AdminPort + "=" + admin, podenv.PodName + "=" + name, podenv.PodUID + "=" + c.putProducerPod(name, admin),
	}
	for _, port := range []string{podenv.IntakePort, podenv.ControlPort, podenv.HealthPort, podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort} {
		command.Env = append(command.Env, fmt.Sprint(port, "=", testport.Free(c, 1)[0]))
	}
	var log strings.Builder
	command.Dir, command.Stdout, command.Stderr, command.SysProcAttr = dir, &log, &log, &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	testchild.EndWithParent(command)
	if err = command.Start(); os.IsPermission(err) {
		c.Skipf("this user may not make a mount namespace: %v", err)
	}
	require.NoError(c, err)
	c.Cleanup(func() {
		if _ = command.Wait(); c.Failed() { // the end of the test kills it
			c.Log(name, log.String())
		}
	})
	return command.Process
}

// awaitActive waits until a pod holds the Lease, and then names it in the Producer's status, as the operator does.
func (c cluster) awaitActive(pod string) {
	await.True(c, pod+" holds the Lease", func() bool {
		var lease coordinationv1.Lease
		err := c.api.Get(c.Context(), client.ObjectKey{Namespace: c.namespace, Name: "jobs"}, &lease)
		return err == nil && lease.Spec.HolderIdentity != nil && strings.HasPrefix(*lease.Spec.HolderIdentity, pod+"_")
	})
	c.put(workpullAPI, "Producer", "jobs", "status: {activePod: "+pod+"}")
}

// The active pod freezes, so that it closes no connection, like a pod on a lost node.
func TestPageFollowsAStandbyThatTakesOver(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts an API server and producers of its own")
	}
	t.Parallel()
	database := pgtest.New(t).Database(t)
	c := startCluster(t)
	c.putNode(forwardPorts)
	c.put("v1", "ServiceAccount", "producer", "")
	c.allow("producer", "kind: ServiceAccount, name: producer", "get, list, watch, create, update, patch", "pods, leases, namespaces")
	c.put(workpullAPI, "Producer", "jobs", `spec: {replicas: 2, queue: {postgres: {urlSecretKeyRef: {name: db, key: url}}}}`)
	page := c.ui()
	page.await(http.MethodGet, "part/overview", "it has no active pod")

	first := c.startReplica("first", database)
	c.awaitActive("first")
	c.startReplica("second", database)
	c.do(0, "submit jobs -d x --id before")
	page.await(http.MethodGet, "part/overview", " waiting 1 ")

	require.NoError(t, first.Signal(syscall.SIGSTOP))
	page.await(http.MethodGet, "part/overview", "The producer cannot be reached: .* waiting – ")
	c.awaitActive("second")
	c.do(0, "submit jobs -d x --id after")
	page.await(http.MethodGet, "part/list?producer=jobs", " before waiting .* after waiting ")
	page.await(http.MethodPost, "change?producer=jobs&change=cancel&state=waiting&id=before&count=1", " before ")
	page.await(http.MethodGet, "part/list?producer=jobs&state=dropped", " before canceled ")
}
