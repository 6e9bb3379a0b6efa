package httpserver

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

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/runtime/internal/pace"
)

// The files of a certificate, as a Kubernetes Secret of type kubernetes.io/tls names them.
const certificateFile, keyFile = "tls.crt", "tls.key"

// byteOrderMark is what some editors write at the start of a file.
const byteOrderMark = "\xef\xbb\xbf"

// HTTPS makes the TLS handshakes of a port. It always uses the last valid certificate that it has read from its folder.
type HTTPS struct {
	certificate *reread.Value[*tls.Certificate]
	config      *tls.Config
	logger      *slog.Logger
	refusals    *pace.Log
}

// LoadHTTPS reads the certificate and the key in a folder. They are read again when they change.
func LoadHTTPS(folder string, logger *slog.Logger) (*HTTPS, error) {
	certificate, err := reread.Open("the intake's certificate and key",
		func(read reread.ReadFile) (*tls.Certificate, error) { return loadCertificate(folder, read, logger) }, logger, clock.RealClock{})
	if err != nil {
		return nil, err
	}
	return &HTTPS{certificate: certificate, logger: logger, refusals: pace.New(clock.RealClock{}), config: &tls.Config{
		MinVersion:     tls.VersionTLS12,
		NextProtos:     []string{"http/1.1", "http/1.0"}, // the server expects one request at a time on a connection
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certificate.Get(), nil },
	}}, nil
}

// Expiry returns when the certificate in use expires.
func (h *HTTPS) Expiry() time.Time { return h.certificate.Get().Leaf.NotAfter }

// Stale reports whether the folder's files are invalid, so that an earlier certificate is in use.
func (h *HTTPS) Stale() bool { return h.certificate.Stale() }

func loadCertificate(folder string, read reread.ReadFile, logger *slog.Logger) (*tls.Certificate, error) {
	chain, chainErr := read(filepath.Join(folder, certificateFile))
	key, keyErr := read(filepath.Join(folder, keyFile))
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

// accept makes the handshake of a connection whose first byte has arrived. It returns nil if the handshake fails, and
// the caller must then close the connection.
func (h *HTTPS) accept(connection *peekedConnection) net.Conn {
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
		_, _ = io.CopyN(io.Discard, connection, lingerBytes) // a lingering close, so that the client reads the answer
	} else if strings.Contains(err.Error(), "tls: ") { // crypto/tls has no types for these errors
		h.logRefusal("the TLS handshake failed; the client may not trust the certificate, or may lack TLS 1.2", connection, err)
	}
	return nil
}

func (h *HTTPS) logRefusal(reason string, connection net.Conn, err error) {
	if unlogged, ok := h.refusals.Pass(reason); ok {
		h.logger.Warn("refused a connection: "+reason, "port", "intake", "from", connection.RemoteAddr().String(), "error", fmt.Sprintf("%.600s", err), "unlogged", unlogged)
	}
}
