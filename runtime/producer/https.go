package producer

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/runtime/internal/pace"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/podenv"
)

// https is the TLS of the intake. A nil *https stands for plain HTTP.
type https struct {
	config   *tls.Config
	logger   *slog.Logger
	refusals *pace.Log
}

// loadHTTPS returns nil without a folder, and a *node.SettingError for bad files.
func loadHTTPS(folder string, registry prometheus.Registerer, logger *slog.Logger) (*https, error) {
	if folder == "" {
		return nil, nil
	}
	certificate, err := reread.Open("the intake's certificate and key",
		func(read reread.ReadFile) (*tls.Certificate, error) { return loadCertificate(folder, read, logger) }, logger, clock.RealClock{})
	if err != nil {
		return nil, &node.SettingError{Setting: podenv.IntakeTLSDir, Cause: err.Error()}
	}
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "workpull_intake_certificate_expiry_timestamp_seconds", Help: "When the certificate that the intake serves expires, in seconds since 1970. Absent without `intake.tls`.",
	}, func() float64 { return float64(certificate.Get().Leaf.NotAfter.Unix()) }))
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "workpull_intake_certificate_invalid",
		Help: "1 if the Secret's certificate or key is invalid. The intake serves the last good one, and cannot restart. Absent without `intake.tls`.",
	}, func() float64 {
		if certificate.Stale() {
			return 1
		}
		return 0
	}))
	return &https{logger: logger, refusals: pace.New(clock.RealClock{}), config: &tls.Config{
		MinVersion:     tls.VersionTLS12,
		NextProtos:     []string{"http/1.1", "http/1.0"}, // the type connections expects one request at a time
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certificate.Get(), nil },
	}}, nil
}

func loadCertificate(folder string, read reread.ReadFile, logger *slog.Logger) (*tls.Certificate, error) {
	chain, chainErr := read(filepath.Join(folder, corev1.TLSCertKey))
	key, keyErr := read(filepath.Join(folder, corev1.TLSPrivateKeyKey))
	if err := errors.Join(chainErr, keyErr); err != nil {
		return nil, err
	}
	pair, err := tls.X509KeyPair(bytes.ReplaceAll(chain, []byte(byteOrderMark), nil), bytes.ReplaceAll(key, []byte(byteOrderMark), nil))
	if err != nil {
		return nil, fmt.Errorf("tls.crt and tls.key must be PEM in UTF-8, with the server's certificate first and its key unencrypted: %w", err)
	}
	logger.Info("loaded the intake's certificate", "names", fmt.Sprint(pair.Leaf.DNSNames, pair.Leaf.IPAddresses), "expires", pair.Leaf.NotAfter)
	if time.Now().After(pair.Leaf.NotAfter) {
		logger.Warn("the intake's certificate has expired, so clients refuse it")
	}
	return &pair, nil
}

// accept makes the handshake of a connection whose first byte has come. It returns nil for one that the caller should close.
func (h *https) accept(connection *begunConnection) net.Conn {
	secured := tls.Server(connection, h.config)
	err := secured.Handshake()
	if err == nil {
		return secured
	}
	if errors.As(err, new(tls.RecordHeaderError)) {
		h.logRefusal("the client does not use TLS", connection, err)
		const problem = `{"error":"this intake serves only HTTPS","wanted":"a URL that begins with https://"}` + "\n"
		_, _ = fmt.Fprintf(connection, "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s", len(problem), problem)
		_ = connection.CloseWrite()
		_, _ = io.CopyN(io.Discard, connection, lingerBytes) // see linger.go
	} else if strings.Contains(err.Error(), "tls: ") { // crypto/tls has no types for these
		h.logRefusal("the TLS handshake failed; the client may not trust the certificate, or may lack TLS 1.2", connection, err)
	}
	return nil
}

func (h *https) logRefusal(reason string, connection net.Conn, err error) {
	if unlogged, ok := h.refusals.Pass(reason); ok {
		h.logger.Warn("refused a connection: "+reason, "port", "intake", "from", connection.RemoteAddr().String(), "error", fmt.Sprintf("%.600s", err), "unlogged", unlogged)
	}
}
