package trust

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	// clockSkew is how long before its creation a certificate is valid.
	clockSkew = 24 * time.Hour
	// lifetime is long, so that nothing expires while the operator is down. A certificate ends when its CA leaves Ring.Trust.
	lifetime = 10 * 365 * 24 * time.Hour
)

// Generations is the number of CAs that a Ring trusts. As many steps replace all that it holds.
const Generations = 3

// Ring has all keys of a Producer, as PEM. Rings that are one step apart trust each other, so pods can get a step in any order.
type Ring struct {
	// Trust has the certificates of the last, the current and the next CA.
	Trust []byte
	// Producer and Worker each have a certificate of the current CA, and its private key.
	Producer, Worker []byte
	// Next has the certificate and the private key of the next CA. No other CA's key is kept.
	Next []byte
}

// NewRing makes the first keys. The owner is a name for logs.
func NewRing(owner string, now time.Time) (Ring, error) {
	certificate, key, err := newCA(owner, now)
	if err != nil {
		return Ring{}, err
	}
	signer, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return Ring{}, fmt.Errorf("read the first CA: %w", err)
	}
	return signedBy(&signer, nil, owner, now)
}

// Step returns the following Ring: the next CA signs new certificates, a new CA is trusted, and the oldest one no longer.
func (r Ring) Step(owner string, now time.Time) (Ring, error) {
	current, next, err := r.authorities()
	if err != nil {
		return Ring{}, err
	}
	return signedBy(next, encode(current.Raw), owner, now)
}

// Check returns an error unless the parts are whole and belong together.
func (r Ring) Check() error {
	_, _, err := r.authorities()
	return err
}

// authorities returns the current and the next CA. It ignores the time, because a wrong clock is no reason to replace keys.
func (r Ring) authorities() (current *x509.Certificate, next *tls.Certificate, err error) {
	for _, identity := range [][]byte{r.Next, r.Worker, r.Producer} {
		k, err := Parse(identity, r.Trust)
		if err != nil {
			return nil, nil, err
		}
		chains, err := k.own.Leaf.Verify(x509.VerifyOptions{Roots: k.roots, CurrentTime: k.own.Leaf.NotBefore.Add(lifetime / 2)})
		if err != nil {
			return nil, nil, fmt.Errorf("check a certificate: %w", err)
		}
		current, next = chains[0][len(chains[0])-1], cmp.Or(next, &k.own)
	}
	if !next.Leaf.IsCA {
		return nil, nil, errors.New("the next CA may not sign certificates")
	}
	return current, next, nil
}

// signedBy returns a Ring whose current CA is the signer. The certificate of the last CA may be empty.
func signedBy(signer *tls.Certificate, last []byte, owner string, now time.Time) (Ring, error) {
	certificate, key, err := newCA(owner, now)
	if err != nil {
		return Ring{}, err
	}
	r := Ring{Trust: slices.Concat(last, encode(signer.Leaf.Raw), certificate), Next: slices.Concat(certificate, key)}
	if r.Producer, err = newIdentity(Producer, signer, now); err != nil {
		return Ring{}, err
	}
	r.Worker, err = newIdentity(Worker, signer, now)
	return r, err
}

func encode(certificate []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
}

func newCA(owner string, now time.Time) (certificate, key []byte, err error) {
	return issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: owner + " " + rand.Text()[:6]},
		IsCA:    true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}, nil, now)
}

func newIdentity(role Role, signer *tls.Certificate, now time.Time) ([]byte, error) {
	certificate, key, err := issue(&x509.Certificate{
		Subject:  pkix.Name{CommonName: string(role)},
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, signer, now)
	return slices.Concat(certificate, key), err
}

// issue makes a key and its certificate. Without a signer, the certificate signs itself.
func issue(template *x509.Certificate, signer *tls.Certificate, now time.Time) (certificate, key []byte, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("generate a key: %w", err)
	}
	template.NotBefore, template.NotAfter, template.BasicConstraintsValid = now.Add(-clockSkew), now.Add(lifetime), true
	parent, parentKey := template, crypto.PrivateKey(private)
	if signer != nil {
		parent, parentKey = signer.Leaf, signer.PrivateKey
	}
	if certificate, err = x509.CreateCertificate(rand.Reader, template, parent, private.Public(), parentKey); err != nil {
		return nil, nil, fmt.Errorf("sign a certificate: %w", err)
	}
	if key, err = x509.MarshalPKCS8PrivateKey(private); err != nil {
		return nil, nil, fmt.Errorf("encode a key: %w", err)
	}
	return encode(certificate), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), nil
}
