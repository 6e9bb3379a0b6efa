package trust_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/trust"
)

func config(identity, authorities []byte) *tls.Config {
	return trust.Config(func() (*trust.Keys, error) { return trust.Parse(identity, authorities) }, trust.Producer, trust.Worker)
}

// shake returns the error of the server's handshake.
func shake(t *testing.T, server, client *tls.Config) error {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	go func() {
		if c, err := tls.Dial("tcp", listener.Addr().String(), client); err == nil {
			_, _ = io.Copy(io.Discard, c)
			_ = c.Close()
		}
	}()
	c, err := listener.Accept()
	require.NoError(t, err)
	defer c.Close()
	return tls.Server(c, server).Handshake()
}

func TestOnlyKeysThatAreAtMostOneStepApartConnect(t *testing.T) {
	rings := testkeys.Rings(t, "shop/jobs", 4)
	for i, server := range rings {
		require.NoError(t, server.Check())
		for j, client := range rings {
			err := shake(t, config(server.Producer, server.Trust), config(client.Worker, client.Trust))
			require.Equal(t, max(i-j, j-i) <= 1, err == nil, "steps %d and %d: %v", i, j, err)
		}
	}
}

// A thief of the Secret can make the next step too, and need not check the server.
func TestThreeStepsReplaceAllThatHasLeaked(t *testing.T) {
	rings := testkeys.Rings(t, "shop/jobs", trust.Generations)
	forged, err := rings[0].Step("thief", time.Now())
	require.NoError(t, err)
	for step, ring := range rings {
		err := shake(t, config(ring.Producer, ring.Trust), config(forged.Worker, ring.Trust))
		require.Equal(t, step == trust.Generations, err != nil, "step %d: %v", step, err)
	}
}

func TestFilesAreReadOrRefusedByName(t *testing.T) {
	ring, other := testkeys.Rings(t, "shop/jobs", 0)[0], testkeys.Rings(t, "shop/mail", 0)[0]
	split := func(identity []byte) (certificate, key []byte) {
		at := bytes.Index(identity, []byte("-----BEGIN PRIVATE"))
		return identity[:at], identity[at:]
	}
	certificate, key := split(ring.Worker)
	_, otherKey := split(ring.Producer)
	windows := func(text []byte) []byte { return []byte("\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")) }
	ahead := func(d time.Duration) trust.Ring {
		r, err := trust.NewRing("shop/jobs", time.Now().Add(d))
		require.NoError(t, err)
		return r
	}
	early, tooEarly := ahead(12*time.Hour), ahead(48*time.Hour)
	for name, c := range map[string]struct {
		identity, authorities []byte
		want                  string
	}{
		"saved on Windows":       {slices.Concat(windows(key), windows(certificate)), windows(ring.Trust), ""},
		"no last line break":     {bytes.TrimSpace(ring.Worker), bytes.TrimSpace(ring.Trust), ""},
		"clock half a day late":  {early.Worker, early.Trust, ""},
		"clock two days late":    {tooEarly.Worker, tooEarly.Trust, "not yet valid"},
		"empty":                  {nil, ring.Trust, "identity.pem must have"},
		"no key":                 {certificate, ring.Trust, "identity.pem must have"},
		"key of another":         {slices.Concat(certificate, otherKey), ring.Trust, "does not match"},
		"CAs cut short":          {ring.Worker, ring.Trust[:100], "ca.pem must have at least one certificate"},
		"another Producer's CAs": {ring.Worker, other.Trust, `ca.pem must have the CA "shop/jobs`},
		"no role":                {ring.Next, ring.Trust, `wanted one of ["producer" "worker"]`},
		"too large":              {ring.Worker, make([]byte, 1<<20+1), "ca.pem must be a regular file of at most 1 MiB"},
	} {
		_, err := trust.Open(testkeys.Write(t, t.TempDir(), c.identity, c.authorities), slog.New(slog.DiscardHandler), clocktesting.NewFakeClock(time.Now()))
		if c.want == "" {
			require.NoError(t, err, name)
			continue
		}
		require.ErrorContains(t, err, c.want, name)
		require.NotContains(t, err.Error(), strings.Split(string(key), "\n")[2], name)
	}
}

func TestFolderKeepsTheLastGoodKeys(t *testing.T) {
	rings := testkeys.Rings(t, "shop/jobs", 2)
	first, last := rings[0], rings[2]
	var log strings.Builder
	path, clock := testkeys.Write(t, t.TempDir(), first.Producer, first.Trust), clocktesting.NewFakeClock(time.Now())
	folder, err := trust.Open(path, slog.New(slog.NewTextHandler(&log, nil)), clock)
	require.NoError(t, err)
	server := trust.Config(folder.Keys, trust.Worker).Clone()

	testkeys.Write(t, path, last.Producer, first.Trust) // one file is replaced before the other
	for range 3 {
		clock.Step(time.Second)
		require.NoError(t, shake(t, server, config(first.Worker, first.Trust)))
	}
	require.Equal(t, 1, strings.Count(log.String(), "keeping the last good ones"))

	testkeys.Write(t, path, last.Producer, last.Trust)
	clock.Step(time.Second)
	require.NoError(t, shake(t, server, config(last.Worker, last.Trust)))
	require.Contains(t, trust.Refusal(shake(t, server, config(first.Worker, last.Trust))), "its keys were replaced")
}

// The Secret is input: users and backup tools can change it. A Ring that passes the check must give a good next one.
func FuzzRing(f *testing.F) {
	ring, other := testkeys.Rings(f, "shop/jobs", 1)[1], testkeys.Rings(f, "shop/mail", 0)[0]
	f.Add(ring.Worker, ring.Trust, ring.Next)
	f.Add(ring.Worker, slices.Concat(ring.Trust, other.Trust), ring.Next)
	f.Add(ring.Worker, ring.Trust, ring.Worker)
	f.Add(ring.Worker, ring.Trust, append([]byte("\ufeff"), ring.Next...))
	f.Fuzz(func(t *testing.T, identity, authorities, next []byte) {
		changed := trust.Ring{Trust: authorities, Next: next, Producer: identity, Worker: identity}
		if changed.Check() != nil {
			return
		}
		stepped, err := changed.Step("shop/jobs", time.Now())
		require.NoError(t, err)
		require.NoError(t, stepped.Check())
		stepped.Worker = identity
		require.NoError(t, stepped.Check(), "the last certificate is still trusted")
	})
}
