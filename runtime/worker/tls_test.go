package worker_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/trust"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/runtime/worker"
)

// sharedLog is a log that a test reads while a process writes it.
type sharedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *sharedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *sharedLog) count(text string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Count(l.text.String(), text)
}

func (l *sharedLog) logger() *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

func clientWith(identity, authorities []byte) *tls.Config {
	return trust.Config(func() (*trust.Keys, error) { return trust.Parse(identity, authorities) }, trust.Producer, trust.Worker)
}

// requireRefusal connects, with TLS unless config is nil. A refused TLS client learns it with its first read.
func requireRefusal(t *testing.T, port string, config *tls.Config) {
	t.Helper()
	connection, err := net.Dial("tcp", "127.0.0.1:"+port)
	require.NoError(t, err)
	defer connection.Close()
	require.NoError(t, connection.SetDeadline(time.Now().Add(await.Patience)))
	if config != nil {
		_, err = tls.Client(connection, config).Read(make([]byte, 1))
		require.ErrorContains(t, err, "certificate")
		return
	}
	_, err = io.WriteString(connection, "PING\r\n")
	require.NoError(t, err)
	_, err = io.ReadAll(connection)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the server ends the connection")
}

func TestEveryPortRefusesStrangersAndLogsWhy(t *testing.T) {
	inCluster(t)
	parallel(t)
	ours, theirs := testkeys.Rings(t, "shop/thumbs", 0)[0], testkeys.Rings(t, "shop/mail", 0)[0]
	var producerLog, memberLog sharedLog
	f := newLoggedFarm(t, map[string]string{
		podenv.TLSDir: testkeys.Write(t, t.TempDir(), ours.Producer, ours.Trust), podenv.ControlPort: free(t),
	}, producerLog.logger())
	member := f.worker(map[string]string{
		podenv.TLSDir: testkeys.Write(t, t.TempDir(), ours.Worker, ours.Trust), podenv.Membership: podenv.MembershipMember,
		podenv.GossipPort: free(t), podenv.PeersPort: free(t), node.Seeds: "127.0.0.1:" + f.ports[podenv.GossipPort],
		podenv.ProducerHost: "", // so it finds the producer by gossip and the registry
	})
	f.run(func(context.Context, *worker.Job) error { return nil }, member, worker.WithLogger(memberLog.logger()))
	becomesReady(t, member)
	linked(t, member, 1)
	require.Zero(t, producerLog.count("refused a connection")+memberLog.count("refused a connection"))

	strangers := map[string]*tls.Config{
		"the client does not use TLS":                                              nil,
		"the client has no certificate":                                            {InsecureSkipVerify: true},
		"the certificate is of another Producer, or its keys were replaced":        clientWith(theirs.Producer, ours.Trust),
		"the client does not trust our certificate; it may be of another Producer": clientWith(theirs.Worker, theirs.Trust),
	}
	refuses := func(log *sharedLog, name, port, reason string, config *tls.Config) {
		const attempts = 5
		for range attempts {
			requireRefusal(t, port, config)
		}
		line := fmt.Sprintf(`refused a connection: %s" port=%s from=127.0.0.1:`, reason, name)
		await.True(t, line, func() bool { return log.count(line) > 0 })
		require.Less(t, log.count(line), attempts-2, "one line a minute")
	}
	for name, setting := range map[string]string{
		podenv.RemotingPortName: podenv.RemotingPort, podenv.GossipPortName: podenv.GossipPort, podenv.PeersPortName: podenv.PeersPort,
		podenv.LinkPortName: podenv.LinkPort, "control": podenv.ControlPort,
	} {
		for reason, config := range strangers {
			refuses(&producerLog, name, f.ports[setting], reason, config)
			if setting != podenv.LinkPort && setting != podenv.ControlPort {
				refuses(&memberLog, name, member[setting], reason, config)
			}
		}
	}
	refuses(&producerLog, "control", f.ports[podenv.ControlPort], "the certificate has the wrong role", clientWith(ours.Worker, ours.Trust))
	packets, err := net.ListenPacket("udp", "127.0.0.1:"+f.ports[podenv.GossipPort])
	require.NoError(t, err, "gossip takes no UDP")
	require.NoError(t, packets.Close())

	f.post("a", "")
	f.becomes("a", producer.Done)
}

func TestWorkerWithoutTheKeysSaysSoAndGetsJobsWithThem(t *testing.T) {
	parallel(t)
	ours, theirs := testkeys.Rings(t, "shop/thumbs", 0)[0], testkeys.Rings(t, "shop/mail", 0)[0]
	f := newFarm(t, map[string]string{podenv.TLSDir: testkeys.Write(t, t.TempDir(), ours.Producer, ours.Trust)})
	f.post("a", "")
	folder := testkeys.Write(t, t.TempDir(), theirs.Worker, theirs.Trust)
	for keys, want := range map[string]string{"": "this producer requires mutual TLS", folder: `its CA is "shop/thumbs`} {
		environment := f.worker(map[string]string{podenv.TLSDir: keys})
		f.run(func(context.Context, *worker.Job) error { return nil }, environment)
		await.Until(t, want, func() error {
			if _, why := ready(environment); !strings.Contains(why, want) {
				return fmt.Errorf("the worker says %q", why)
			}
			return nil
		})
	}
	f.becomes("a", producer.Waiting)

	testkeys.Write(t, folder, ours.Worker, ours.Trust)
	f.becomes("a", producer.Done)
	require.Len(t, f.status().Workers, 1)

	err := worker.Run(t.Context(), func(context.Context, *worker.Job) error { return nil },
		worker.WithEnvironment(f.worker(map[string]string{podenv.TLSDir: t.TempDir()})))
	require.ErrorContains(t, err, "identity.pem: no such file")
	require.Equal(t, 2, node.ExitCode(err))
}
