package pgurl

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
)

// libpq are the parameters of libpq 18.
var libpq = strings.Fields(`host hostaddr port dbname user password passfile require_auth channel_binding connect_timeout
	client_encoding options application_name fallback_application_name keepalives keepalives_idle keepalives_interval
	keepalives_count tcp_user_timeout replication gssencmode sslmode requiressl sslnegotiation sslcompression sslcert sslkey
	sslkeylogfile sslpassword sslcertmode sslrootcert sslcrl sslcrldir sslsni requirepeer ssl_min_protocol_version
	ssl_max_protocol_version min_protocol_version max_protocol_version krbsrvname gsslib gssdelegation scram_client_key
	scram_server_key service target_session_attrs load_balance_hosts oauth_issuer oauth_client_id oauth_client_secret oauth_scope`)

// renamed are other tools' names of parameters, folded.
var renamed = map[string]string{"username": "user", "connectionlimit": "pool_max_conns"}

// ignored are the parameters without a meaning for Workpull, folded. None of them protects a
// connection, and none is a setting of the server.
var ignored = strings.Fields(
	// libpq. Workpull needs the one primary, and has no Kerberos.
	`loadbalancehosts sslcompression gsslib gssdelegation ` +
		// Prisma, Supabase and node-postgres. The tables are always in the schema workpull.
		`schema pooltimeout sockettimeout statementcachesize supa uselibpqcompat ` +
		// JDBC
		`currentschema logintimeout tcpkeepalive preparethreshold preparedstatementcachequeries rewritebatchedinserts
		stringtype defaultrowfetchsize assumeminserverversion ` +
		// SQLAlchemy, Rails, Doctrine and lib/pq
		`preparedstatementcachesize asyncfallback pool encoding preparedstatements serverversion charset binaryparameters`)

// fold removes the differences between sslMode, ssl_mode and ssl-mode.
func fold(name string) string {
	return strings.NewReplacer("_", "", "-", "").Replace(strings.ToLower(name))
}

// canonical returns libpq's spelling of a parameter. Other names are returned in lower case, as the
// server reads them.
func canonical(name string) string {
	folded := fold(name)
	if i := slices.IndexFunc(libpq, func(known string) bool { return fold(known) == folded }); i >= 0 {
		return libpq[i]
	}
	return cmp.Or(renamed[folded], strings.ToLower(name))
}

// parameters are those of a URL, by their canonical names. The values are escaped.
type parameters map[string]string

// translate rewrites the URL parameters of other tools in the form that pgx reads, or returns the
// reason why it cannot.
func translate(whole string) (translated, reason string) {
	_, rest, _ := strings.Cut(whole, "://")
	_, rest = cutUser(rest) // there may be a ? in the password
	place, query, _ := strings.Cut(rest, "?")
	p := parameters{}
	var last string // of ssl and sslmode
	for pair := range strings.SplitSeq(query, "&") {
		name := parameter(pair)
		if _, value, found := strings.Cut(pair, "="); found && !slices.Contains(ignored, fold(name)) {
			p[name] = value
		}
		if name == "ssl" || name == "sslmode" {
			last = name
		}
	}
	if reason := cmp.Or(p.translateTLS(last == "ssl"), p.implyTLS()); reason != "" {
		return "", reason
	}
	switch p["targetservertype"] { // JDBC
	case "primary", "master", "preferPrimary":
		p["target_session_attrs"] = cmp.Or(p["target_session_attrs"], "primary")
	}
	delete(p, "targetservertype")
	hosts, _, _ := strings.Cut(place, "/")
	if noHost := hosts == "" || hosts[0] == ':'; noHost && p["hostaddr"] != "" && p["host"] == "" && os.Getenv("PGHOST") == "" {
		p["host"] = p["hostaddr"]
	}
	var pairs []string
	for name, value := range p {
		pairs = append(pairs, strings.ReplaceAll(url.QueryEscape(name), "+", "%20")+"="+value)
	}
	slices.Sort(pairs)
	return strings.TrimSuffix(whole, "?"+query) + "?" + strings.Join(pairs, "&"), ""
}

// translateTLS turns the other ways to ask for TLS into sslmode. None of them weakens an sslmode
// that verifies the server.
func (p parameters) translateTLS(sslIsLast bool) (reason string) {
	mode, ssl, accept, required := p["sslmode"], p["ssl"], p["sslaccept"], p["requiressl"]
	for _, name := range []string{"ssl", "sslaccept", "requiressl"} {
		delete(p, name)
	}
	if mode == "no-verify" { // node-postgres
		mode = "require"
	}
	asked := ssl
	switch strings.ToLower(ssl) {
	case "", "disable", "allow", "prefer", "require", "verify-ca", "verify-full": // asyncpg
	case "true", "1", "on", "no-verify":
		asked = "require"
		if ssl == "true" && mode != "" && (!sslIsLast || strings.HasPrefix(mode, "verify-")) {
			asked = mode
		} else if ssl == "true" { // as in libpq, the later of the two counts
			mode = asked
		}
	case "false", "0", "off":
		asked = "disable"
	default:
		return "the URL parameter ssl is invalid: replace it with sslmode=verify-full, require or disable"
	}
	if mode = cmp.Or(mode, asked); asked != "" && asked != mode {
		return "the URL parameter ssl contradicts sslmode: remove ssl"
	}
	if required == "1" && mode == "" {
		mode = "require"
	}
	switch { // Prisma
	case accept == "" || accept == "accept_invalid_certs":
	case accept != "strict":
		return "the URL parameter sslaccept is invalid: replace it with sslmode=verify-full or require"
	case mode == "disable":
		return "the URL parameter sslaccept contradicts sslmode: remove one of them"
	default:
		mode = "verify-full"
	}
	if mode != "" {
		p["sslmode"] = mode
	}
	return ""
}

// implyTLS lets certificates choose the sslmode that uses them. With its default, pgx would check
// no certificate, and would send the password in plain text to a server that offers no TLS.
func (p parameters) implyTLS() (reason string) {
	mode, from := p["sslmode"], "sslmode"
	if mode == "" {
		mode, from = os.Getenv("PGSSLMODE"), "PGSSLMODE"
	}
	switch authority := p["sslrootcert"]; {
	case mode == "" && cmp.Or(authority, os.Getenv("PGSSLROOTCERT")) != "":
		p["sslmode"] = "verify-full"
	case mode == "" && p["sslcert"] != "":
		p["sslmode"] = "require"
	case (mode == "prefer" || mode == "allow") && authority != "" && authority != "system": // pgx always verifies for system
		return fmt.Sprintf("%s=%s ignores the URL parameter sslrootcert, and can connect unencrypted: set sslmode=verify-full, or remove sslrootcert", from, mode)
	}
	return ""
}

// withoutDriver removes the name of a driver from the scheme of SQLAlchemy or JDBC.
func withoutDriver(text string) string {
	prefix := driver.FindString(text)
	if prefix == "" {
		return text
	}
	text = "postgres://" + text[len(prefix):]
	if strings.EqualFold(prefix[:4], "jdbc") && !strings.Contains(strings.ToLower(text), "sslmode=") {
		// JDBC verifies the server for ssl=true. libpq only encrypts.
		text = strings.NewReplacer("?ssl=true", "?sslmode=verify-full", "&ssl=true", "&sslmode=verify-full").Replace(text)
	}
	return text
}

// whyNoSetting returns the reason why a parameter that the client does not know cannot be a setting
// of the server either, or "". A misspelt sslmode must be found before a password is sent.
func whyNoSetting(name string) string {
	folded := fold(name)
	if strings.Contains(name, ".") || name == "ssl_renegotiation_limit" {
		return ""
	}
	for _, known := range libpq {
		near := 1
		if len(known) > 5 && strings.HasPrefix(folded, known[:1]) { // wal_compression is no sslcompression
			near = 2
		}
		if distance(folded, fold(known)) <= near && known != name {
			return fmt.Sprintf("the URL parameter %s is unknown: did you mean %s?", name, known)
		}
	}
	for _, prefix := range []string{"ssl", "tls", "gss", "usessl"} {
		if strings.HasPrefix(folded, prefix) {
			return fmt.Sprintf("the URL parameter %s is not supported: remove it, and set up TLS with sslmode, sslrootcert, sslcert and sslkey", name)
		}
	}
	return ""
}

// distance is the number of bytes that must be inserted, removed or replaced to turn a into b.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
