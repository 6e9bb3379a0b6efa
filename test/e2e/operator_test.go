//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// operatorNamespace is where both ways of installation put the operator.
const operatorNamespace = "workpull-system"

var operatorLabels = client.MatchingLabels{"app.kubernetes.io/name": "workpull", "app.kubernetes.io/component": "operator"}

// needOperator makes sure that the chart's operator runs. A test that takes it
// away need not bring it back.
func needOperator(t testing.TB) {
	t.Helper()
	ctx := t.Context()
	status, err := run(ctx, env.helm, "-n", operatorNamespace, "status", "workpull", "-o", "json")
	if err == nil && strings.Contains(status, `"status":"deployed"`) {
		awaitOperator(t)
		return
	}
	if err == nil { // an earlier test was ended while helm worked
		uninstallChart(ctx, t)
	}
	installChart(ctx, t)
}

// installing lets only one of the tests that run side by side install the operator.
var installing sync.Mutex

// shareOperator is needOperator for a test that changes nothing outside its namespace.
// Such tests run side by side, after all others.
func shareOperator(t *testing.T) {
	t.Helper()
	t.Parallel()
	installing.Lock()
	defer installing.Unlock()
	needOperator(t)
}

func awaitOperator(t testing.TB) {
	t.Helper()
	eventually(t, "the operator available", func() error { return operatorAvailable(t.Context()) })
}

// installChart installs CRDs and operator by their charts. The operator has one pod,
// so that a test can kill it, and is kept on the node that no test breaks.
func installChart(ctx context.Context, t testing.TB) {
	t.Helper()
	installChartOf(ctx, t, env.root, env.tag)
}

// installChartOf is installChart with the charts of a checkout and the images of a tag. values are further values for --set.
func installChartOf(ctx context.Context, t testing.TB, root, tag string, values ...string) {
	t.Helper()
	installChartWith(ctx, t, root, tag, append(values, "replicas=1", `nodeSelector.kubernetes\.io/hostname=`+safeNode))
}

// installChartWith changes only the images and the given values.
func installChartWith(ctx context.Context, t testing.TB, root, tag string, values []string) {
	t.Helper()
	charts := filepath.Join(root, "charts")
	for _, args := range [][]string{
		{"upgrade", "--install", "workpull-crds", filepath.Join(charts, "workpull-crds"), "--wait", patience, "-n", operatorNamespace, "--create-namespace"},
		{"upgrade", "--install", "workpull", filepath.Join(charts, "workpull"), "--wait", patience, "-n", operatorNamespace,
			"--set", "image.registry=,image.repository=" + env.prefix + "/operator,image.tag=" + tag,
			"--set", "workpullImage.registry=,workpullImage.repository=" + env.prefix + "/workpull,workpullImage.tag=" + tag,
			"--set", strings.Join(values, ",")},
	} {
		if _, err := run(ctx, env.helm, args...); err != nil {
			t.Fatalf("install by chart: %v", err)
		}
	}
	eventually(t, "the operator available", func() error { return operatorAvailable(ctx) })
}

// overlay writes a kustomization on top of config/default that names the images
// as they were loaded, and returns its folder.
func overlay(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(env.dumps, "kustomize")
	base, err := filepath.Rel(dir, filepath.Join(env.root, "config", "default"))
	if err != nil {
		t.Fatal(err)
	}
	images, err := os.ReadFile(filepath.Join(env.root, "config", "default", "images.yaml"))
	if err != nil {
		t.Fatalf("read what tells kustomize where image names stand: %v", err)
	}
	kustomization := fmt.Sprintf(`apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [%s]
configurations: [images.yaml]
images:
  - {name: workpull/operator, newName: %s/operator, newTag: %s}
  - {name: workpull/workpull, newName: %s/workpull, newTag: %s}
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: workpull-operator, namespace: workpull-system}
      spec: {template: {spec: {nodeSelector: {%s: %s}}}}
`, base, env.prefix, env.tag, env.prefix, env.tag, hostname, safeNode)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{"kustomization.yaml": []byte(kustomization), "images.yaml": images} {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// operatorAvailable tells whether all replicas of the operator are available.
func operatorAvailable(ctx context.Context) error {
	var list appsv1.DeploymentList
	if err := env.api.List(ctx, &list, client.InNamespace(operatorNamespace), operatorLabels); err != nil {
		return err
	}
	if len(list.Items) != 1 {
		return fmt.Errorf("there are %d Deployments of the operator", len(list.Items))
	}
	d := list.Items[0]
	if d.Status.ObservedGeneration != d.Generation || d.Status.AvailableReplicas != *d.Spec.Replicas || d.Status.UpdatedReplicas != *d.Spec.Replicas {
		return fmt.Errorf("of %d replicas %d are updated and %d available", *d.Spec.Replicas, d.Status.UpdatedReplicas, d.Status.AvailableReplicas)
	}
	return nil
}

// operatorPods lists the operator's pods.
func operatorPods(ctx context.Context) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := env.api.List(ctx, &list, client.InNamespace(operatorNamespace), operatorLabels)
	return list.Items, err
}

// uninstallChart takes the operator away and waits until its pods are gone. The
// CRDs stay, and with them the objects of the users.
func uninstallChart(ctx context.Context, t testing.TB) {
	t.Helper()
	if _, err := run(ctx, env.helm, "-n", operatorNamespace, "uninstall", "workpull", "--wait", patience); err != nil {
		t.Fatalf("uninstall the operator: %v", err)
	}
	awaitNoOperator(ctx, t)
}

// removeChart leaves nothing of an installation by chart, so that another way
// can be taken.
func removeChart(ctx context.Context, t testing.TB) {
	t.Helper()
	if _, err := run(ctx, env.helm, "-n", operatorNamespace, "status", "workpull"); err == nil {
		uninstallChart(ctx, t)
	}
	if _, err := run(ctx, env.helm, "-n", operatorNamespace, "uninstall", "workpull-crds", "--ignore-not-found"); err != nil {
		t.Fatalf("uninstall the CRDs: %v", err)
	}
	deleteCRDs(ctx, t) // the chart keeps them
	if _, err := env.kubectl(ctx, "delete", "namespace", operatorNamespace, "--ignore-not-found", patience); err != nil {
		t.Fatalf("delete the operator's namespace: %v", err)
	}
}

func awaitNoOperator(ctx context.Context, t testing.TB) {
	t.Helper()
	eventually(t, "the uninstalled operator gone", func() error {
		pods, err := operatorPods(ctx)
		if err == nil && len(pods) > 0 {
			return fmt.Errorf("%d pods are left", len(pods))
		}
		return err
	})
}

// kill sends a signal to the first process of a pod's container, on its node.
// The time is from before the signal was sent.
func (w *world) kill(pod *corev1.Pod, signal string) time.Time {
	w.Helper()
	status := pod.Status.ContainerStatuses
	if len(status) != 1 {
		w.Fatalf("pod %s has %d containers, want 1", pod.Name, len(status))
	}
	id, ok := strings.CutPrefix(status[0].ContainerID, "containerd://")
	if !ok {
		w.Fatalf("container of pod %s is %q", pod.Name, status[0].ContainerID)
	}
	at := time.Now()
	_, err := env.onNode(w.ctx, pod.Spec.NodeName, "ctr", "--namespace", "k8s.io", "tasks", "kill", "--signal", signal, id)
	w.must(err, "signal the process of pod "+pod.Name)
	return at
}
