package main

import (
	"crypto/rand"
	"crypto/tls"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/client-go/transport"
	"k8s.io/client-go/util/cert"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/trust"
)

// These are the variables of a shell command for the files of writeCredentials.
const (
	mutualTLS      = podenv.TLSDir + `="$BENCH_DIR" `
	closedProducer = mutualTLS + podenv.IntakeTLSDir + `="$BENCH_DIR" ` + podenv.APIKeysDir + `="$BENCH_DIR" ` + podenv.CallersFile + `="$BENCH_DIR/callers" `
)

// writeCredentials writes the files of a closed producer, and makes the client use HTTPS and the API key.
func (s *system) writeCredentials() error {
	ring, err := trust.NewRing("bench", time.Now())
	if err != nil {
		return err
	}
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	if err != nil {
		return err
	}
	s.key = rand.Text() + rand.Text()
	for name, content := range map[string][]byte{
		trust.IdentityFile: ring.Producer, trust.CAFile: ring.Trust, "tls.crt": certificate, "tls.key": key,
		"key": []byte(s.key), "callers": []byte(`[{"apiKey": "key", "roles": ["Submit", "Read"]}]`),
	} {
		if err := os.WriteFile(filepath.Join(s.Dir, name), content, 0o600); err != nil {
			return err
		}
	}
	s.URL = strings.Replace(s.URL, "http:", "https:", 1)
	s.Client.Transport.(*http.Transport).TLSClientConfig = anyCertificate()
	s.config = client.Config{Token: s.key, CAFile: filepath.Join(s.Dir, "tls.crt")}
	s.Client.Transport = transport.NewBearerAuthRoundTripper(s.key, s.Client.Transport)
	return nil
}

// anyCertificate accepts the producer's.
func anyCertificate() *tls.Config { return &tls.Config{InsecureSkipVerify: true} }
