package node

import (
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

func startWithKeys(t *testing.T, role Role, folder string) *Node {
	t.Helper()
	ports := testport.Free(t, 3)
	s := &Settings{System: "workpull-test", PodIP: "127.0.0.1", RemotingPort: ports[0], GossipPort: ports[1], PeersPort: ports[2], TLSDir: folder}
	n, err := Start(await.Context(t), s, Options{Role: role, Logger: slog.New(slog.DiscardHandler), Kinds: []actor.Actor{&idle{}}, Peers: StaticPeers{}})
	require.NoError(t, err)
	t.Cleanup(func() { n.Stop(t.Context()) })
	return n
}

// A worker looks for the active one of several producers while its ready check still keeps it from spawning.
func TestProducerIsLocatedBeforeTheFirstSpawn(t *testing.T) {
	ring := testkeys.Rings(t, "shop/thumbs", 0)[0]
	for _, folder := range []string{"", testkeys.Write(t, t.TempDir(), ring.Worker, ring.Trust)} {
		producer, worker := startWithKeys(t, Attached, folder).System, startWithKeys(t, Attached, folder).System
		_, err := workpull.Spawn(t.Context(), producer, "thumbs", &idle{}, workpull.AsReliableWorkPullingProducer())
		require.NoError(t, err)
		await.Until(t, "the producer is found", func() error { return workpull.Locate(t.Context(), worker, producer.Host(), producer.Port(), "thumbs") })
	}
}

func TestGossipWithTLSWaitsForNoSilentMember(t *testing.T) {
	ring := testkeys.Rings(t, "shop/thumbs", 0)[0]
	n := startWithKeys(t, Producer, testkeys.Write(t, t.TempDir(), ring.Producer, ring.Trust))
	sender := goaktcompat.RegistryConfig(n.System).MemberlistConfig
	require.Equal(t, time.Second, sender.ProbeInterval)
	receiver := &memberlist.Config{BindAddr: "127.0.0.1", BindPort: testport.Free(t, 1)[0]}
	require.NoError(t, n.TLS.takeOverGossip(receiver))
	defer func() { require.NoError(t, receiver.Transport.Shutdown()) }()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer silent.Close()

	received := make(chan *memberlist.Packet, 1)
	go func() {
		for range 2 * maxPackets { // one after the other, these would take minutes
			_, _ = sender.Transport.WriteTo([]byte("lost"), silent.Addr().String())
		}
		received <- <-receiver.Transport.PacketCh()
	}()
	await.True(t, "a packet arrives", func() bool {
		_, _ = sender.Transport.WriteTo([]byte("pi\nng"), receiver.Transport.(*gossipTransport).listener.Addr().String())
		return len(received) > 0
	})
	packet := <-received
	require.Equal(t, "pi\nng", string(packet.Buf))
	require.Equal(t, sender.BindPort, packet.From.(*net.TCPAddr).Port)

	// A member starts again at its address.
	address := receiver.Transport.(*gossipTransport).listener.Addr()
	require.NoError(t, n.TLS.takeOverGossip(receiver))
	go func() { received <- <-receiver.Transport.PacketCh() }()
	await.True(t, "a packet arrives again", func() bool {
		_, _ = sender.Transport.WriteTo([]byte("ping"), address.String())
		return len(received) > 0
	})
}

func FuzzGossipPacket(f *testing.F) {
	for _, seed := range []string{"\x00\x1210.0.0.1:9001\nping", "\x00\x0e10.0.0.1:9001\n", "\x00\x09host\nping", "\xff\xff10.0.0.1:9001\nping"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data string) {
		if packet := readPacket(strings.NewReader(data)); packet != nil {
			require.NotEmpty(t, packet.Buf)
			require.LessOrEqual(t, len(packet.Buf), maxPacketBytes)
			require.Contains(t, data, "\n"+string(packet.Buf))
		}
	})
}
