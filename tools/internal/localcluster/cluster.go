package localcluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
)

// Labels by which nodes name their cluster.
const (
	minikubeLabel    = "minikube.k8s.io/name"
	testClusterLabel = "workpull.dev/test-cluster"
)

// cluster is the cluster of a kubectl context.
type cluster struct {
	context string
	arch    string   // of its nodes, in Go's terms
	loader  []string // the command that loads the archive whose path is appended
}

type node struct {
	Metadata struct{ Labels map[string]string }
	Spec     struct{ ProviderID string }
	Status   struct{ NodeInfo struct{ Architecture string } }
}

// findCluster returns the cluster of kubectl's current context, if it is a local one.
func findCluster(ctx context.Context, root string) (cluster, error) {
	const create = "create a cluster first, with kind create cluster, k3d cluster create or minikube start"
	if _, err := exec.LookPath("kubectl"); err != nil {
		return cluster{}, errors.New("kubectl is not in PATH: install it, and " + create)
	}
	name, err := run(ctx, "kubectl", "config", "current-context")
	if err != nil {
		return cluster{}, fmt.Errorf("kubectl has no current context: %s\n%w", create, err)
	}
	c := cluster{context: strings.TrimSpace(name)}
	text, err := c.kubectl(ctx, "get", "nodes", "--output=json", "--request-timeout=20s")
	if err != nil {
		return cluster{}, fmt.Errorf("the cluster of the context %q does not answer: "+
			"start it, select another context with kubectl config use-context, or %s\n%w", c.context, create, err)
	}
	var nodes struct{ Items []node }
	if err := json.Unmarshal([]byte(text), &nodes); err != nil {
		return cluster{}, fmt.Errorf("read the nodes: %w", err)
	}
	if len(nodes.Items) == 0 {
		return cluster{}, fmt.Errorf("the cluster of the context %q has no nodes: wait until it has started", c.context)
	}
	c.arch, c.loader = nodes.Items[0].Status.NodeInfo.Architecture, loaderOf(c.context, nodes.Items[0], root)
	if c.loader == nil {
		return cluster{}, fmt.Errorf("the context %q is not one of kind, k3d or minikube, so nothing was installed: "+
			"select such a context with kubectl config use-context, or install from a registry as docs/operate/install.md describes\n"+
			"Images are not loaded into the built-in Kubernetes of Docker Desktop, OrbStack or Rancher Desktop. "+
			"To use their Docker engine, %s", c.context, create)
	}
	return c, nil
}

// loaderOf returns the command that loads an archive into all nodes of a cluster, or nil if the cluster is not a local one.
func loaderOf(context string, n node, root string) []string {
	if name, ok := strings.CutPrefix(context, "kind-"); ok {
		load := []string{"kind", "load", "image-archive", "--name", name}
		// kind prefers Docker, also where the cluster runs on another engine.
		if id, ok := strings.CutPrefix(n.Spec.ProviderID, "kind://"); ok {
			engine, _, _ := strings.Cut(id, "/")
			return append([]string{"env", "KIND_EXPERIMENTAL_PROVIDER=" + engine}, load...)
		}
		return load
	}
	if name, ok := strings.CutPrefix(context, "k3d-"); ok {
		return []string{"k3d", "image", "import", "--cluster", name}
	}
	if name := n.Metadata.Labels[minikubeLabel]; name != "" {
		return []string{"minikube", "image", "load", "--profile", name}
	}
	if name := n.Metadata.Labels[testClusterLabel]; name != "" {
		return []string{"go", "-C", filepath.Join(root, "test", "cluster"), "run", "./cmd/cluster", "--name", name, "load-image"}
	}
	return nil
}

// kubectl names the context, so that a change of the current one cannot redirect an installation that is under way.
func (c cluster) kubectl(ctx context.Context, args ...string) (string, error) {
	return run(ctx, append([]string{"kubectl", "--context", c.context}, args...)...)
}

func (c cluster) load(ctx context.Context, archive string) error {
	_, err := run(ctx, append(c.loader[:len(c.loader):len(c.loader)], archive)...)
	return err
}

// run runs a command and returns its standard output. An error has the command and its standard error.
func run(ctx context.Context, command ...string) (string, error) {
	out, err := exec.CommandContext(ctx, command[0], command[1:]...).Output()
	if ctx.Err() != nil {
		return "", context.Cause(ctx)
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(command, " "), err, strings.TrimSpace(string(exit.Stderr)))
	}
	return string(out), err
}
