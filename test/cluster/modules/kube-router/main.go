// Command kube-router enforces NetworkPolicies on one node, with kube-router's firewall and none of its other parts. It
// opens no port.
//
// The firewall rewrites all its rules at each change of a pod. That takes processor time from tests and benchmarks, so
// it follows pods only while the cluster has a policy.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"sync"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	settings := options.NewKubeRouterConfig()
	settings.EnableIPv4 = true
	flag.StringVar(&settings.Kubeconfig, "kubeconfig", "", "path of the kubeconfig")
	flag.StringVar(&settings.HostnameOverride, "node", "", "name of this node")
	flag.StringVar(&settings.ClusterIPCIDRs[0], "services", "", "network of the Services")
	flag.Parse()
	log.Fatal(enforce(context.Background(), settings))
}

// enforce returns only with an error.
func enforce(ctx context.Context, settings *options.KubeRouterConfig) error {
	config, err := clientcmd.BuildConfigFromFlags("", settings.Kubeconfig)
	if err != nil {
		return fmt.Errorf("load the kubeconfig: %w", err)
	}
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("create the Kubernetes client: %w", err)
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	policies := factory.Networking().V1().NetworkPolicies().Informer()
	factory.Start(ctx.Done())
	anyPolicy := func() bool { return len(policies.GetStore().ListKeys()) > 0 }
	for !anyPolicy() {
		time.Sleep(100 * time.Millisecond)
	}
	pods, namespaces := factory.Core().V1().Pods().Informer(), factory.Core().V1().Namespaces().Informer()
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())

	tables, sets, err := netpol.NewIPTablesHandlers(settings)
	if err != nil {
		return fmt.Errorf("find iptables and ipset: %w", err)
	}
	firewall, err := netpol.NewNetworkPolicyController(client, settings, pods, policies, namespaces, new(sync.Mutex), tables, sets)
	if err != nil {
		return fmt.Errorf("create the firewall: %w", err)
	}
	whileNeeded := func(h cache.ResourceEventHandler) cache.ResourceEventHandler {
		return cache.FilteringResourceEventHandler{FilterFunc: func(any) bool { return anyPolicy() }, Handler: h}
	}
	for informer, handler := range map[cache.SharedIndexInformer]cache.ResourceEventHandler{
		policies:   firewall.NetworkPolicyEventHandler,
		pods:       whileNeeded(firewall.PodEventHandler),
		namespaces: whileNeeded(firewall.NamespaceEventHandler),
	} {
		if _, err := informer.AddEventHandler(handler); err != nil {
			return fmt.Errorf("follow the cluster's objects: %w", err)
		}
	}
	rewrites := make(chan *healthcheck.ControllerHeartbeat)
	go func() {
		for range rewrites {
			log.Print("rewriting the rules")
		}
	}()
	var running sync.WaitGroup
	running.Add(1)
	firewall.Run(rewrites, ctx.Done(), &running)
	return errors.New("the firewall has stopped")
}
