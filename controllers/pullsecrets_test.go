package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

func secrets(names ...string) []corev1.LocalObjectReference {
	var list []corev1.LocalObjectReference
	for _, name := range names {
		list = append(list, corev1.LocalObjectReference{Name: name})
	}
	return list
}

// The operator's pull secrets come and go with its setting, and the producer runs on.
func TestPullSecretsReachTheProducersAccountAndNotItsTemplate(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p := newProducer(ns, "jobs")
	create(t, p)
	key := client.ObjectKey{Namespace: ns, Name: "jobs-producer"}
	for _, setting := range [][]string{nil, {"one", "two"}, {"two"}, nil} {
		o, stop := operator(t, ns, setting...)
		quiet(t, o)
		var account corev1.ServiceAccount
		require.NoError(t, api.Get(t.Context(), key, &account))
		require.Equal(t, secrets(setting...), account.ImagePullSecrets)
		var deployment appsv1.Deployment
		require.NoError(t, api.Get(t.Context(), key, &deployment))
		require.EqualValues(t, 1, deployment.Generation, "the pod is not replaced")
		require.Empty(t, deployment.Spec.Template.Spec.ImagePullSecrets)
		stop()
	}
}

// A user may have written the account's list before the operator had the setting, and
// OpenShift adds a Secret to each account.
func TestPullSecretsOfSomebodyElseStayOnTheProducersAccount(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, stop := operator(t, ns, "registry")
	create(t, newProducer(ns, "jobs"))
	quiet(t, o)
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "jobs-producer"}}
	change(t, account, func(a *corev1.ServiceAccount) {
		a.ImagePullSecrets = append(a.ImagePullSecrets, corev1.LocalObjectReference{Name: "dockercfg"})
	})
	quiet(t, o)
	stop()
	for _, setting := range [][]string{{"other"}, nil} {
		o, stop := operator(t, ns, setting...)
		quiet(t, o)
		stop()
		require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(account), account))
		require.Equal(t, secrets("registry", "dockercfg"), account.ImagePullSecrets)
	}
}

// The API server gives a pod the pull secrets of its ServiceAccount only when the pod
// names none, so the operator names them too.
func TestPullSecretsReachTheWorkers(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	create(t, newProducer(ns, "jobs"),
		&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "default"}, ImagePullSecrets: secrets("account", "both")},
		&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "complete"}, ImagePullSecrets: secrets("both", "registry")},
		&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "strict",
			Annotations: map[string]string{"kubernetes.io/enforce-mountable-secrets": "true"}}, ImagePullSecrets: secrets("account")})
	pools := map[string]struct {
		edit func(*v1alpha1.WorkerPool)
		want []corev1.LocalObjectReference
	}{
		"attached": {func(*v1alpha1.WorkerPool) {}, secrets("account", "both", "registry")},
		"member":   {func(w *v1alpha1.WorkerPool) { w.Spec.Worker.Membership = v1alpha1.MembershipMember }, secrets("registry", "both")},
		"own":      {func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.ImagePullSecrets = secrets("own") }, secrets("own")},
		"agent": {func(w *v1alpha1.WorkerPool) {
			w.Spec.Template.Spec.ImagePullSecrets, w.Spec.Worker.Handler = secrets("own"), httpHandler(8080)
		}, secrets("own", "registry", "both")},
		"exec": {func(w *v1alpha1.WorkerPool) {
			w.Spec.Template.Spec.ImagePullSecrets, w.Spec.Worker.Handler = secrets("own"), execHandler("job")
		}, secrets("own", "registry", "both")},
		"complete":   {func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.ServiceAccountName = "complete" }, nil},
		"strict":     {func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.ServiceAccountName = "strict" }, nil},
		"no-account": {func(w *v1alpha1.WorkerPool) { w.Spec.Template.Spec.ServiceAccountName = "absent" }, secrets("registry", "both")},
	}
	for name, pool := range pools {
		w := newPool(ns, name, "jobs", 2)
		pool.edit(w)
		create(t, w)
	}
	o, stop := operator(t, ns, "registry", "both")
	quiet(t, o)
	for name, pool := range pools {
		for _, pod := range waitForPods(t, ns, name, name+"-0", name+"-1") {
			require.Equal(t, pool.want, pod.Spec.ImagePullSecrets, pod.Name)
		}
	}
	stop()

	o, _ = operator(t, ns) // the setting is taken back
	quiet(t, o)
	require.Zero(t, o.podCreates.Load()+o.podDeletes.Load(), "workers run on")
	change(t, newPool(ns, "attached", "", 0), func(w *v1alpha1.WorkerPool) { *w.Spec.Replicas = 3 })
	pods := waitForPods(t, ns, "attached", "attached-0", "attached-1", "attached-2")
	require.Empty(t, pods["attached-2"].Spec.ImagePullSecrets, "left to the API server")
}
