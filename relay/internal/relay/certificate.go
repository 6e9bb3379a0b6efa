package relay

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// The files of a Secret of the type kubernetes.io/tls.
const certificateFile, caFile = "tls.crt", "ca.crt"

// trust recognizes a producer by its own certificate, which need not be valid for the host in the producer's URL.
type trust struct {
	own *x509.Certificate
	// issuers has the certificates of both files.
	issuers *x509.CertPool
}

// trustFolder returns a configuration that reads the folder for each handshake, because the kubelet replaces its files.
// It fails only if tls.crt cannot be read. A file with the wrong content fails each handshake until it is corrected.
func trustFolder(folder string) (*tls.Config, error) {
	if _, err := readCertificates(filepath.Join(folder, certificateFile)); err != nil {
		return nil, fmt.Errorf("read the producer's certificate: %w", err)
	}
	return &tls.Config{
		InsecureSkipVerify: true, // VerifyConnection checks the certificate
		VerifyConnection: func(state tls.ConnectionState) error {
			t, err := readTrust(folder)
			if err != nil {
				return err
			}
			return t.verify(state.PeerCertificates, nil)
		},
	}, nil
}

func readTrust(folder string) (*trust, error) {
	path := filepath.Join(folder, certificateFile)
	chain, err := readCertificates(path)
	if err != nil {
		return nil, fmt.Errorf("read the producer's certificate: %w", err)
	}
	if len(chain) == 0 {
		return nil, fmt.Errorf("%s has no certificate; wanted the producer's certificate in PEM", path)
	}
	authorities, err := readCertificates(filepath.Join(folder, caFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the CA of the producer's certificate: %w", err)
	}
	return &trust{own: chain[0], issuers: poolOf(slices.Concat(chain, authorities))}, nil
}

// readCertificates ignores whatever else a file has, as the producer does.
func readCertificates(path string) (all []*x509.Certificate, _ error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) { // the kubelet may have just replaced the folder that the link led to
		text, err = os.ReadFile(path)
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, certificate)
		}
	}
	return all, err
}

func poolOf(certificates []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, certificate := range certificates {
		pool.AddCert(certificate)
	}
	return pool
}

// verify accepts the producer's own certificate, and a renewal of it, which can reach the producer before the relay.
// The chain is the server's, and is not empty. public has the public CAs, or is nil for those of the system.
func (t *trust) verify(chain []*x509.Certificate, public *x509.CertPool) (err error) {
	served := chain[0]
	if served.Equal(t.own) {
		return nil
	}
	const other = "the server's certificate is not the one in " + certificateFile
	names := slices.Clone(t.own.DNSNames)
	for _, ip := range t.own.IPAddresses {
		names = append(names, ip.String())
	}
	if !slices.ContainsFunc(names, func(name string) bool { return served.VerifyHostname(name) == nil }) {
		return errors.New(other + ", and has none of its names")
	}
	for _, roots := range []*x509.CertPool{t.issuers, public} {
		_, refusal := served.Verify(x509.VerifyOptions{Roots: roots, Intermediates: poolOf(chain[1:])})
		if refusal == nil {
			return nil
		}
		if err == nil || errors.As(err, new(x509.UnknownAuthorityError)) {
			err = refusal
		}
	}
	return fmt.Errorf("%s, and is no renewal of it: %w", other, err)
}
