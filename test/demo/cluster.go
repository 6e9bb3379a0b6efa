package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/plugin/page"
	"github.com/workpull/operator/plugin/site"
)

// cluster runs the example on Kubernetes.
type cluster struct {
	*machine
	objects client.Client
	server  string // URL of the API server
	// kubeconfig has the demo's namespace.
	kubeconfig clientcmd.ClientConfig
}

func (m *machine) connect(ctx context.Context) (*cluster, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	if m.cluster == own {
		path, err := m.clusterCommand(ctx, "kubeconfig").Output()
		if err != nil {
			return nil, fmt.Errorf("ask for the cluster's kubeconfig: %w", err)
		}
		rules.ExplicitPath = strings.TrimSpace(string(path))
	}
	overrides := new(clientcmd.ConfigOverrides)
	overrides.Context.Namespace = demoNamespace
	kubeconfig := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)
	config, err := kubeconfig.ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	c, err := m.connectTo(config)
	if err != nil {
		return nil, err
	}
	c.kubeconfig = kubeconfig
	return c, nil
}

// startPage does what kubectl workpull ui does, until the demo's process ends.
func (c *cluster) startPage(ctx context.Context) (url string, err error) {
	where, err := site.OpenCluster(c.kubeconfig)
	if err != nil {
		return "", err
	}
	return page.Start(context.WithoutCancel(ctx), where, 0)
}

func (m *machine) connectTo(config *rest.Config) (*cluster, error) {
	config.QPS = -1 // the pool is read several times a second
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	c := &cluster{machine: m, server: strings.TrimSuffix(server.String(), "/")}
	kinds := runtime.NewScheme()
	if err := errors.Join(scheme.AddToScheme(kinds), v1alpha1.AddToScheme(kinds)); err != nil {
		return nil, fmt.Errorf("register the API types: %w", err)
	}
	if c.objects, err = client.New(config, client.Options{Scheme: kinds}); err != nil {
		return nil, fmt.Errorf("reach the API server at %s: %w", c.server, err)
	}
	m.out.say("the cluster is at %s", c.server)
	return c, nil
}

// services goes to the admin port as the plug-in does, because the example's intake admits no client.
func (c *cluster) services(ctx context.Context) (services, error) {
	where, err := site.OpenCluster(c.kubeconfig)
	if err != nil {
		return services{}, err
	}
	p, err := where.Producer(ctx, producerName)
	if err != nil {
		return services{}, err
	}
	return services{client: &http.Client{Transport: p.Transport}, producer: p.URL}, nil
}

func (c *cluster) pool(ctx context.Context) (pool, error) {
	var object v1alpha1.WorkerPool
	if err := c.objects.Get(ctx, client.ObjectKey{Namespace: demoNamespace, Name: poolName}, &object); err != nil {
		return pool{}, fmt.Errorf("read the pool: %w", err)
	}
	var pods corev1.PodList
	if err := c.objects.List(ctx, &pods, client.InNamespace(demoNamespace), client.MatchingLabels{v1alpha1.LabelPool: poolName}); err != nil {
		return pool{}, fmt.Errorf("list the worker pods: %w", err)
	}
	p := pool{desired: int(object.Status.DesiredReplicas)}
	if d := object.Status.LastDecision; d != nil {
		p.limitedBy, p.decision = d.LimitedBy, d.Message
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		p.workers = append(p.workers, worker{
			name: pod.Name, uid: string(pod.UID), state: stateOf(pod), place: pod.Spec.NodeName, container: containerID(pod),
			started: pod.Status.Phase == corev1.PodRunning,
		})
	}
	return p, nil
}

func stateOf(pod *corev1.Pod) string {
	switch {
	case pod.DeletionTimestamp != nil:
		return "Terminating"
	case podstate.Ready(pod):
		return "Ready"
	}
	return string(pod.Status.Phase)
}

// containerID returns containerd's ID of the worker container, or "".
func containerID(pod *corev1.Pod) string {
	for _, s := range pod.Status.ContainerStatuses {
		if id, ok := strings.CutPrefix(s.ContainerID, "containerd://"); ok && s.Name == podenv.WorkerContainer {
			return id
		}
	}
	return ""
}

// attacks kills one worker and deletes the pod of another. Without access to the nodes, a deletion without a grace
// period stands in for the kill.
func (c *cluster) attacks() [2]attack {
	kill := attack{what: "SIGKILL to", label: "worker killed", abrupt: true, do: c.kill}
	if c.cluster == existing {
		kill = attack{what: "forced deletion of pod", label: "worker killed", do: c.deletion(client.GracePeriodSeconds(0))}
	}
	return [2]attack{kill, {what: "deletion of pod", label: "pod deleted", do: c.deletion()}}
}

func (c *cluster) kill(ctx context.Context, w worker) error {
	command := c.clusterCommand(ctx, "node", "exec", w.place, "ctr", "--namespace", "k8s.io", "task", "kill", "--signal", "SIGKILL", w.container)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(string(output)))
	}
	return nil
}

func (c *cluster) deletion(options ...client.DeleteOption) func(context.Context, worker) error {
	return func(ctx context.Context, w worker) error {
		pod := new(corev1.Pod)
		pod.Namespace, pod.Name = demoNamespace, w.name
		return c.objects.Delete(ctx, pod, options...)
	}
}

// close leaves everything in place, for people to look at.
func (c *cluster) close() error {
	c.out.say("the operator and namespace %s stay in the cluster; `make demo-down CLUSTER=%s` removes them", demoNamespace, c.cluster)
	return nil
}
