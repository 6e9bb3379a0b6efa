package image

import (
	"encoding/pem"
	"fmt"
	"os"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// certificateFiles returns the CA certificates that o asks for, at the path where Go looks first.
func certificateFiles(o Options) ([]file, error) {
	if !o.PublicCAs && o.CABundle == "" {
		return nil, nil
	}
	var certificates []byte
	if o.PublicCAs {
		certificates = publicCAs()
	}
	if o.CABundle != "" {
		own, err := os.ReadFile(o.CABundle)
		if err != nil {
			return nil, fmt.Errorf("read CA bundle: %w", err)
		}
		certificates = append(certificates, own...)
	}
	return []file{
		{path: "etc/ssl/", mode: 0o755},
		{path: "etc/ssl/certs/", mode: 0o755},
		{path: "etc/ssl/certs/ca-certificates.crt", mode: 0o644, data: certificates},
	}, nil
}

// publicCAs returns Mozilla's root certificates as PEM. They come from a module that go.mod pins, so an image does not
// depend on the machine that builds it.
func publicCAs() []byte {
	var certificates []byte
	for root := range bundle.Roots() {
		// Mozilla trusts some roots only for certificates issued before a date. PEM cannot express that.
		if root.Constraint == nil {
			certificates = append(certificates, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return certificates
}
