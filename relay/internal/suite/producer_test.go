package suite

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func TestAClosedProducerTakesMessagesOnlyWithTheRightKey(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, folder := open(t, false), t.TempDir()
		write := func(name, text string) string { return relaytest.Replace(t, folder, name, text) }
		const secret = "0123456789abcdefghijklmnopqrstuvwxyz"
		certificate, key := selfSigned(t, "127.0.0.1")
		ca := write("tls.crt", certificate)
		write("tls.key", key)
		submitKey, readKey := write("submit", "submit-"+secret+"\n"), write("read", "read-"+secret+"\n")
		callers := write("callers.json", `[{"apiKey":"submit","roles":["Submit"]},{"apiKey":"read","roles":["Read"]}]`)
		producer := relaytest.NewProducer(t, "--intake-tls-dir="+folder, "--api-keys-dir="+folder, "--callers-file="+callers)
		url := strings.Replace(producer.URL, "http:", "https:", 1)
		messages := numbered("mail", 5)

		for _, c := range []struct {
			cause string
			flags []string
		}{
			{"unknown authority", []string{"--token-file", submitKey}},
			{"no credentials", []string{"--ca-file", ca}},
			{"the API key is unknown", []string{"--ca-file", ca, "--token-file", write("wrong", "wrong-"+secret)}},
			{"does not have the role Submit", []string{"--ca-file", ca, "--token-file", readKey}},
		} {
			// The source is empty, so the relay must find the fault without a message.
			health := relaytest.NewHealth(t)
			relay := startRelay(t, from, url, append(c.flags, "--health-address", health.Address)...)
			require.Contains(t, health.Await(t, relaystatus.Failing).Message, c.cause)
			terminate(t, relay)
			require.Contains(t, relay.Log.String(), c.cause)
			require.NotContains(t, relay.Log.String(), secret)
			require.NotContains(t, relay.Log.String(), "the relay is working")
		}

		from.publish(messages...)
		token := write("token", "read-"+secret)
		relay := startRelay(t, from, url, "--ca-file", ca, "--token-file", token)
		relay.Log.Await(t, "does not have the role Submit")
		require.Equal(t, len(messages), from.left())
		write("token", "submit-"+secret)
		awaitEmpty(t, from)
		require.ElementsMatch(t, idsOf(messages), producer.IDs(t))
	})
}

// selfSigned returns a certificate for a name or an IP address, and its key, in PEM.
func selfSigned(t *testing.T, host string) (certificate, key string) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{host}, NotAfter: time.Now().Add(time.Hour), Subject: pkix.Name{CommonName: host}}
	if ip := net.ParseIP(host); ip != nil {
		template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	require.NoError(t, err)
	der, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	return encode("CERTIFICATE", signed), encode("PRIVATE KEY", der)
}

func TestAMemoryQueueGetsNoMessage(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, producer := open(t, false), relaytest.NewProducer(t, "--queue=memory")
		from.publish(numbered("mail", 5)...)
		relay := startRelay(t, from, producer.URL)
		relay.Log.Await(t, "queue is in memory")
		terminate(t, relay)
		require.Equal(t, 5, from.left())
		require.Empty(t, producer.IDs(t))
	})
}

// A relay that is stopped may stay away for longer than the producer knows an id.
func TestSIGTERMLeavesNoMessageWhoseJobIsStored(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, producer := open(t, false), relaytest.NewProducer(t)
		messages, tap := numbered("mail", 200), newTap(t, producer)
		relay := tap.startRelay(from)
		batch := tap.catch(stored, func() { from.publish(messages...) })
		relay.Signal(syscall.SIGTERM)
		time.Sleep(100 * time.Millisecond) // gives a faulty relay the time to exit; a correct one passes with any pause
		batch.release()
		require.Zero(t, relay.Wait(t), relay.Log)
		unstored := len(messages) - len(producer.IDs(t))
		await.True(t, "the server has carried out the relay's removals", func() bool { return from.left() <= unstored })
		require.Equal(t, unstored, from.left())
	})
}
