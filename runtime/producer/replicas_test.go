package producer

import (
	"net"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/pgtest"
)

// replicas are the pods of one Producer, with a database and a Lease of their own.
type replicas struct {
	leases     coordinationclient.LeasesGetter
	lease, url string
}

func newReplicas(t *testing.T, api *rest.Config) *replicas {
	t.Helper()
	leases := coordinationclient.NewForConfigOrDie(api)
	lease, err := leases.Leases("default").Create(t.Context(), &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{GenerateName: "thumbs-"}}, metav1.CreateOptions{})
	require.NoError(t, err)
	return &replicas{leases: leases, lease: lease.Name, url: pgtest.Shared(t).Database(t)}
}

func (r *replicas) start(t *testing.T, name, database string, changes ...func(*process)) *running {
	t.Helper()
	p, pod := inProcess(t, settings(t, map[string]string{
		podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: database, podenv.Lease: r.lease,
		podenv.PodName: name, podenv.PodUID: "uid-of-" + name,
	}))
	p.leases = r.leases
	p.leaseDuration = time.Minute // it changes hands by what the test does, and not because a renewal is late
	for _, change := range changes {
		change(p)
	}
	pod.runs(t, p)
	return pod
}

// cable is one pod's way to the database. While cut is locked, connections stay open and nothing passes.
type cable struct {
	url string
	cut sync.RWMutex
}

func newCable(t *testing.T, database string) *cable {
	t.Helper()
	address, err := url.Parse(database)
	require.NoError(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:"+free(t))
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	target := address.Host
	address.Host = listener.Addr().String()
	c := &cable{url: address.String()}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			if err != nil {
				_ = client.Close()
				continue
			}
			go c.pass(client, server)
			go c.pass(server, client)
		}
	}()
	return c
}

func (c *cable) pass(from, to net.Conn) {
	defer to.Close()
	for buffer := make([]byte, 1<<16); ; {
		n, err := from.Read(buffer)
		c.cut.RLock()
		_, failed := to.Write(buffer[:n])
		c.cut.RUnlock()
		if err != nil || failed != nil {
			return
		}
	}
}
