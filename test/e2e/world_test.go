//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/await"
)

// world is what one test works in: a namespace of its own, and a folder in which
// its workers write down what they do.
type world struct {
	testing.TB
	ctx     context.Context // ends after the cleanup; every request is bounded by itself
	ns      string
	records string
	history *history

	dumpFailure func()
	// pluginProgram is the path of the plug-in, once it is unpacked.
	pluginProgram string
	// workersWait says that deleteObjects has left workers that wait for a producer.
	workersWait bool
}

// poll is the pause after a condition that did not hold. The cluster needs the
// processor more than the tests do.
const poll = 50 * time.Millisecond

// waitsForProducer is what a draining worker logs if no producer has acknowledged its last outcomes.
const waitsForProducer = "waiting for a producer to confirm finished jobs"

// newWorld makes a namespace. After the test the namespace and all that is in it
// must go (S22). Before that, a failed test's state is written down.
func newWorld(t testing.TB, name string) *world {
	t.Helper()
	var suffix [2]byte
	_, _ = rand.Read(suffix[:]) // never fails
	return newWorldIn(t, fmt.Sprintf("e2e-%s-%s", name, hex.EncodeToString(suffix[:])))
}

// newWorldIn is newWorld for manifests that name their namespace.
func newWorldIn(t testing.TB, namespace string) *world {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	w := &world{TB: t, ctx: ctx, ns: namespace}
	w.records = filepath.Join(env.records, w.ns)
	w.must(os.MkdirAll(w.records, 0o755), "make the folder of records")
	w.must(os.Chmod(w.records, 0o777), "open the folder of records to the workers' user")
	w.create(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.ns}})
	w.history = watchPods(w)
	w.dumpFailure = sync.OnceFunc(func() { dump(w.ctx, w.TB, w.ns, w.history) })
	// Dumps the state when the namespace stays.
	t.Cleanup(func() { w.clean(func() {}) })
	for _, step := range []func(){w.deleteNamespace, w.deleteObjects, w.releaseAll} { // the last one runs first
		t.Cleanup(func() { w.clean(step) })
	}
	return w
}

// clean does one step of the cleanup, after it has written down the state at the
// first failure. The others are done whether or not this one fails.
func (w *world) clean(step func()) {
	w.Helper()
	if w.Failed() {
		w.dumpFailure()
		if os.Getenv("E2E_KEEP") != "" {
			return
		}
	}
	step()
}

// deleteObjects deletes pools and producers and waits until their pods are
// gone. A namespace that is deleted with pods in it is looked at again only
// after half of their grace period.
func (w *world) deleteObjects() {
	w.Helper()
	start := time.Now()
	for _, kind := range []client.Object{&v1alpha1.WorkerPool{}, &v1alpha1.Producer{}} {
		err := env.api.DeleteAllOf(w.ctx, kind, client.InNamespace(w.ns))
		if err != nil && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err) { // the kind may be uninstalled
			w.Errorf("delete the objects in %s: %v", w.ns, err)
		}
	}
	w.eventually("the pods of "+w.ns+" gone with their owners", func() error {
		var list corev1.PodList
		if err := env.api.List(w.ctx, &list, client.InNamespace(w.ns)); err != nil {
			return err
		}
		// A worker whose last outcomes its producer has not acknowledged waits for another, until the namespace is deleted.
		w.workersWait = len(list.Items) > 0
		list.Items = slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
			log, _ := env.pods.CoreV1().Pods(w.ns).GetLogs(pod.Name, &corev1.PodLogOptions{Container: v1alpha1.WorkerContainer}).DoRaw(w.ctx)
			return pod.DeletionTimestamp != nil && bytes.Contains(log, []byte(waitsForProducer))
		})
		if len(list.Items) > 0 {
			return fmt.Errorf("%d are left, among them %s", len(list.Items), list.Items[0].Name)
		}
		return nil
	})
	w.Logf("all pods of %s are gone %.1f s after their owners", w.ns, time.Since(start).Seconds())
}

// deleteNamespace deletes the namespace and waits until it is gone.
func (w *world) deleteNamespace() {
	w.Helper()
	// A claim has a finalizer. If Kubernetes finds one in the namespace, it looks again only five seconds later.
	claims := env.api.DeleteAllOf(w.ctx, &corev1.PersistentVolumeClaim{}, client.InNamespace(w.ns))
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.ns}}
	if err := errors.Join(claims, client.IgnoreNotFound(env.api.Delete(w.ctx, namespace))); err != nil {
		w.Errorf("delete namespace %s: %v", w.ns, err)
		return
	}
	start := time.Now()
	if w.workersWait {
		w.hurryNamespace()
	}
	awaitNoNamespace(w.TB, w.ns)
	w.Logf("namespace %s is gone after %.1f s", w.ns, time.Since(start).Seconds())
}

// hurryNamespace waits until the pods of the deleted namespace are gone, and then changes it, as
// docs/operate/troubleshooting.md advises. Kubernetes would look again only after half of their grace period.
func (w *world) hurryNamespace() {
	w.Helper()
	w.eventually("the pods of "+w.ns+" gone with their namespace", func() error {
		var list corev1.PodList
		if err := env.api.List(w.ctx, &list, client.InNamespace(w.ns)); err != nil || len(list.Items) == 0 {
			return err
		}
		return fmt.Errorf("%d are left, among them %s", len(list.Items), list.Items[0].Name)
	})
	_, _ = env.kubectl(w.ctx, "annotate", "namespace", w.ns, "retry=1") // fails if it is gone already
}

// awaitNoNamespace waits for the end of a namespace that is being deleted.
func awaitNoNamespace(t testing.TB, name string) {
	t.Helper()
	eventually(t, "namespace "+name+" gone", func() error {
		namespace := &corev1.Namespace{}
		switch err := env.api.Get(context.Background(), client.ObjectKey{Name: name}, namespace); {
		case apierrors.IsNotFound(err):
			return nil
		case err != nil:
			return err
		}
		return fmt.Errorf("it is %s; %s", namespace.Status.Phase, conditionsOf(namespace))
	})
}

func conditionsOf(n *corev1.Namespace) string {
	out := ""
	for _, c := range n.Status.Conditions {
		if c.Status == corev1.ConditionTrue {
			out += fmt.Sprintf("%s: %s; ", c.Type, c.Message)
		}
	}
	return out
}

// eventually fails the test unless the condition comes to hold; what says what is
// waited for.
func eventually(t testing.TB, what string, check func() error) {
	t.Helper()
	await.Until(t, what, func() error {
		err := check()
		if err != nil {
			time.Sleep(poll)
		}
		return err
	})
}

func (w *world) eventually(what string, check func() error) {
	w.Helper()
	eventually(w.TB, what, check)
}

// must fails the test on an error; doing says what was being done.
func (w *world) must(err error, doing string) {
	w.Helper()
	if err != nil {
		w.Fatalf("%s: %v", doing, err)
	}
}

func (w *world) create(objects ...client.Object) {
	w.Helper()
	for _, o := range objects {
		w.must(env.api.Create(w.ctx, o), fmt.Sprintf("create %T %s", o, o.GetName()))
	}
}

// get reads an object of the world's namespace.
func (w *world) get(name string, into client.Object) error {
	return env.api.Get(w.ctx, client.ObjectKey{Namespace: w.ns, Name: name}, into)
}

// update changes an object by a merge patch, so that concurrent writes to
// other fields do no harm.
func update[T client.Object](w *world, name string, object T, change func(T)) {
	w.Helper()
	w.must(w.get(name, object), "read "+name)
	before := object.DeepCopyObject().(client.Object)
	change(object)
	w.must(env.api.Patch(w.ctx, object, client.MergeFrom(before)), "change "+name)
}

func (w *world) kubectl(args ...string) string {
	w.Helper()
	out, err := env.kubectl(w.ctx, append([]string{"-n", w.ns}, args...)...)
	w.must(err, "run kubectl")
	return out
}
