//go:build e2e

package e2e

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestUninstall takes operator, objects and namespaces away in each order: no
// pod is left and no namespace gets stuck (S22).
func TestUninstall(t *testing.T) {
	t.Run("namespace first", func(t *testing.T) {
		needOperator(t)
		w := newWorld(t, "first")
		w.busy()
		w.deleteNamespace()
		uninstallChart(w.ctx, t)
	})
	t.Run("operator first", func(t *testing.T) {
		needOperator(t)
		objects, namespace := newWorld(t, "objects"), newWorld(t, "namespace")
		objects.busy()
		namespace.busy()
		uninstallChart(objects.ctx, t)

		// Without the operator, deleted objects take their pods along.
		objects.deleteObjects()
		namespace.deleteNamespace()

		// The next operator finds nothing to do.
		from := objects.history.mark(objects)
		needOperator(t)
		again := newWorld(t, "again")
		again.start(again.producer("jobs"), again.pool("workers", "jobs", 1))
		if events := objects.history.after(objects, from); len(events) != 0 {
			t.Errorf("after the operator came back: %d changes of pods in a namespace without objects, want none", len(events))
		}
	})
	t.Run("operator and namespace together", func(t *testing.T) {
		needOperator(t)
		w := newWorld(t, "together")
		w.busy()
		for _, name := range []string{operatorNamespace, w.ns} {
			w.must(env.api.Delete(w.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}), "delete namespace "+name)
		}
		awaitNoNamespace(t, w.ns)
		awaitNoNamespace(t, operatorNamespace)
		// What the chart made outside of its namespace is no release's any more.
		_, err := env.kubectl(w.ctx, "delete", "clusterroles,clusterrolebindings", "-l", "app.kubernetes.io/name=workpull")
		w.must(err, "delete what the chart left outside of the namespace")
		deleteCRDs(w.ctx, t)
	})
}

// busy starts a producer with attached workers and members, one of which runs a
// job that ends by itself.
func (w *world) busy() {
	w.Helper()
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2), w.pool("members", "jobs", 1, asMembers))
	in.submit("busy", work{Sleep: "3s"})
	w.awaitRun("busy", 1)
}

// deleteCRDs deletes the CRDs, which the charts keep, and all objects with them.
func deleteCRDs(ctx context.Context, t testing.TB) {
	t.Helper()
	_, err := env.kubectl(ctx, "delete", "crd", "--ignore-not-found", patience, "producers.workpull.dev", "workerpools.workpull.dev", "workerbudgets.workpull.dev")
	if err != nil {
		t.Fatalf("delete the CRDs: %v", err)
	}
}

func TestInstallByKustomize(t *testing.T) {
	ctx := t.Context()
	removeChart(ctx, t)
	dir := overlay(t)
	if _, err := env.kubectl(ctx, "apply", "-k", dir); err != nil {
		t.Fatal(err)
	}
	awaitOperator(t)
	// The pinned kustomize renders the same as the one in kubectl.
	rendered, err := run(ctx, env.kustomize, "build", dir)
	if err != nil {
		t.Fatal(err)
	}
	if out, err := runWith(ctx, rendered, env.cluster, "kubectl", "diff", "-f", "-"); err != nil {
		t.Errorf("kustomize build differs from what kubectl applied: %v %s", err, out)
	}

	w := newWorld(t, "kustomize")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2))
	ids := in.submitMany("job", 20, work{})
	in.awaitDone(ids...)
	w.ranOnce(ids...)

	// CRDs, operator and namespace in one command, with objects in use.
	if _, err := env.kubectl(ctx, "delete", "-k", dir, patience); err != nil {
		t.Errorf("uninstall: %v", err)
	}
	w.deleteObjects()
	awaitNoNamespace(t, operatorNamespace)
	out, err := env.kubectl(ctx, "get", "crd,clusterroles,clusterrolebindings", "-l", "app.kubernetes.io/name=workpull", "-o", "name")
	if err != nil || out != "" {
		t.Errorf("want nothing left of the installation, got %q, %v", out, err)
	}
}
