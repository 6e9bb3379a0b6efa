package trust

import (
	"crypto/tls"
	"errors"
	"net"
	"strings"
)

var (
	errNoCertificate = errors.New("the client has no certificate")
	errUnknownCA     = errors.New("the certificate is of another Producer, or its keys were replaced")
	errInvalid       = errors.New("the certificate is not valid")
	errRole          = errors.New("the certificate has the wrong role")
)

// Refusal says why a server's handshake failed. The text is one of a few, so a client cannot choose it. It is "" for an
// error that is not about TLS, such as a closed connection.
func Refusal(err error) string {
	if err == nil {
		return ""
	}
	for _, known := range []error{errNoCertificate, errUnknownCA, errInvalid, errRole} {
		if errors.Is(err, known) {
			return known.Error()
		}
	}
	switch alert, _ := errors.AsType[*net.OpError](err); {
	case errors.As(err, new(tls.RecordHeaderError)):
		return "the client does not use TLS"
	case alert != nil && alert.Op == "remote error": // a client checks the server's certificate before it sends its own
		return "the client does not trust our certificate; it may be of another Producer"
	case strings.Contains(err.Error(), "tls: "): // crypto/tls has no types for these
		return "the TLS 1.3 handshake failed"
	}
	return ""
}
