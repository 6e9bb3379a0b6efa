package pgurl

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Codes of the server's errors.
const (
	codeProtocol     = "08P01" // and every error of PgBouncer
	codeBadValue     = "22023"
	codeBadLogin     = "28000"
	codeBadPassword  = "28P01"
	codeNoDatabase   = "3D000"
	codeNoRight      = "42501"
	codeUndefined    = "42704"
	codeTooMany      = "53300" // connections
	codeFixedSetting = "55P02"
	codeNotYet       = "57P03" // the server takes no connections now
)

// Applying begins the error of a setting that the server refuses. Explain recognizes such an error by it.
const Applying = "apply the settings"

// explained is an error on one line that begins with its cause and remedy, because a condition of
// the Producer shows only the first few hundred bytes.
type explained struct {
	advice string
	err    error
}

func (e explained) Error() string {
	lines := slices.Compact(strings.Split(strings.ReplaceAll(e.err.Error(), "\t", ""), "\n"))
	detail := strings.ReplaceAll(strings.Join(lines, "; "), ":; ", ": ")
	if e.advice == "" {
		return detail
	}
	return e.advice + " (" + detail + ")"
}

func (e explained) Unwrap() error { return e.err }

// Advise puts advice before an error, on one line.
func Advise(advice string, err error) error { return explained{advice, err} }

// Explain puts the cause and the remedy before an error of connecting, on one line. The error has a part
// for each host, and for each try with and without TLS. The part that came furthest is the cause.
func Explain(err error, c *pgx.ConnConfig) error {
	advice := whyStray(c)
	for _, why := range []func(error, *pgx.ConnConfig) string{whyDenied, whyNoHandshake, whyNoRule, whyNoPrimary, whyUnreachable} {
		for _, part := range parts(err) {
			advice = cmp.Or(advice, why(part, c))
		}
	}
	return explained{advice, err}
}

// RefusesLogin reports whether a host has refused a user or its password.
func RefusesLogin(err error) bool {
	return slices.ContainsFunc(parts(err), func(part error) bool {
		return hasCode(part, codeBadPassword, codeBadLogin, codeNoRight, codeProtocol)
	})
}

// hasCode reports whether an error is the server's, with one of the codes.
func hasCode(err error, codes ...string) bool {
	var e *pgconn.PgError
	return errors.As(err, &e) && slices.Contains(codes, e.Code)
}

// parts returns the errors that are joined in an error.
func parts(err error) []error {
	var joined interface{ Unwrap() []error }
	if !errors.As(err, &joined) {
		return []error{err}
	}
	var all []error
	for _, part := range joined.Unwrap() {
		all = append(all, parts(part)...)
	}
	return all
}

// whyDenied explains a refusal by the server or by PgBouncer, whose errors all have one code.
func whyDenied(err error, c *pgx.ConnConfig) string {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return ""
	}
	pooler := func(text string) bool { return e.Code == codeProtocol && strings.Contains(e.Message, text) }
	setting := strings.Contains(err.Error(), Applying)
	switch {
	case e.Code == codeBadPassword, pooler("authentication failed"):
		return fmt.Sprintf("the database refuses the password of role %q: %s", c.User, whyPassword(c))
	case e.Code == codeNoDatabase, pooler(fmt.Sprintf("database %q does not exist", c.Database)):
		return fmt.Sprintf("the database %q does not exist: create it, or correct its name in the URL", cmp.Or(c.Database, c.User))
	case pooler("no such database"):
		return fmt.Sprintf("the pooler does not know the database %q: add it to the pooler, or correct its name in the URL", cmp.Or(c.Database, c.User))
	case e.Code == codeTooMany, pooler("no more connections"), pooler("too many"):
		return "the database has no free connection: raise the limit of the server, the role or the pooler, or lower pool_max_conns in the URL"
	case e.Code == codeNotYet:
		return "the database is starting, stopping or recovering: wait, or read its log"
	case pooler("unsupported startup parameter"):
		return "the pooler refuses a parameter (" + e.Message + "): remove it from the URL"
	case setting && e.Code == codeUndefined && strings.Contains(e.Message, "client_connection_check_interval"):
		return "the server is too old: use PostgreSQL 15 or later"
	case setting && e.Code == codeUndefined:
		return "the server does not know a URL parameter (" + e.Message + "): correct or remove it"
	case setting && strings.Contains(e.Message, "client_connection_check_interval"):
		return "the server cannot watch its clients: set client_connection_check_interval=0 in the URL"
	case setting && slices.Contains([]string{codeBadValue, codeFixedSetting, codeNoRight}, e.Code):
		return "the server refuses a URL parameter (" + e.Message + "): correct or remove it"
	case e.Code == codeNoRight:
		return fmt.Sprintf("role %q may not connect to the database: run GRANT CONNECT ON DATABASE %s TO %s", c.User, Identifier(cmp.Or(c.Database, c.User)), Identifier(c.User))
	case e.Code == codeBadLogin && strings.Contains(e.Message, "certificate"):
		return fmt.Sprintf("the server demands a client certificate of role %q: set sslcert and sslkey in the URL", c.User)
	case e.Code == codeBadLogin && e.Routine == "InitializeSessionUserId":
		return fmt.Sprintf("role %q does not exist or may not log in: create it with LOGIN, or correct the user in the URL", c.User)
	}
	return ""
}

// whyNoHandshake explains the client's refusal of the server.
func whyNoHandshake(err error, c *pgx.ConnConfig) string {
	var name x509.HostnameError
	var invalid x509.CertificateInvalidError
	switch text := err.Error(); {
	case errors.As(err, new(x509.UnknownAuthorityError)), errors.As(err, new(x509.SystemRootsError)):
		return "the server's certificate is from an unknown authority: mount the authority's certificate, and set sslrootcert in the URL to its path"
	case errors.As(err, &name):
		names := slices.Clone(name.Certificate.DNSNames)
		for _, ip := range name.Certificate.IPAddresses {
			names = append(names, ip.String())
		}
		if len(names) == 0 {
			return "the server's certificate has no subject alternative name: issue one that has the host's name" + orVerifyCA(c)
		}
		return fmt.Sprintf("the server's certificate is for %s, not for %q: use its name in the URL%s", strings.Join(names[:min(len(names), 2)], " and "), name.Host, orVerifyCA(c))
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "the server's certificate has expired or is not valid yet: renew it, or correct the clock"
	case strings.Contains(text, "channel binding") || strings.Contains(text, "channel_binding"):
		return "channel_binding=require needs TLS and a SCRAM password, and the server or its pooler does not offer that: turn them on, or remove the parameter"
	case strings.Contains(text, "require_auth"):
		return "the server logs in by a method that require_auth forbids: change the method in pg_hba.conf, or the parameter"
	case len(tlsConfigs(c)) < len(targets(c)): // the try without TLS has the cause
	case strings.Contains(text, "server refused TLS"):
		return "the server does not offer TLS: turn it on there, or set sslmode=disable in the URL to connect unencrypted"
	case strings.Contains(text, "tls: "), errors.As(err, new(tls.RecordHeaderError)):
		return "the TLS handshake failed: check sslcert, sslnegotiation and ssl_min_protocol_version in the URL against the server's settings"
	}
	return ""
}

// orVerifyCA offers to skip the check of the server's name, unless the public authorities are trusted.
// An attacker can get a certificate from those too.
func orVerifyCA(c *pgx.ConnConfig) string {
	public, _ := x509.SystemCertPool()
	if !slices.ContainsFunc(tlsConfigs(c), func(t *tls.Config) bool { return t.RootCAs != nil && !t.RootCAs.Equal(public) }) {
		return ""
	}
	return ", or set sslmode=verify-ca if the authority in sslrootcert signs only your own servers"
}

// whyNoRule explains a refusal by pg_hba.conf.
func whyNoRule(err error, c *pgx.ConnConfig) string {
	rule := hasCode(err, codeBadLogin) && strings.Contains(err.Error(), "pg_hba.conf")
	switch {
	case !rule && (!hasCode(err, codeProtocol) || !strings.Contains(err.Error(), "SSL required")):
		return ""
	case len(tlsConfigs(c)) == 0:
		return "the server refuses this client without TLS: set sslmode=verify-full or require in the URL, or allow the client in pg_hba.conf"
	}
	return fmt.Sprintf("the server refuses role %q from this address: allow the client in pg_hba.conf, or in the database's list of networks", c.User)
}

func whyNoPrimary(err error, _ *pgx.ConnConfig) string {
	switch {
	case errors.Is(err, pgconn.ErrReadOnlyConnection), errors.Is(err, pgconn.ErrStandbyConnection):
		return "no host of the URL takes writes: add the primary to the URL, or wait for the failover"
	case errors.Is(err, pgconn.ErrReadWriteConnection), errors.Is(err, pgconn.ErrPrimaryConnection):
		return "target_session_attrs asks for a standby, but Workpull needs the primary: set it to read-write"
	}
	return ""
}

func whyUnreachable(err error, c *pgx.ConnConfig) string {
	_, at := pgconn.NetworkAddress(c.Host, c.Port)
	var lookup *net.DNSError
	var call *os.SyscallError
	var failure string
	switch {
	case errors.As(err, &lookup) && lookup.IsNotFound:
		return fmt.Sprintf("the host %q is unknown: correct it in the URL, where a Service of another namespace is SERVICE.NAMESPACE", lookup.Name)
	case lookup != nil:
		return fmt.Sprintf("cannot look up the host %q: check its name in the URL, and that DNS is reachable", lookup.Name)
	case errors.Is(err, context.Canceled):
		return ""
	case errors.As(err, &call):
		failure = call.Err.Error()
	case pgconn.Timeout(err), errors.Is(err, context.DeadlineExceeded):
		failure = "no answer in time"
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		failure = "connection closed"
	default:
		return ""
	}
	return fmt.Sprintf("cannot reach the database at %s (%s): check the host and port in the URL, the server or its pooler, and firewalls and NetworkPolicies", at, failure)
}

var bare = regexp.MustCompile(`^[a-z_][a-z0-9_]*$`)

// Identifier quotes a name for a statement in a message, if it needs that.
func Identifier(name string) string {
	if bare.MatchString(name) {
		return name
	}
	return pgx.Identifier{name}.Sanitize()
}
