package relay

import (
	"cmp"
	"crypto/tls"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
)

// Address says how to reach a producer.
type Address struct {
	URL string
	// Name is that of the source. If it is empty, the source names itself with Producer.Identify.
	Name string
	// TokenFile has an API key or a ServiceAccount token, and CAFile has the CAs to trust. Both are optional, and can
	// change while the relay runs.
	TokenFile, CAFile string
	// CertificateDir has the producer's own tls.crt, and may have ca.crt. It is used instead of CAFile.
	CertificateDir string
}

// client returns a client that sends each request once. It sends nothing yet.
func (a Address) client() (*httpapi.Client, error) {
	address := strings.TrimRight(strings.TrimSpace(a.URL), "/")
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || strings.ContainsAny(address, "?#") {
		// The error does not quote the URL, which may have a password.
		return nil, errors.New("the producer's URL is invalid; wanted one such as http://127.0.0.1:8080, without a user, a query or a fragment")
	}
	// wait=0 makes a full producer answer at once. A batch that waited for room would hold up the other groups and priorities.
	c := &httpapi.Client{URL: address, Header: http.Header{
		"Prefer": {"wait=0"}, joboption.DurableHeader: {"true"}, joboption.WorkerJobHeader: {joboption.NoWorkerJob},
	}}
	c.Header.Set(joboption.SourceHeader, cmp.Or(a.Name, "relay")) // the default serves only the checks
	if a.TokenFile != "" {
		c.Token = httpapi.FileToken(a.TokenFile)
		if _, err := c.Token(); err != nil {
			return nil, err
		}
	}
	if u.Scheme != "https" && a.CAFile+a.CertificateDir != "" {
		return nil, errors.New("the producer's URL begins with http://; wanted https:// with a CA file or a certificate")
	}
	config, err := a.tlsConfig()
	if err != nil {
		return nil, err
	}
	c.Transport = httpapi.NewTransport(config)
	return c, nil
}

func (a Address) tlsConfig() (*tls.Config, error) {
	switch {
	case a.CertificateDir != "":
		return trustFolder(a.CertificateDir)
	case a.CAFile != "":
		roots, err := httpapi.ReadCA(a.CAFile)
		return &tls.Config{RootCAs: roots}, err
	}
	return new(tls.Config), nil
}
