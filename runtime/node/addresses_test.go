package node_test

import (
	"fmt"
	"net/netip"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/node"
)

// book has the live pods that have an address.
type book struct {
	mu    sync.Mutex
	pods  map[string][]netip.Addr
	lists int
}

func (*book) Begin() {}
func (*book) Lost()  {}

func (b *book) Listed() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lists++
}

func (b *book) See(uid string, addresses []netip.Addr, proxy bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if delete(b.pods, uid); !proxy && len(addresses) > 0 {
		b.pods[uid] = addresses
	}
}

func (b *book) Forget(uid string) { b.See(uid, nil, false) }

func (b *book) gets(t *testing.T, pods int) {
	t.Helper()
	await.Until(t, "the book has the live pods", func() error {
		b.mu.Lock()
		defer b.mu.Unlock()
		if len(b.pods) != pods || b.lists != 1 {
			return fmt.Errorf("it has %d after %d lists, wanted %d after one", len(b.pods), b.lists, pods)
		}
		return nil
	})
}

func TestAddressesOfTheLivePodsOfANamespace(t *testing.T) {
	many := 10_000
	if testing.Short() {
		many = 3
	}
	config := apitest.Start(t)
	config.QPS = -1
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	pods := client.CoreV1().Pods("default")
	run := func(n int, hostNetwork bool) (*corev1.Pod, error) {
		pod, err := pods.Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("pod-", n)},
			Spec:       corev1.PodSpec{NodeName: "node1", HostNetwork: hostNetwork, Containers: []corev1.Container{{Name: "web", Image: "none"}}},
		}, metav1.CreateOptions{})
		if err != nil {
			return nil, err
		}
		pod.Status.Phase, pod.Status.PodIPs = corev1.PodRunning, []corev1.PodIP{{IP: fmt.Sprintf("2001:db8::%x", n+1)}}
		return pods.UpdateStatus(t.Context(), pod, metav1.UpdateOptions{})
	}
	var creating errgroup.Group
	creating.SetLimit(16)
	for n := range many {
		creating.Go(func() error { _, err := run(n, false); return err })
	}
	require.NoError(t, creating.Wait())

	b := &book{pods: map[string][]netip.Addr{}}
	go node.NewPods(client.CoreV1(), "default", quiet()).Addresses(t.Context(), "jobs", b)
	b.gets(t, many)

	_, err = run(many, true)
	require.NoError(t, err)
	late, err := run(many+1, false)
	require.NoError(t, err)
	b.gets(t, many+1)

	late.Status.Phase = corev1.PodSucceeded
	_, err = pods.UpdateStatus(t.Context(), late, metav1.UpdateOptions{})
	require.NoError(t, err)
	require.NoError(t, pods.Delete(t.Context(), "pod-0", metav1.DeleteOptions{})) // it still runs
	require.NoError(t, pods.Delete(t.Context(), "pod-1", *metav1.NewDeleteOptions(0)))
	b.gets(t, many-1)
}
