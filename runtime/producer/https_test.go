package producer

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
)

func trusting(authorities ...[]byte) *tls.Config {
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost", NextProtos: []string{"h2", "http/1.1"}}
	for _, ca := range authorities {
		config.RootCAs.AppendCertsFromPEM(ca)
	}
	return config
}

// postOverTLS sends the whole request before it reads, and returns an error unless the answer has the code.
func postOverTLS(connection *tls.Conn, key string, size, code int) error {
	if _, err := fmt.Fprintf(connection, "POST /v1/jobs HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s", key, size, strings.Repeat("x", size)); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReader(connection), nil)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != code {
		return errors.New(response.Status)
	}
	return nil
}

func TestCertificateAndKeyAreReplacedWhileJobsArrive(t *testing.T) {
	t.Parallel()
	set, folder := guarded(t), t.TempDir()
	set[podenv.IntakeTLSDir] = folder
	first := testkeys.ServerCertificate(t, folder)
	r := withEcho(t, set)
	address, oldKey, newKey := strings.TrimPrefix(r.base, "http://"), keyOf("submit"), keyOf("next")
	kept, err := tls.Dial("tcp", address, trusting(first))
	require.NoError(t, err)
	defer kept.Close()
	require.Equal(t, "http/1.1", kept.ConnectionState().NegotiatedProtocol)
	post := func(key string, authorities ...[]byte) error {
		connection, err := tls.Dial("tcp", address, trusting(authorities...))
		if err != nil {
			return err
		}
		defer connection.Close()
		return postOverTLS(connection, key, 1, 202)
	}

	second := testkeys.ServerCertificate(t, folder)
	testkeys.Replace(t, set[podenv.APIKeysDir], "submit", []byte(oldKey+"\n"+newKey))
	var failures error
	await.Until(t, "the new certificate and key are in use", func() error {
		failures = errors.Join(failures, post(oldKey, first, second), postOverTLS(kept, oldKey, 1, 202))
		return post(newKey, second)
	})
	testkeys.Replace(t, folder, "tls.crt", []byte("broken"))
	testkeys.Replace(t, set[podenv.APIKeysDir], "submit", []byte(newKey))
	await.Until(t, "the old key is refused on an open connection", func() error {
		failures = errors.Join(failures, post(newKey, second))
		if !strings.Contains(r.logs.String(), "keeping the last good ones") {
			return errors.New("the broken certificate is not logged")
		}
		return postOverTLS(kept, oldKey, 1, 401)
	})
	require.NoError(t, failures)
	require.NoError(t, postOverTLS(kept, oldKey, 16<<20, 401))

	for _, size := range []int{1, 1 << 20} {
		require.Contains(t, r.call(t, "POST", "/v1/jobs", strings.Repeat("x", size)).problem(t).Wanted, "https://")
	}
	require.Equal(t, 1, strings.Count(r.logs.String(), "refused a connection: the client does not use TLS"))
}

func TestInvalidRenewalIsReportedUntilItIsRepaired(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, registry := t.TempDir(), prometheus.NewRegistry()
		testkeys.ServerCertificate(t, folder)
		_, err := loadHTTPS(folder, registry, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		invalid := func() float64 {
			time.Sleep(time.Second) // virtual; the files are read at most once a second
			families, err := registry.Gather()
			require.NoError(t, err)
			require.Equal(t, "workpull_intake_certificate_invalid", families[1].GetName())
			return families[1].GetMetric()[0].GetGauge().GetValue()
		}
		require.Zero(t, invalid())
		testkeys.Replace(t, folder, "tls.key", []byte("encrypted"))
		require.EqualValues(t, 1, invalid())
		require.EqualValues(t, 1, invalid())
		testkeys.ServerCertificate(t, folder)
		require.Zero(t, invalid())
	})
}

func TestExpiredCertificateIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		folder, registry, log := t.TempDir(), prometheus.NewRegistry(), &logs{}
		testkeys.ServerCertificate(t, folder)
		time.Sleep(25 * time.Hour)
		_, err := loadHTTPS(folder, registry, slog.New(slog.NewTextHandler(log, nil)))
		require.NoError(t, err)
		require.Contains(t, log.String(), "certificate has expired")
		families, err := registry.Gather()
		require.NoError(t, err)
		require.Equal(t, time.Now().Add(-time.Hour).Unix(), int64(families[0].GetMetric()[0].GetGauge().GetValue()))
	})
}
