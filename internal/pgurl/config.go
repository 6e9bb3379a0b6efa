// Package pgurl reads PostgreSQL URLs as people save them, and explains errors of connecting.
package pgurl

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// connectTimeout of each host, unless the URL has another.
	connectTimeout = 5 * time.Second
	// silence after which a connection counts as dead.
	silence = 30 * time.Second
)

// variables are libpq's environment variables that Workpull obeys and pgx does not read, by parameter. Those of
// unsupported parameters are not refused, because they may be meant for another client.
var variables = map[string]string{
	"ssl_min_protocol_version": "PGSSLMINPROTOCOLVERSION", "ssl_max_protocol_version": "PGSSLMAXPROTOCOLVERSION",
}

const (
	noRevocation = "remove it, and accept that revoked certificates are not detected"
	usePassword  = "remove it, and log in with a password or a client certificate"
)

// unsupported are libpq's parameters that Workpull cannot obey, each with its remedy and with the
// values that ask for nothing.
var unsupported = []struct {
	name, remedy string
	harmless     []string
}{
	{"sslcrl", noRevocation, nil},
	{"sslcrldir", noRevocation, nil},
	{"sslkeylogfile", "remove it", nil},
	{"gssencmode", "remove it, and encrypt with sslmode=verify-full", []string{"disable", "prefer"}},
	{"requirepeer", "remove it, and protect the socket's folder with file permissions", nil},
	{"replication", "remove it, because Workpull needs an ordinary session", []string{"false", "off", "no", "0"}},
	{"scram_client_key", usePassword, nil},
	{"scram_server_key", usePassword, nil},
	{"oauth_issuer", usePassword, nil},
	{"oauth_client_id", usePassword, nil},
	{"oauth_client_secret", usePassword, nil},
	{"oauth_scope", usePassword, nil},
}

// atStartup are the settings that stay in the startup packet. A pooler keeps track of the first
// two, target_session_attrs reads the third, and the others have no effect later.
var atStartup = strings.Fields(`application_name client_encoding default_transaction_read_only
	log_connections log_disconnections ignore_system_indexes post_auth_delay jit_debugging_support jit_profiling_support
	session_preload_libraries local_preload_libraries`)

var tlsVersions = map[string]uint16{"tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13}

// Config is what a URL asks for.
type Config struct {
	// Pool has TLS, the dialer with its keepalives, and the startup parameters. The default of
	// application_name is "workpull". The only hook is BeforeConnect, which reads renewed certificates.
	Pool *pgxpool.Config
	// Settings are the server settings in the URL's parameters and options that are not in the startup
	// packet. The caller applies them. Options cannot set synchronous_commit or default_transaction_isolation.
	Settings map[string]string
	// Pooled is set by pgbouncer=true.
	Pooled bool
}

// Parse reads a URL from a file, a Secret or a command line. It connects to nothing, and its errors show no password.
func Parse(text string) (*Config, error) {
	whole, _, reason := Find(text)
	if reason != "" {
		return nil, errors.New(reason)
	}
	url, reason := translate(whole)
	if reason != "" {
		return nil, errors.New(reason)
	}
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		// The error quotes the URL, and hides passwords as far as it finds them.
		return nil, errors.New(whyRefused(url, err))
	}
	// Each step takes its parameters from those that pgx does not know.
	rest := leftover(c.ConnConfig.RuntimeParams)
	for _, step := range []func(*pgx.ConnConfig) error{rest.refuse, rest.limitTLS, rest.resolve, rest.dial} {
		if err := step(c.ConnConfig); err != nil {
			return nil, err
		}
	}
	pooler, _ := rest.take("pgbouncer") // Prisma's
	settings, err := rest.settings(c.ConnConfig)
	if err != nil {
		return nil, err
	}
	c.BeforeConnect = func(_ context.Context, next *pgx.ConnConfig) error {
		// Certificates are renewed while a process runs. pgx reads the client's again, but finds them by the address of the
		// tls.Config, which therefore stays. If the authority's file cannot be read now, the first one is used.
		if own := tlsConfigs(next); len(own) > 0 {
			if fresh, err := Parse(whole); err == nil {
				renewed := tlsConfigs(fresh.Pool.ConnConfig)
				for i := range min(len(own), len(renewed)) {
					own[i].RootCAs, own[i].VerifyPeerCertificate = renewed[i].RootCAs, renewed[i].VerifyPeerCertificate
				}
			}
		}
		return nil
	}
	return &Config{Pool: c, Settings: settings, Pooled: pooler == "true"}, nil
}

// WarnIfUnverified logs a warning if a URL allows a connection to another host that does not check the server's certificate.
// Parse reports an invalid URL.
func WarnIfUnverified(text string, logger *slog.Logger) {
	c, err := Parse(text)
	if err != nil {
		return
	}
	for _, target := range targets(c.Pool.ConnConfig) {
		address, _ := netip.ParseAddr(target.Host)
		local := strings.HasPrefix(target.Host, "/") || strings.EqualFold(target.Host, "localhost") || address.IsLoopback()
		if t := target.TLSConfig; !local && (t == nil || t.InsecureSkipVerify && t.VerifyPeerCertificate == nil) { // pgx has the latter for verify-ca
			logger.Warn("the database's certificate is not checked, so others on the network may read or change jobs; set sslmode=verify-full in the URL", "host", target.Host)
			return
		}
	}
}

// leftover are the parameters that pgx would send to the server as settings.
type leftover map[string]string

// take removes a parameter. It returns its value, and its origin for a message.
func (l leftover) take(name string) (value, from string) {
	value, given := l[name]
	delete(l, name)
	if variable := variables[name]; !given && variable != "" {
		return os.Getenv(variable), variable + " in the environment"
	}
	return value, "the URL parameter " + name
}

func (l leftover) refuse(*pgx.ConnConfig) error {
	for _, u := range unsupported {
		if value, from := l.take(u.name); value != "" && !slices.Contains(u.harmless, strings.ToLower(value)) {
			return fmt.Errorf("%s is not supported: %s", from, u.remedy)
		}
	}
	return nil
}

// targets are the hosts in the order in which pgx tries them. A host comes twice if it is tried with
// and without TLS.
func targets(c *pgx.ConnConfig) []*pgconn.FallbackConfig {
	return append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...)
}

// tlsConfigs are those of the targets that are tried with TLS.
func tlsConfigs(c *pgx.ConnConfig) (all []*tls.Config) {
	for _, target := range targets(c) {
		if target.TLSConfig != nil {
			all = append(all, target.TLSConfig)
		}
	}
	return all
}

func (l leftover) limitTLS(c *pgx.ConnConfig) error {
	var limits [2]uint16
	for i, name := range []string{"ssl_min_protocol_version", "ssl_max_protocol_version"} {
		value, from := l.take(name)
		if limits[i] = tlsVersions[strings.ToLower(value)]; value != "" && limits[i] == 0 {
			return fmt.Errorf("%s is invalid, wanted TLSv1.2 or TLSv1.3", from)
		}
	}
	for _, config := range tlsConfigs(c) {
		config.MinVersion, config.MaxVersion = limits[0], limits[1]
	}
	return nil
}

// resolve applies hostaddr. The server's certificate is still checked against the host's name.
func (l leftover) resolve(c *pgx.ConnConfig) error {
	value, from := l.take("hostaddr")
	if value == "" {
		return nil
	}
	hosts := slices.CompactFunc(targets(c), func(a, b *pgconn.FallbackConfig) bool { return a.Host == b.Host && a.Port == b.Port })
	addresses, known := strings.Split(value, ","), map[string][]string{}
	for i, address := range addresses {
		host := hosts[min(i, len(hosts)-1)].Host
		_, err := netip.ParseAddr(address)
		if err != nil && address != "" || len(hosts) > 1 && len(hosts) != len(addresses) || strings.HasPrefix(host, "/") {
			return fmt.Errorf("%s is invalid, wanted one IP address for each host name", from)
		}
		if address != "" {
			known[host] = append(known[host], address)
		}
	}
	lookup := c.LookupFunc
	c.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		if addresses := known[host]; addresses != nil {
			return addresses, nil
		}
		return lookup(ctx, host)
	}
	return nil
}

// dial applies the keepalives and time limits of the client's side. Zero means the default.
func (l leftover) dial(c *pgx.ConnConfig) error {
	enabled, idle, interval, count := 1, 0, 0, 0
	for name, into := range map[string]*int{"keepalives": &enabled, "keepalives_idle": &idle, "keepalives_interval": &interval, "keepalives_count": &count} {
		value, from := l.take(name)
		if value == "" {
			continue
		}
		n, err := strconv.ParseUint(value, 10, 15) // the kernel's limit
		if err != nil {
			return fmt.Errorf("%s is invalid, wanted a whole number up to 32767", from)
		}
		*into = int(n)
	}
	limit := silence
	// It is a setting of the server too, which also takes a unit.
	if n, err := strconv.ParseUint(l["tcp_user_timeout"], 10, 31); err == nil && n > 0 {
		limit = time.Duration(n) * time.Millisecond
	}
	dialer := &net.Dialer{Control: limitSilence(limit), KeepAlive: -1, KeepAliveConfig: net.KeepAliveConfig{
		Enable:   enabled != 0,
		Idle:     time.Duration(cmp.Or(idle, 15)) * time.Second,
		Interval: time.Duration(cmp.Or(interval, 5)) * time.Second,
		Count:    cmp.Or(count, 3),
	}}
	c.DialFunc, c.ConnectTimeout = dialer.DialContext, cmp.Or(c.ConnectTimeout, connectTimeout)
	return nil
}

// settings takes all other parameters as settings of the server. It returns those that are not in the startup packet.
func (l leftover) settings(c *pgx.ConnConfig) (map[string]string, error) {
	fallback, _ := l.take("fallback_application_name")
	options, _ := l.take("options")
	if l["client_encoding"] == "auto" {
		delete(l, "client_encoding")
	}
	for _, name := range slices.Sorted(maps.Keys(l)) {
		if reason := whyNoSetting(name); reason != "" {
			return nil, errors.New(reason)
		}
	}
	inOptions, others := splitOptions(options)
	// PGOPTIONS may be meant for another client, and must not weaken commits.
	delete(inOptions, "synchronous_commit")
	delete(inOptions, "default_transaction_isolation")
	settings := map[string]string{"application_name": cmp.Or(fallback, "workpull")}
	maps.Copy(settings, inOptions)
	maps.Copy(settings, l)
	level, given := settings["default_transaction_isolation"]
	if given && !slices.Contains([]string{"read uncommitted", "read committed", "repeatable read", "serializable"}, strings.ToLower(level)) {
		return nil, errors.New("the URL parameter default_transaction_isolation is invalid, wanted read committed, repeatable read or serializable")
	}

	c.RuntimeParams = map[string]string{}
	if others != "" {
		c.RuntimeParams["options"] = others
	}
	for _, name := range atStartup {
		if value, given := settings[name]; given {
			c.RuntimeParams[name] = value
			delete(settings, name)
		}
	}
	return settings, nil
}

var (
	// argument matches an argument in options, in which a backslash escapes a blank.
	argument = regexp.MustCompile(`(?s)(?:-c\s+)?(?:\\.|\S)+`)
	// assignment matches -c name=value and --name=value.
	assignment = regexp.MustCompile(`(?s)^(?:-c\s*|--)([^=]+)=(.*)$`)
	escaped    = regexp.MustCompile(`(?s)\\(.)`)
)

// splitOptions returns the settings in the parameter options, and its other arguments. Some hosted
// databases route by those.
func splitOptions(options string) (settings map[string]string, others string) {
	settings = map[string]string{}
	var kept []string
	for _, word := range argument.FindAllString(options, -1) {
		if found := assignment.FindStringSubmatch(word); found != nil {
			settings[strings.ReplaceAll(strings.ToLower(found[1]), "-", "_")] = escaped.ReplaceAllString(found[2], "$1")
		} else {
			kept = append(kept, word)
		}
	}
	return settings, strings.Join(kept, " ")
}
