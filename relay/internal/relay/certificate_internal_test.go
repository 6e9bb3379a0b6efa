package relay

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// issued is a certificate with its key.
type issued struct {
	*x509.Certificate
	key ed25519.PrivateKey
}

// issue makes a certificate, which is self-signed if issuer is nil. It is valid for an hour, unless the template has an end.
func issue(t *testing.T, issuer *issued, template *x509.Certificate) *issued {
	t.Helper()
	public, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template.Subject, template.BasicConstraintsValid = pkix.Name{CommonName: rand.Text()}, true
	if template.NotBefore = time.Now().Add(-time.Hour); template.NotAfter.IsZero() {
		template.NotAfter = time.Now().Add(time.Hour)
	}
	if issuer == nil {
		issuer = &issued{template, key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Certificate, public, issuer.key)
	require.NoError(t, err)
	certificate, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	return &issued{certificate, key}
}

func TestWhichCertificatesAreTheProducers(t *testing.T) {
	type chain = []*issued
	authority := func(issuer *issued) *issued { return issue(t, issuer, &x509.Certificate{IsCA: true}) }
	server := func(issuer *issued, names ...string) *issued {
		return issue(t, issuer, &x509.Certificate{DNSNames: names})
	}
	atAddress := func(issuer *issued) *issued {
		return issue(t, issuer, &x509.Certificate{IPAddresses: []net.IP{net.IPv4(192, 0, 2, 1)}})
	}
	const name, wildcard = "jobs.example.com", "*.example.com"
	private, public, unknown := authority(nil), authority(nil), authority(nil)
	intermediate := authority(public)
	unlisted := authority(unknown)
	selfSigned, nameless, stray := server(nil, name), server(private), server(unknown, name)
	expired := issue(t, private, &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(-time.Minute)})
	ofClient := issue(t, private, &x509.Certificate{DNSNames: []string{name}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})
	own := chain{server(private, "other.example.com", name)}

	for title, c := range map[string]struct {
		own, ca, served chain
		refusal         string
	}{
		"its own, self-signed":           {own: chain{selfSigned}, served: chain{selfSigned}},
		"its own, without names":         {own: chain{nameless}, served: chain{nameless}},
		"its own, of an unknown CA":      {own: chain{stray}, ca: chain{}, served: chain{stray}},
		"its own, expired":               {own: chain{expired}, served: chain{expired}},
		"a renewal by ca.crt":            {own: own, ca: chain{unknown, private}, served: chain{server(private, name)}},
		"a renewal by an issuer":         {own: chain{server(unlisted, name), unlisted}, served: chain{server(unlisted, name)}},
		"a renewal by a public CA":       {own: own, ca: chain{private}, served: chain{server(intermediate, name), intermediate}},
		"a renewal of a wildcard":        {own: chain{server(public, wildcard)}, served: chain{server(public, wildcard)}},
		"a renewal as a wildcard":        {own: own, served: chain{server(public, wildcard)}},
		"a renewal for an address":       {own: chain{atAddress(private)}, ca: chain{private}, served: chain{atAddress(private)}},
		"another name of the same CA":    {own: own, ca: chain{private}, served: chain{server(private, "shop.example.com")}, refusal: "none of its names"},
		"a name within the wildcard":     {own: chain{server(public, wildcard)}, served: chain{server(public, name)}, refusal: "none of its names"},
		"another one without names":      {own: chain{nameless}, ca: chain{private}, served: chain{server(private)}, refusal: "none of its names"},
		"the issuer itself":              {own: chain{own[0], private}, served: chain{private}, refusal: "none of its names"},
		"another self-signed one":        {own: chain{selfSigned}, served: chain{server(nil, name)}, refusal: "unknown authority"},
		"one that brings its own CA":     {own: own, ca: chain{private}, served: chain{stray, unknown}, refusal: "unknown authority"},
		"its own behind another one":     {own: own, served: chain{stray, own[0]}, refusal: "unknown authority"},
		"one that a server's key signed": {own: own, served: chain{server(own[0], name)}, refusal: "unknown authority"},
		"an expired one":                 {own: own, ca: chain{private}, served: chain{expired}, refusal: "expired"},
		"a client's":                     {own: own, ca: chain{private}, served: chain{ofClient}, refusal: "key usage"},
	} {
		t.Run(title, func(t *testing.T) {
			folder := t.TempDir()
			for file, certificates := range map[string]chain{certificateFile: c.own, caFile: c.ca} {
				var text []byte
				for _, certificate := range certificates {
					text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})...)
				}
				if certificates != nil {
					require.NoError(t, os.WriteFile(filepath.Join(folder, file), text, 0o600))
				}
			}
			trusted, err := readTrust(folder)
			require.NoError(t, err)
			var served []*x509.Certificate
			for _, certificate := range c.served {
				served = append(served, certificate.Certificate)
			}
			if err := trusted.verify(served, poolOf([]*x509.Certificate{public.Certificate})); c.refusal == "" {
				assert.NoError(t, err)
			} else {
				assert.ErrorContains(t, err, c.refusal)
			}
		})
	}
}

func TestAnInvalidCertificateCanBeCorrectedWithoutARestart(t *testing.T) {
	folder, own := t.TempDir(), issue(t, nil, &x509.Certificate{})
	path, served := filepath.Join(folder, certificateFile), tls.ConnectionState{PeerCertificates: []*x509.Certificate{own.Certificate}}
	require.NoError(t, os.WriteFile(path, own.Raw, 0o600))
	config, err := trustFolder(folder)
	require.NoError(t, err)
	require.ErrorContains(t, config.VerifyConnection(served), "in PEM")

	require.NoError(t, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: own.Raw}), 0o600))
	require.NoError(t, config.VerifyConnection(served))
}
