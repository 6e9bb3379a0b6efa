package goaktcompat_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/discovery"
	"github.com/tochemey/goakt/v3/discovery/static"
	gerrors "github.com/tochemey/goakt/v3/errors"
	"github.com/tochemey/goakt/v3/log"
	"github.com/tochemey/goakt/v3/remote"
	goakttls "github.com/tochemey/goakt/v3/tls"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/testing/testport"
)

const (
	host  = "127.0.0.1"
	moved = "this version of GoAkt or Olric has no %s: find its new place, and change package goaktcompat"
)

func start(t *testing.T, system actor.ActorSystem) {
	require.NoError(t, system.Start(t.Context()))
	t.Cleanup(func() { require.NoError(t, system.Stop(context.Background())) })
}

// newSystem returns a system with remoting, which has not started.
func newSystem(t *testing.T, options ...actor.Option) actor.ActorSystem {
	config := remote.NewConfig(host, testport.Free(t, 1)[0], remote.WithCompression(remote.GzipCompression))
	system, err := actor.NewActorSystem("shop", append([]actor.Option{actor.WithLogger(log.DiscardLogger), actor.WithRemote(config)}, options...)...)
	require.NoError(t, err)
	return system
}

// connectOnce opens and closes a connection, and returns the address that it came from.
func connectOnce(t *testing.T, port int) string {
	connection, err := net.Dial("tcp", fmt.Sprint(host, ":", port))
	require.NoError(t, err)
	defer connection.Close()
	return connection.LocalAddr().String()
}

// recorder is an actor that notes each text with its sender.
type recorder struct{ texts chan string }

func (*recorder) PreStart(*actor.Context) error { return nil }
func (*recorder) PostStop(*actor.Context) error { return nil }
func (r *recorder) Receive(ctx *actor.ReceiveContext) {
	if m, ok := ctx.Message().(*wrapperspb.StringValue); ok {
		r.texts <- m.GetValue() + " from " + ctx.RemoteSender().Name() + " to " + ctx.Self().Name()
	}
}

func TestThePartsOfASystemAreFound(t *testing.T) {
	system := newSystem(t)
	start(t, system)
	require.NotNil(t, goaktcompat.RemotingServer(system), moved, "actorSystem.remoteServer with a method Serve")

	client := goaktcompat.RemotingClient(system)
	require.NotNil(t, client, moved, "actorSystem.remoting")
	require.Equal(t, remote.GzipCompression, client.Compression())

	watch := goaktcompat.DeathWatch(system)
	require.NotNil(t, watch, moved, "actorSystem.deathWatch")
	require.Equal(t, "GoAktDeathWatch", watch.Name())
}

func TestAMissingPartIsReported(t *testing.T) {
	other := &struct{ actor.ActorSystem }{}
	require.Nil(t, goaktcompat.RemotingServer(other))
	require.Nil(t, goaktcompat.RemotingClient(other))
	require.Nil(t, goaktcompat.DeathWatch(other))
	require.Nil(t, goaktcompat.RegistryConfig(other))
	require.False(t, goaktcompat.WrapAcceptedConns(other, make(peerRecorder)))
	require.False(t, goaktcompat.OnRegistryConnClosed(other, nil))
	require.ErrorContains(t, goaktcompat.RemoveActorName(t.Context(), other, "a"), "no known way")
	require.True(t, goaktcompat.MayPropagateContext(&struct{ remote.Remoting }{}))
	require.Nil(t, goaktcompat.TCPConn(&struct{ net.Conn }{}))
}

// listeningLog calls a function when the remoting server listens.
type listeningLog struct {
	log.Logger
	listening func()
}

func (l listeningLog) Infof(format string, _ ...any) {
	if format == goaktcompat.ListeningFormat {
		l.listening()
	}
}

// peerRecorder gets the address of each peer.
type peerRecorder chan string

func (p peerRecorder) Wrap(connection net.Conn) (net.Conn, error) {
	p <- connection.RemoteAddr().String()
	return connection, nil
}

func TestAWrapperGetsAcceptedConnections(t *testing.T) {
	var system actor.ActorSystem
	var logged, added bool
	peers := make(peerRecorder, 1)
	system = newSystem(t, actor.WithLogger(listeningLog{log.DiscardLogger, func() {
		logged, added = true, goaktcompat.WrapAcceptedConns(system, peers)
	}}))
	start(t, system)
	require.True(t, logged, moved, "log line "+goaktcompat.ListeningFormat)
	require.True(t, added, moved, "actorSystem.remoteServer.server.connWrappers")
	from := connectOnce(t, system.Port())
	require.Equal(t, from, await.Value(t, "the wrapper gets the connection", peers))
}

func TestAContextPropagatorIsFound(t *testing.T) {
	require.False(t, goaktcompat.MayPropagateContext(remote.NewRemoting()), moved, "remoting.contextPropagator")
	require.True(t, goaktcompat.MayPropagateContext(remote.NewRemoting(remote.WithRemotingContextPropagator(struct{ remote.ContextPropagator }{}))))
}

func TestTheTCPConnectionIsFoundBeneathTLSAndCompression(t *testing.T) {
	listener, err := net.Listen("tcp", host+":0")
	require.NoError(t, err)
	defer listener.Close()
	for _, compression := range []remote.Compression{remote.NoCompression, remote.GzipCompression, remote.ZstdCompression, remote.BrotliCompression} {
		for _, secure := range []*tls.Config{nil, {ServerName: "host", MinVersion: tls.VersionTLS13}} {
			client := remote.NewRemoting(remote.WithRemotingCompression(compression), remote.WithRemotingTLS(secure))
			connection, err := client.NetClient(host, listener.Addr().(*net.TCPAddr).Port).Get(t.Context())
			require.NoError(t, err)
			tcp := goaktcompat.TCPConn(connection)
			require.NotNil(t, tcp, moved, fmt.Sprintf("field raw in %T", connection))
			require.Equal(t, connection.LocalAddr(), tcp.LocalAddr())
			require.NoError(t, tcp.Close())
			client.Close()
		}
	}
}

func TestOneRequestReachesSeveralActors(t *testing.T) {
	system, texts := newSystem(t), make(chan string, 2)
	start(t, system)
	for _, name := range []string{"a", "b"} {
		_, err := system.Spawn(t.Context(), name, &recorder{texts})
		require.NoError(t, err)
	}
	envelope := func(text, from, to string) goaktcompat.Envelope {
		return goaktcompat.Envelope{
			From: address.New(from, "shop", host, 1), To: address.New(to, "shop", host, system.Port()),
			Messages: []proto.Message{wrapperspb.String(text)},
		}
	}
	client := remote.NewRemoting(remote.WithRemotingCompression(remote.GzipCompression))
	defer client.Close()
	tell := func(envelopes ...goaktcompat.Envelope) bool {
		request, err := goaktcompat.TellRequest(envelopes)
		require.NoError(t, err, moved, "internalpb.RemoteTellRequest with the known fields")
		response, err := client.NetClient(host, system.Port()).SendProto(t.Context(), request)
		require.NoError(t, err)
		return goaktcompat.TellSucceeded(response)
	}
	require.True(t, tell(envelope("1", "x", "a"), envelope("2", "y", "b")), moved, "internalpb.RemoteTellResponse")
	require.ElementsMatch(t, []string{"1 from x to a", "2 from y to b"}, []string{await.Value(t, "a text", texts), await.Value(t, "a text", texts)})
	require.False(t, tell(envelope("3", "x", "gone")))
}

// initializing is a discovery provider that calls a function in Initialize.
type initializing struct {
	discovery.Provider
	initialize func()
}

func (p initializing) Initialize() error {
	p.initialize()
	return p.Provider.Initialize()
}

func withTLS(t *testing.T) actor.Option {
	folder, authority := t.TempDir(), x509.NewCertPool()
	authority.AppendCertsFromPEM(testkeys.ServerCertificate(t, folder))
	pair, err := tls.LoadX509KeyPair(filepath.Join(folder, "tls.crt"), filepath.Join(folder, "tls.key"))
	require.NoError(t, err)
	config := &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: authority, MinVersion: tls.VersionTLS13}
	return actor.WithTLS(&goakttls.Info{ClientConfig: config, ServerConfig: config})
}

func TestTheRegistryOfAMemberIsFound(t *testing.T) {
	t.Setenv("HOME", t.TempDir()) // a member keeps a file there
	var system actor.ActorSystem
	var configured, observed bool
	ports, closed := testport.Free(t, 2), make(chan string, 100)
	provider := initializing{static.NewDiscovery(&static.Config{Hosts: []string{fmt.Sprint(host, ":", ports[0])}}), func() {
		config := goaktcompat.RegistryConfig(system)
		configured = config != nil && config.BindPort == ports[1]
		observed = goaktcompat.OnRegistryConnClosed(system, func(peer string, _ error) { closed <- peer })
	}}
	system = newSystem(t, withTLS(t), actor.WithCluster(actor.NewClusterConfig().WithDiscovery(provider).WithKinds(&recorder{}).
		WithDiscoveryPort(ports[0]).WithPeersPort(ports[1]).WithPartitionCount(7).WithMinimumPeersQuorum(1)))
	start(t, system)
	require.True(t, configured, moved, "actorSystem.cluster.server.config")
	require.True(t, observed, moved, "actorSystem.cluster.server.server.server.Server with mu and closed")
	from := connectOnce(t, ports[1])
	for peer := ""; peer != from; { // the registry also connects to itself
		peer = await.Value(t, "the end of the connection is reported", closed)
	}

	pid, err := system.Spawn(t.Context(), "a", &recorder{})
	require.NoError(t, err)
	await.Until(t, "the name is registered", func() error { _, err := system.RemoteActor(t.Context(), "a"); return err })
	require.NoError(t, goaktcompat.RemoveActorName(t.Context(), system, "a"), moved, "actorSystem.cluster with a method RemoveActor")
	_, err = system.RemoteActor(t.Context(), "a")
	require.ErrorIs(t, err, gerrors.ErrActorNotFound)
	require.True(t, pid.IsRunning())
}
