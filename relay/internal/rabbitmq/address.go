package rabbitmq

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/workpull/operator/internal/httpapi"
)

// errAddress does not quote the URL, which has a password.
var errAddress = errors.New("it is invalid; wanted amqp://user:password@host:5672/vhost or amqps://..., with one host, and with characters such as @, / and # in the password percent-encoded")

// Address says how to reach a broker.
type Address struct{ uri amqp.URI }

// ParseAddress reads an AMQP URL. It ignores white space around it, and a byte order mark.
func ParseAddress(text string) (*Address, error) {
	text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff"))
	u, err := url.Parse(text)
	// An @ after the host is the end of a password that was not encoded. Its beginning would be taken for the host and the port.
	// A comma or a semicolon makes a list of hosts.
	if err != nil || u.Hostname() == "" || strings.ContainsAny(u.Host, ",;") || strings.Contains(u.EscapedPath()+u.RawQuery+u.Fragment, "@") {
		return nil, errAddress
	}
	uri, err := amqp.ParseURI(text)
	if err != nil {
		return nil, errAddress
	}
	if uri.Scheme != "amqps" && uri.CACertFile+uri.CertFile != "" {
		return nil, errors.New("it names a certificate, but begins with amqp://; wanted amqps://")
	}
	return &Address{uri}, nil
}

func (a *Address) hostPort() string { return net.JoinHostPort(a.uri.Host, strconv.Itoa(a.uri.Port)) }

// plainURL returns the URL for the library. It begins with amqp://, because the relay does TLS itself, so that it can read the frames.
func (a *Address) plainURL() string {
	u := url.URL{Scheme: "amqp", User: url.UserPassword(a.uri.Username, a.uri.Password), Host: a.hostPort()}
	u.RawQuery = url.Values{"auth_mechanism": a.uri.AuthMechanism}.Encode()
	return u.String()
}

// tlsConfig returns nil for a URL without TLS.
func (a *Address) tlsConfig() (config *tls.Config, err error) {
	if a.uri.Scheme != "amqps" {
		return nil, nil
	}
	config = &tls.Config{ServerName: cmp.Or(a.uri.ServerName, a.uri.Host)}
	if a.uri.CACertFile != "" {
		if config.RootCAs, err = httpapi.ReadCA(a.uri.CACertFile); err != nil {
			return nil, fmt.Errorf("the URL's cacertfile: %w", err)
		}
	}
	if a.uri.CertFile+a.uri.KeyFile != "" {
		pair, err := tls.LoadX509KeyPair(a.uri.CertFile, a.uri.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("the URL's certfile and keyfile: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
