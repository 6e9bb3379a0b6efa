package pgurl

import (
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// form ends the errors about a text that is no URL.
const form = "wanted postgres://user:password@host:port/database"

var (
	// driver matches the beginning of a URL for SQLAlchemy or JDBC.
	driver = regexp.MustCompile(`(?i)^(?:jdbc:postgresql|postgres(?:ql)?\+[a-z0-9_]+)://`)
	// stranger matches the beginning of a URL that is not PostgreSQL's.
	stranger = regexp.MustCompile(`(?i)^(?:jdbc:)?(?:mysql|mariadb|sqlserver|mssql|oracle|sqlite|mongodb|redis|rediss|amqp|amqps|kafka|cockroachdb|http|https)(?:\+[a-z0-9_]+)?:`)
	// keywords matches the beginning of a connection string of keywords and values.
	keywords = regexp.MustCompile(`(?i)^(?:host|hostaddr|port|dbname|user|password|sslmode|service)\s*=`)
	// port matches a host, which may be an IPv6 address in brackets, and its port.
	port = regexp.MustCompile(`^(\[[^]]*\]|[^:\[]*)(?::([0-9]*))?$`)
	// badEscape matches a % without two hexadecimal digits, and %00.
	badEscape = regexp.MustCompile(`%(?:00|[^0-9a-fA-F]|[0-9a-fA-F][^0-9a-fA-F]|.?$)`)
)

// secret are the parameters of a URL that never leave the process.
var secret = []string{"password", "sslpassword", "oauth_client_secret", "scram_client_key", "scram_server_key"}

// stray reports whether a character is blank or invisible. Files and web pages leave such
// characters at the ends of a value.
func stray(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsControl(r) || unicode.Is(unicode.Cf, r)
}

// Find checks a URL from a file, a Secret or a command line. It returns the URL
// with its passwords and without them. If there is no usable URL, the reason says why, and quotes
// no part of the text that could be a password.
func Find(text string) (whole, public, reason string) {
	text = strings.TrimFunc(text, stray)
	if strings.Contains(text, "\x00") || strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff") {
		return "", "", "the URL is encoded as UTF-16 (the default of PowerShell and some editors), wanted UTF-8"
	}
	text = withoutDriver(text)
	scheme, rest, found := strings.Cut(text, "://")
	scheme = strings.ToLower(scheme)
	if !found || scheme != "postgres" && scheme != "postgresql" {
		return "", "", whyNoURL(text)
	}
	whole = scheme + "://" + rest
	public, reason = withoutPassword(scheme, rest)
	return whole, public, reason
}

// Place returns a URL without its scheme and its user. The URL must have no password.
func Place(public string) string {
	_, rest, _ := strings.Cut(public, "://")
	_, rest = cutUser(rest)
	return rest
}

// whyNoURL returns the reason for a text that does not begin with postgres://.
func whyNoURL(text string) string {
	switch {
	case text == "":
		return "the URL is empty, " + form
	case stranger.MatchString(text):
		return "the URL is not a PostgreSQL URL, " + form
	case keywords.MatchString(text):
		return "the address has the form host=... dbname=..., " + form
	case strings.ContainsAny(text, "\r\n"):
		return "the text has several lines and does not begin with a URL, wanted one URL on one line"
	}
	return "the URL does not begin with postgres:// or postgresql://, " + form + ", without quotes or a variable's name, and not in base64"
}

// withoutPassword returns the URL without its passwords, or the reason why it is refused.
func withoutPassword(scheme, rest string) (public, reason string) {
	user, rest := cutUser(rest)
	if strings.Contains(rest, " #") {
		return "", "the URL is followed by a comment: remove the comment"
	}
	if strings.ContainsAny(rest, "\r\n") {
		return "", "the URL contains a line break, wanted one URL on one line"
	}
	// The user ends at the first slash, so a password with one leaves its @ here.
	if strings.ContainsAny(rest, "@#") {
		return "", "the URL has an @ or # that is not escaped: in the user and the password write / as %2F, @ as %40, # as %23 and % as %25"
	}
	if badEscape.MatchString(user) || badEscape.MatchString(rest) {
		return "", "the URL has an invalid percent escape: write % as %25"
	}
	for _, r := range rest {
		if r != ' ' && stray(r) {
			return "", fmt.Sprintf("the URL contains the invisible character %U: remove it", r)
		}
	}
	rest, query, _ := strings.Cut(rest, "?")
	hosts, path, hasPath := strings.Cut(rest, "/")
	for host := range strings.SplitSeq(hosts, ",") {
		if reason := whyNoHost(host); reason != "" {
			return "", reason
		}
	}
	var b strings.Builder
	b.WriteString(scheme + "://")
	if name, _, _ := strings.Cut(user, ":"); name != "" {
		b.WriteString(name + "@")
	}
	b.WriteString(hosts)
	if hasPath {
		b.WriteString("/" + path)
	}
	if query == "" {
		return b.String(), ""
	}
	separator := "?"
	for pair := range strings.SplitSeq(strings.TrimSuffix(query, "&"), "&") {
		if strings.Count(pair, "=") != 1 {
			return "", "a URL parameter is not of the form name=value: in a value write & as %26 and = as %3D"
		}
		if !slices.Contains(secret, parameter(pair)) {
			b.WriteString(separator + pair)
			separator = "&"
		}
	}
	return b.String(), ""
}

// cutUser returns the user and the password, as libpq finds them, and what follows their @.
func cutUser(rest string) (user, after string) {
	if i := strings.IndexAny(rest, "@/"); i >= 0 && rest[i] == '@' {
		return rest[:i], rest[i+1:]
	}
	return "", rest
}

// parameter is the canonical name in a pair of a query whose escapes are good.
func parameter(pair string) string {
	key, _, _ := strings.Cut(pair, "=")
	name, err := url.PathUnescape(key)
	if err != nil {
		return key
	}
	return canonical(strings.Trim(name, " "))
}

// whyNoHost returns the reason why a host and its port are refused, or "".
func whyNoHost(host string) string {
	parts := port.FindStringSubmatch(host)
	if parts == nil {
		if _, err := netip.ParseAddr(host); err == nil {
			return "an IPv6 address in the URL has no brackets, wanted [address]:port"
		}
		return "a port in the URL is not a number, or the @ between password and host is missing, " + form
	}
	if n, err := strconv.Atoi(parts[2]); parts[2] != "" && (err != nil || n < 1 || n > 65535) {
		return "a port in the URL is out of range, wanted 1 to 65535"
	}
	return ""
}
