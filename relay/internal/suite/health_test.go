package suite

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func TestTheReportCountsWhileTheProducerIsDownOrFull(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, producer, health := open(t, false), relaytest.NewProducer(t, "--max-pending=20"), relaytest.NewHealth(t)
		producer.Kill()
		from.publish(message{id: "workpull:reserved", body: filler(1)})
		from.publish(numbered("mail", 30)...)
		startRelay(t, from, producer.URL, "--health-address", health.Address)

		down := health.Until(t, "the relay fails, and has counted", func(r relaystatus.Report) bool { return r.State == relaystatus.Failing && r.Waiting != nil })
		assert.Contains(t, down.Message, "connection refused")
		assert.EqualValues(t, []int64{31, 0, 0}, []int64{*down.Waiting, *down.SetAside, down.Relayed})
		alive, err := health.Send(t.Context(), http.MethodGet, relaystatus.LivenessPath, nil)
		require.NoError(t, err)
		assert.Equal(t, http.StatusOK, alive.Status)

		producer.Start(t)
		full := health.Until(t, "ten messages wait for room", func(r relaystatus.Report) bool {
			return r.State == relaystatus.ProducerFull && r.Waiting != nil && *r.Waiting == 10 && *r.SetAside == 1
		})
		assert.NotEmpty(t, full.Message)
		assert.EqualValues(t, 20, full.Relayed)
	})
}

func TestAnIdleRelayReportsThatItsProducerIsGone(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		producer, health := relaytest.NewProducer(t), relaytest.NewHealth(t)
		startRelay(t, open(t, false), producer.URL, "--health-address", health.Address)
		assert.Empty(t, health.Await(t, relaystatus.Working).Message)
		producer.Kill()
		assert.Contains(t, health.Await(t, relaystatus.Failing).Message, "the producer at "+producer.URL)
		producer.Start(t)
		assert.Empty(t, health.Await(t, relaystatus.Working).Message)
	})
}

func TestTheRelayFollowsTheFolderWithTheProducersCertificate(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		own, mounted := t.TempDir(), t.TempDir()
		certificate, key := selfSigned(t, "jobs.example.com")
		another, _ := selfSigned(t, "jobs.example.com")
		relaytest.Replace(t, own, "tls.crt", certificate)
		relaytest.Replace(t, own, "tls.key", key)
		relaytest.Replace(t, mounted, "tls.crt", another)
		from, producer := open(t, false), relaytest.NewProducer(t, "--intake-tls-dir="+own)
		from.publish(numbered("mail", 1)...)
		relay := startRelay(t, from, strings.Replace(producer.URL, "http:", "https:", 1), "--certificate-dir", mounted)
		relay.Log.Await(t, "is not the one in tls.crt")
		require.Equal(t, 1, from.left())
		relaytest.Replace(t, mounted, "tls.crt", certificate)
		awaitEmpty(t, from)
	})
}
