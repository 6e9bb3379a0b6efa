// Package localcluster installs Workpull on a kind, k3d or minikube cluster, without a registry. It is `make local-install`,
// so its messages name the variables of make.
package localcluster

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/workpull/operator/tools/internal/release"
)

const (
	// A node looks for a missing image with this prefix on itself, and so never runs a stranger's image of the same name.
	imagePrefix = "localhost/workpull"
	imageTag    = "dev"

	namespace = "workpull-system"
	operator  = "workpull-operator"
	// isOperator selects the operator's Deployment and pods, however they were installed.
	isOperator = "--selector=app.kubernetes.io/name=workpull,app.kubernetes.io/component=operator"
)

// Install builds o.Images from o.Root, loads them and the user's images or archives into the cluster of kubectl's current
// context, installs the operator, and waits until it runs. It can be repeated.
func Install(ctx context.Context, o release.Options, load []string) error {
	o.ImagePrefix, o.Version = imagePrefix, imageTag
	c, err := findCluster(ctx, o.Root)
	if err != nil {
		return err
	}
	if err := c.checkFree(ctx); err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "workpull-install-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	archives := make([]string, len(load))
	for i, entry := range load { // before the long build, so that a wrong name is reported at once
		if archives[i], err = archiveOf(ctx, entry, c.arch, filepath.Join(folder, "own-"+strconv.Itoa(i)+".tar")); err != nil {
			return err
		}
	}

	fmt.Fprintf(o.Log, "Building the images for the context %s. The first build takes several minutes.\n", c.context)
	built, err := release.BuildInstallation(ctx, o, c.arch, folder)
	if err != nil {
		return err
	}
	fmt.Fprintln(o.Log, "Loading the images into the nodes.")
	for _, archive := range append(slices.Sorted(maps.Values(built.Archives)), archives...) {
		if err := c.load(ctx, archive); err != nil {
			return fmt.Errorf("load an image: %w", err)
		}
	}
	fmt.Fprintln(o.Log, "Installing the operator.")
	if err := c.apply(ctx, built); err != nil {
		return err
	}
	fmt.Fprintf(o.Log, "Workpull runs in the namespace %s of the context %s.\n", namespace, c.context)
	return nil
}

// checkFree refuses a cluster whose operator was installed by Helm or into another namespace. install.yaml would replace
// its CRDs and roles, and then fail or start a second operator.
func (c cluster) checkFree(ctx context.Context) error {
	text, err := c.kubectl(ctx, "get", "deployments", "--all-namespaces", isOperator, "--output=json")
	if err != nil {
		return err
	}
	var deployments struct {
		Items []struct {
			Metadata struct {
				Namespace, Name string
				Labels          map[string]string
			}
		}
	}
	if err := json.Unmarshal([]byte(text), &deployments); err != nil {
		return fmt.Errorf("read the Deployments: %w", err)
	}
	for _, d := range deployments.Items {
		if m := d.Metadata; m.Namespace != namespace || m.Name != operator || m.Labels["app.kubernetes.io/managed-by"] == "Helm" {
			return fmt.Errorf("the context %q already has the operator %s/%s, which was installed in another way: "+
				"uninstall it as docs/operate/install.md describes, or use another cluster", c.context, m.Namespace, m.Name)
		}
	}
	return nil
}

// apply installs the operator and waits for it.
func (c cluster) apply(ctx context.Context, built release.Installation) error {
	archive, err := os.ReadFile(built.Archives["operator"])
	if err != nil {
		return err
	}
	// The tag never changes, so this annotation restarts the operator when its image has.
	build := fmt.Sprintf(`{"spec":{"template":{"metadata":{"annotations":{"workpull.dev/build":"%x"}}}}}`, sha256.Sum256(archive))
	for _, args := range [][]string{
		{"apply", "--filename", built.Manifest},
		{"patch", "--namespace", namespace, "deployment", operator, "--type=merge", "--patch", build},
		{"wait", "--for=condition=Established", "crd/producers.workpull.dev", "crd/workerpools.workpull.dev", "crd/workerbudgets.workpull.dev"},
	} {
		if _, err := c.kubectl(ctx, args...); err != nil {
			return err
		}
	}
	if _, err := c.kubectl(ctx, "rollout", "status", "--namespace", namespace, "deployment", operator, "--timeout=3m"); err != nil {
		pods, _ := c.kubectl(ctx, "get", "pods", "--namespace", namespace, isOperator) // only adds to the error
		// k3d and minikube report success even if a node has refused an image.
		return fmt.Errorf("the operator did not start: %w\n%s"+
			"ErrImagePull or ImagePullBackOff means that a node did not load the image: check its free disk space, and run this again", err, pods)
	}
	return nil
}
