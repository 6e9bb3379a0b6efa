// Package trust is the mutual TLS between the pods of one Producer, and between them and the operator. A peer is known by
// its certificate authority (CA) and its role, and not by its address (docs/decisions/031-mutual-tls.md).
package trust

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
)

// Role is the common name of a certificate.
type Role string

// Roles. The operator and the commands in a producer's pod have the role Producer.
const (
	Producer Role = "producer"
	Worker   Role = "worker"
)

// Keys are a certificate with its private key, and the trusted CAs.
type Keys struct {
	own   tls.Certificate
	roots *x509.CertPool
}

// Parse reads the contents of IdentityFile and CAFile. Its errors name the file, and quote no key.
func Parse(identity, authorities []byte) (*Keys, error) {
	identity = withoutMarks(identity)
	own, err := tls.X509KeyPair(identity, identity)
	if err != nil {
		return nil, fmt.Errorf("%s must have a certificate and its unencrypted private key, as PEM in UTF-8: %w", IdentityFile, err)
	}
	if own.Leaf, err = x509.ParseCertificate(own.Certificate[0]); err != nil { // a GODEBUG setting can leave it out
		return nil, fmt.Errorf("read the certificate in %s: %w", IdentityFile, err)
	}
	k := &Keys{own: own, roots: x509.NewCertPool()}
	if !k.roots.AppendCertsFromPEM(withoutMarks(authorities)) {
		return nil, fmt.Errorf("%s must have at least one certificate, as PEM in UTF-8", CAFile)
	}
	return k, nil
}

// withoutMarks removes byte-order marks, which hide the PEM block that follows them.
func withoutMarks(text []byte) []byte { return bytes.ReplaceAll(text, []byte("\ufeff"), nil) }

// Config returns one configuration for both servers and clients, because GoAkt's gossip listens with that of its client.
// It admits peers with one of the roles. Each handshake calls keys, so clones follow a rotation too.
func Config(keys func() (*Keys, error), roles ...Role) *tls.Config {
	own := func() (*tls.Certificate, error) {
		k, err := keys()
		if err != nil {
			return nil, err
		}
		return &k.own, nil
	}
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true,
		// The default splits the first 128 KiB of each connection into many small writes.
		DynamicRecordSizingDisabled: true,
		GetCertificate:              func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return own() },
		GetClientCertificate:        func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own() },
		// VerifyConnection replaces the standard checks, which need a host name and a fixed list of CAs.
		ClientAuth:         tls.RequestClientCert,
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			if len(state.PeerCertificates) == 0 {
				return errNoCertificate
			}
			k, err := keys()
			if err != nil {
				return err
			}
			return k.verify(state.PeerCertificates[0], roles)
		},
	}
}

// verify checks a certificate. A trusted CA must have signed it directly.
func (k *Keys) verify(c *x509.Certificate, roles []Role) error {
	_, err := c.Verify(x509.VerifyOptions{Roots: k.roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w: its CA is %.200q, and ours is %.200q", errUnknownCA, c.Issuer.CommonName, k.own.Leaf.Issuer.CommonName)
	case err != nil:
		return fmt.Errorf("%w: %w", errInvalid, err)
	case !slices.Contains(roles, Role(c.Subject.CommonName)):
		return fmt.Errorf("%w: its common name is %.200q, wanted one of %q", errRole, c.Subject.CommonName, roles)
	}
	return nil
}
