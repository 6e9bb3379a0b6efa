package suite

import (
	"crypto/x509"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/relay/internal/relaytest"
)

func TestAClosedProducerTakesMessagesOnlyWithTheRightKey(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, folder := open(t, false), t.TempDir()
		write := func(name, text string) string {
			path := filepath.Join(folder, name)
			require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
			return path
		}
		const secret = "0123456789abcdefghijklmnopqrstuvwxyz"
		certificate, key := loopbackCertificate(t)
		ca := write("tls.crt", certificate)
		write("tls.key", key)
		submitKey, readKey := write("submit", "submit-"+secret+"\n"), write("read", "read-"+secret+"\n")
		callers := write("callers.json", `[{"apiKey":"submit","roles":["Submit"]},{"apiKey":"read","roles":["Read"]}]`)
		producer := relaytest.NewProducer(t, "--intake-tls-dir="+folder, "--api-keys-dir="+folder, "--callers-file="+callers)
		url := strings.Replace(producer.URL, "http:", "https:", 1)
		messages := numbered("mail", 5)
		from.publish(messages...)

		for _, c := range []struct {
			cause string
			flags []string
		}{
			{"unknown authority", []string{"--token-file", submitKey}},
			{"no credentials", []string{"--ca-file", ca}},
			{"the API key is unknown", []string{"--ca-file", ca, "--token-file", write("wrong", "wrong-"+secret)}},
			{"does not have the role Submit", []string{"--ca-file", ca, "--token-file", readKey}},
		} {
			relay := startRelay(t, from, url, c.flags...)
			relay.Log.Await(t, "cannot relay messages")
			terminate(t, relay)
			require.Contains(t, relay.Log.String(), c.cause)
			require.NotContains(t, relay.Log.String(), secret)
			require.Equal(t, len(messages), from.left(), c.cause)
		}

		startRelay(t, from, url, "--ca-file", ca, "--token-file", submitKey)
		awaitEmpty(t, from)
		require.ElementsMatch(t, idsOf(messages), producer.IDs(t))
	})
}

// loopbackCertificate returns the self-signed certificate of package httptest and its key, in PEM.
func loopbackCertificate(t *testing.T) (certificate, key string) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	der, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	return encode("CERTIFICATE", server.Certificate().Raw), encode("PRIVATE KEY", der)
}

func TestAMemoryQueueGetsNoMessage(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, producer := open(t, false), relaytest.NewProducer(t, "--queue=memory")
		from.publish(numbered("mail", 5)...)
		relay := startRelay(t, from, producer.URL)
		relay.Log.Await(t, "its queue is in memory")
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
		require.Equal(t, len(messages)-len(producer.IDs(t)), from.left())
	})
}
