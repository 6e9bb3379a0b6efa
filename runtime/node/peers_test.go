package node_test

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	internal "github.com/workpull/operator/runtime/internal/node"
	"github.com/workpull/operator/runtime/node"
)

// The members of a cluster, as a real API server tells of them (S19: a pod
// that has finished is no member, whatever its address).
func TestPodPeers(t *testing.T) {
	config := apitest.Start(t)
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	ctx := context.Background()

	member := func(producer, component string) map[string]string {
		return map[string]string{
			"workpull.dev/producer": producer, "workpull.dev/membership": "Member", "app.kubernetes.io/component": component,
		}
	}
	create := func(name, ip string, phase corev1.PodPhase, labels map[string]string, change ...func(*corev1.Pod)) *corev1.Pod {
		t.Helper()
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default", Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "worker", Image: "none"}}},
		}
		for _, f := range change {
			f(pod)
		}
		pod, err := client.CoreV1().Pods("default").Create(ctx, pod, metav1.CreateOptions{})
		require.NoError(t, err)
		if ip != "" {
			for one := range strings.SplitSeq(ip, ",") {
				pod.Status.PodIPs = append(pod.Status.PodIPs, corev1.PodIP{IP: one})
			}
			pod.Status.Phase, pod.Status.PodIP = phase, pod.Status.PodIPs[0].IP
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
			pod, err = client.CoreV1().Pods("default").UpdateStatus(ctx, pod, metav1.UpdateOptions{})
			require.NoError(t, err)
		}
		return pod
	}
	namedPort := func(pod *corev1.Pod) {
		pod.Spec.Containers[0].Ports = []corev1.ContainerPort{{Name: "gossip", ContainerPort: 9101}}
	}
	create("producer", "10.0.0.1", corev1.PodRunning, member("thumbs", "producer"), namedPort)
	// The operator tells the program its port, whatever the container lists under the name.
	told := func(arguments ...string) func(*corev1.Pod) {
		return func(pod *corev1.Pod) {
			namedPort(pod)
			pod.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "WORKPULL_GOSSIP_PORT", Value: "9001"}}
			pod.Spec.Containers[0].Args = arguments
		}
	}
	create("misnamed", "10.0.0.9", corev1.PodRunning, member("thumbs", "worker"), told())
	create("by-flag", "10.0.0.10", corev1.PodRunning, member("thumbs", "producer"), told("producer", "--gossip-port=9101"))
	create("not-ready", "10.0.0.2", corev1.PodRunning, member("thumbs", "worker"))
	// The worker runs since second 100, and the pod is not ready since the given one.
	runs := func(name, ip string, unreadySince int64, ready bool, others ...corev1.ContainerStatus) {
		pod := create(name, ip, corev1.PodRunning, member("thumbs", "worker"))
		state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Unix(100, 0)}}
		pod.Status.ContainerStatuses = append([]corev1.ContainerStatus{{Name: "worker", State: state, Ready: ready}}, others...)
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.ContainersReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.Unix(unreadySince, 0)}}
		_, err := client.CoreV1().Pods("default").UpdateStatus(ctx, pod, metav1.UpdateOptions{})
		require.NoError(t, err)
	}
	runs("lost-its-producer", "10.0.0.13", 200, false)
	runs("agent-down", "10.0.0.14", 200, true, corev1.ContainerStatus{Name: "workpull-agent"})
	runs("never-ready", "10.0.0.15", 99, false)
	runs("sidecar-down", "10.0.0.16", 99, true)
	create("no-address", "", "", member("thumbs", "worker"))
	create("ipv6-first", "fd00::11,10.0.0.11", corev1.PodRunning, member("thumbs", "worker"))
	create("ipv6-only", "fd00::12", corev1.PodRunning, member("thumbs", "worker"))
	create("self", "fd00::3,10.0.0.3", corev1.PodRunning, member("thumbs", "worker"))
	create("failed", "10.0.0.4", corev1.PodFailed, member("thumbs", "worker"))
	create("succeeded", "10.0.0.5", corev1.PodSucceeded, member("thumbs", "worker"))
	create("other-producer", "10.0.0.6", corev1.PodRunning, member("videos", "worker"))
	create("attached", "10.0.0.7", corev1.PodRunning, map[string]string{"workpull.dev/producer": "thumbs"})
	create("terminating", "10.0.0.8", corev1.PodRunning, member("thumbs", "worker"), func(pod *corev1.Pod) {
		pod.Finalizers = []string{"test.workpull.dev/hold"}
	})
	require.NoError(t, client.CoreV1().Pods("default").Delete(ctx, "terminating", metav1.DeleteOptions{}))

	peers := &node.PodPeers{Client: client, Namespace: "default", Producer: "thumbs", Self: "10.0.0.3", GossipPort: 9001}
	found, err := peers.List(ctx)
	require.NoError(t, err)
	require.ElementsMatch(t, []node.Peer{
		{Gossip: "10.0.0.1:9101", Producer: true},
		{Gossip: "10.0.0.2:9001"},
		{Gossip: "10.0.0.9:9001"},
		{Gossip: "10.0.0.13:9001", Joined: true},
		{Gossip: "10.0.0.14:9001"},
		{Gossip: "10.0.0.15:9001"},
		{Gossip: "10.0.0.16:9001", Joined: true},
		{Gossip: "10.0.0.11:9001"},
		{Gossip: "10.0.0.10:9101", Producer: true},
	}, found)

	canceled, cancel := context.WithCancel(ctx)
	cancel()
	_, err = peers.List(canceled)
	require.ErrorContains(t, err, "list pods with labels")

	t.Run("a pod finds the same with the token of its ServiceAccount", func(t *testing.T) {
		address, err := url.Parse(config.Host)
		require.NoError(t, err)
		t.Setenv("KUBERNETES_SERVICE_HOST", address.Hostname())
		t.Setenv("KUBERNETES_SERVICE_PORT", address.Port())
		account := t.TempDir()
		mount := func(name, text string) {
			require.NoError(t, os.WriteFile(filepath.Join(account, name), []byte(text), 0o600))
		}
		mount("token", "expired")
		server, err := internal.FindAPIServer(account)
		require.NoError(t, err)
		peers := &internal.PodPeers{ListPods: server.ListPods, Namespace: "default", Producer: "thumbs", Self: "10.0.0.3", GossipPort: 9001}

		_, err = peers.List(ctx)
		require.ErrorContains(t, err, "failed to verify certificate")

		mount("ca.crt", string(config.CAData))
		_, err = peers.List(ctx)
		require.ErrorContains(t, err, "401 Unauthorized")

		mount("token", newAccount(t, client, "stranger"))
		_, err = peers.List(ctx)
		require.ErrorContains(t, err, `403 Forbidden: pods is forbidden: User "system:serviceaccount:default:stranger" cannot list`)

		mount("token", newAccount(t, client, "member", rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"pods"}, Verbs: []string{"list"}}))
		var same []node.Peer
		await.Until(t, "the role takes effect", func() error {
			same, err = peers.List(ctx)
			return err
		})
		require.Equal(t, found, same)
	})
}

// newAccount creates a ServiceAccount with permissions, and returns its token.
func newAccount(t *testing.T, client kubernetes.Interface, name string, rules ...rbacv1.PolicyRule) string {
	t.Helper()
	ctx, meta, accounts := t.Context(), metav1.ObjectMeta{Name: name}, client.CoreV1().ServiceAccounts("default")
	_, err := accounts.Create(ctx, &corev1.ServiceAccount{ObjectMeta: meta}, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = client.RbacV1().Roles("default").Create(ctx, &rbacv1.Role{ObjectMeta: meta, Rules: rules}, metav1.CreateOptions{})
	require.NoError(t, err)
	_, err = client.RbacV1().RoleBindings("default").Create(ctx, &rbacv1.RoleBinding{
		ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: name}, Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Name: name}},
	}, metav1.CreateOptions{})
	require.NoError(t, err)
	token, err := accounts.CreateToken(ctx, name, &authenticationv1.TokenRequest{}, metav1.CreateOptions{})
	require.NoError(t, err)
	return token.Status.Token
}
