package pgtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"testing"
	"time"
)

// Authority is a private certificate authority.
type Authority struct {
	// PEM is its certificate.
	PEM string

	certificate *x509.Certificate
	key         *ecdsa.PrivateKey
}

// NewAuthority makes an authority that no system trusts.
func NewAuthority(t testing.TB) *Authority {
	t.Helper()
	return sign(t, nil, &x509.Certificate{
		Subject: pkix.Name{CommonName: "authority " + rand.Text()},
		IsCA:    true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	})
}

// Issue returns a certificate for a host or a role, and its key, in PEM.
func (a *Authority) Issue(t testing.TB, name string) (certificate, key string) {
	t.Helper()
	issued := sign(t, a, &x509.Certificate{Subject: pkix.Name{CommonName: name}, DNSNames: []string{name}})
	der, err := x509.MarshalPKCS8PrivateKey(issued.key)
	if err != nil {
		t.Fatal(err)
	}
	return issued.PEM, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

// sign makes a key and its certificate, which is self-signed if there is no issuer.
func sign(t testing.TB, issuer *Authority, template *x509.Certificate) *Authority {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template.NotBefore, template.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour)
	made := &Authority{certificate: template, key: key}
	if issuer == nil {
		issuer = made
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.certificate, key.Public(), issuer.key)
	if err != nil {
		t.Fatal(err)
	}
	made.PEM = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return made
}

// DemandTLS restarts the server with the authority's certificate for a host name. Over TCP it then
// takes only TLS. A role named certified logs in with a client certificate, and others with a
// password. Settings are lines of postgresql.conf.
func (s *Server) DemandTLS(t testing.TB, a *Authority, host string, settings ...string) {
	t.Helper()
	certificate, key := a.Issue(t, host)
	rules := "local all all trust\nhostssl all certified 127.0.0.1/32 cert\nhostssl all all 127.0.0.1/32 scram-sha-256\n"
	err := s.Configure(append([]string{
		"ssl = on",
		"ssl_cert_file = '" + s.write(t, "server.crt", certificate) + "'",
		"ssl_key_file = '" + s.write(t, "server.key", key) + "'",
		"ssl_ca_file = '" + s.write(t, "ca.crt", a.PEM) + "'",
		"hba_file = '" + s.write(t, "tls_hba.conf", rules) + "'",
	}, settings...)...)
	if err == nil {
		err = s.Stop()
	}
	if err == nil {
		err = s.Start()
	}
	if err != nil {
		t.Fatalf("restart PostgreSQL with TLS: %v", err)
	}
}
