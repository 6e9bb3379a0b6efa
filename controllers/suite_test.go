package controllers_test

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
)

// These tests run against a real API server. There is no kubelet, scheduler or
// controller manager: the tests set what those would.

var (
	apiConfig *rest.Config
	api       client.WithWatch // reads and writes without a cache, as an administrator
	etcdURL   string           // of the API server's storage
	apiMinor  int              // its version, such as 34

	// operatorUser is whom the operator runs as. It has the rights that
	// config/rbac/role.yaml gives, and no others.
	operatorUser = "system:serviceaccount:workpull-system:workpull-operator"
)

// often is the pause after a condition that did not hold. Eight tests ask the API
// server side by side.
const often = 20 * time.Millisecond

func TestMain(m *testing.M) {
	flag.Parse()
	// The tests wait for the API server more than they compute.
	if err := flag.Set("test.parallel", "8"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	code := m.Run()
	if err := stopAPIServer(); err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	os.Exit(code)
}

var stopAPIServer = func() error { return nil }

// startAPIServer starts the API server for the first test that needs it.
var startAPIServer = sync.OnceValue(func() error {
	environment := &envtest.Environment{
		CRDDirectoryPaths:     []string{filepath.Join("..", "config", "crd", "bases")},
		ErrorIfCRDPathMissing: true,
	}
	environment.ControlPlane.GetAPIServer().Configure().
		Append("enable-admission-plugins", "OwnerReferencesPermissionEnforcement").
		Set("enable-priority-and-fairness", "false") // no test needs its queues, which cost time at every request
	var err error
	if apiMinor, err = apitest.Minor(); err != nil {
		return err
	}
	if policyVersion() == "v1beta1" {
		environment.ControlPlane.GetAPIServer().Configure().
			Append("feature-gates", "MutatingAdmissionPolicy=true").Append("runtime-config", "admissionregistration.k8s.io/v1beta1=true")
	}
	// The server verifies a client's certificate at every request, which is a twelfth of its work. So the tests use a token.
	folder, err := os.MkdirTemp("", "workpull-token-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(folder) }() // the server reads it when it starts
	token, tokens := rand.Text(), filepath.Join(folder, "tokens.csv")
	if err := os.WriteFile(tokens, []byte(token+",admin,,system:masters\n"), 0o600); err != nil {
		return err
	}
	environment.ControlPlane.GetAPIServer().Configure().Set("token-auth-file", tokens)
	stop, err := apitest.Launch(environment)
	if err != nil {
		return err
	}
	stopAPIServer = stop
	etcdURL = environment.ControlPlane.Etcd.URL.String()
	apiConfig = rest.AnonymousClientConfig(environment.Config)
	apiConfig.BearerToken = token
	apiConfig.QPS, apiConfig.Burst = -1, -1
	if api, err = client.NewWithWatch(apiConfig, client.Options{Scheme: newScheme()}); err != nil {
		return fmt.Errorf("make a client: %w", err)
	}
	return grantRole()
})

// grantRole binds the generated role, as an installation does.
func grantRole() error {
	data, err := os.ReadFile(filepath.Join("..", "config", "rbac", "role.yaml"))
	if err != nil {
		return fmt.Errorf("read the operator's role: %w", err)
	}
	var role rbacv1.ClusterRole
	if err := yaml.UnmarshalStrict(data, &role); err != nil {
		return fmt.Errorf("parse the operator's role: %w", err)
	}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: operatorUser}},
	}
	for _, object := range []client.Object{&role, binding} {
		if err := api.Create(context.Background(), object); err != nil {
			return fmt.Errorf("grant the operator's role: %w", err)
		}
	}
	return nil
}

func newScheme() *runtime.Scheme {
	scheme, err := controllers.NewScheme()
	if err != nil {
		panic(err)
	}
	return scheme
}

// namespace makes a namespace for a test.
func namespace(t *testing.T) string {
	t.Helper()
	apitest.Need(t)
	require.NoError(t, startAPIServer())
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "t-"}}
	require.NoError(t, api.Create(t.Context(), ns))
	return ns.Name
}

func newProducer(ns, name string) *v1alpha1.Producer {
	p := &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	p.Spec.Queue.Memory = &v1alpha1.MemoryQueue{}
	return p
}

func newPool(ns, name, producer string, replicas int32) *v1alpha1.WorkerPool {
	w := &v1alpha1.WorkerPool{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	w.Spec.ProducerRef.Name = producer
	w.Spec.Replicas = ptr.To(replicas)
	w.Spec.Template.Spec.Containers = []corev1.Container{{Name: "worker", Image: "example.com/worker:1"}}
	return w
}

// create creates objects.
func create(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, o := range objects {
		require.NoError(t, api.Create(t.Context(), o))
	}
}

// change edits an object as a user does.
func change[T client.Object](t *testing.T, object T, edit func(T)) {
	t.Helper()
	require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(object), object))
	before := object.DeepCopyObject().(T)
	edit(object)
	require.NoError(t, api.Patch(t.Context(), object, client.MergeFrom(before)))
}

// complaints are what assert says about a condition that does not hold yet.
type complaints struct{ all []string }

func (c *complaints) Errorf(format string, args ...any) {
	c.all = append(c.all, fmt.Sprintf(format, args...))
}

// eventually waits until check has no complaint.
func eventually(t *testing.T, why string, check func(c *complaints)) {
	t.Helper()
	await.Until(t, why, func() error {
		var c complaints
		if check(&c); len(c.all) == 0 {
			return nil
		}
		time.Sleep(often)
		return errors.New(strings.Join(c.all, "\n"))
	})
}

// podsOf lists a pool's pods by name.
func podsOf(ctx context.Context, c assert.TestingT, ns, pool string) map[string]*corev1.Pod {
	var list corev1.PodList
	assert.NoError(c, api.List(ctx, &list, client.InNamespace(ns), client.MatchingLabels{v1alpha1.LabelPool: pool}))
	out := map[string]*corev1.Pod{}
	for i := range list.Items {
		out[list.Items[i].Name] = &list.Items[i]
	}
	return out
}

// waitForPods waits until the pool has exactly these pods, terminating ones
// marked by a trailing "!".
func waitForPods(t *testing.T, ns, pool string, want ...string) map[string]*corev1.Pod {
	t.Helper()
	var pods map[string]*corev1.Pod
	eventually(t, "pods "+strings.Join(want, " "), func(c *complaints) {
		pods = podsOf(t.Context(), c, ns, pool)
		got := []string{}
		for name, pod := range pods {
			if pod.DeletionTimestamp != nil {
				name += "!"
			}
			got = append(got, name)
		}
		assert.ElementsMatch(c, want, got)
	})
	return pods
}

// waitForCondition waits until the condition has status and reason, and
// returns its message.
func waitForCondition(t *testing.T, object client.Object, conditionType, want string) string {
	t.Helper()
	message := ""
	eventually(t, conditionType+" "+want, func(c *complaints) {
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(object), object))
		got := "absent"
		for _, condition := range conditionsOf(object) {
			if condition.Type == conditionType {
				got, message = string(condition.Status)+" "+condition.Reason, condition.Message
			}
		}
		assert.Equal(c, want, got)
	})
	return message
}

func conditionsOf(object client.Object) []metav1.Condition {
	switch o := object.(type) {
	case *v1alpha1.Producer:
		return o.Status.Conditions
	case *v1alpha1.WorkerPool:
		return o.Status.Conditions
	case *v1alpha1.WorkerBudget:
		return o.Status.Conditions
	case *unstructured.Unstructured:
		var typed v1alpha1.WorkerPoolStatus // as far as the other kinds have the same
		status, _, _ := unstructured.NestedMap(o.Object, "status")
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(status, &typed); err != nil {
			panic(err)
		}
		return typed.Conditions
	}
	return nil
}

// requireNoFinalizer fails when an object of the list has a finalizer, except
// for the API server's own.
func requireNoFinalizer(t *testing.T, list client.ObjectList) {
	t.Helper()
	require.NoError(t, meta.EachListItem(list, func(o runtime.Object) error {
		object := o.(client.Object)
		require.Empty(t, object.GetFinalizers(), "%T %s", object, object.GetName())
		return nil
	}))
}
