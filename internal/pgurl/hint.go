package pgurl

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// wants are the parameters with values that pgx may refuse, and the values that it takes.
var wants = []struct{ parameter, value string }{
	{"sslmode", "disable, allow, prefer, require, verify-ca or verify-full"},
	{"sslrootcert", "the path of a PEM certificate file, or system"},
	{"sslcert", "the path of a PEM certificate file, together with sslkey (an authority's certificate goes in sslrootcert)"},
	{"sslkey", "the path of the PEM key file for sslcert, with sslpassword if the key is encrypted"},
	{"sslcertmode", "disable, allow or require"},
	{"sslnegotiation", "postgres or direct"},
	{"target_session_attrs", "any, read-write, read-only, primary, standby or prefer-standby"},
	{"connect_timeout", "whole seconds"},
	{"port", "one port from 1 to 65535, or one for each host"},
	{"channel_binding", "disable, prefer or require"},
	{"require_auth", "methods such as scram-sha-256"},
	{"min_protocol_version", "3.0, 3.2 or latest"},
	{"max_protocol_version", "3.0, 3.2 or latest"},
	{"service", "a service defined in the PGSERVICEFILE file"},
	{"pool_max_conns", "a whole number of at least 1"},
	{"pool_min_conns", "a whole number"},
	{"pool_min_idle_conns", "a whole number"},
	{"pool_max_conn_lifetime", "a duration such as 1h"},
	{"pool_max_conn_lifetime_jitter", "a duration such as 1m"},
	{"pool_max_conn_idle_time", "a duration such as 30m"},
	{"pool_health_check_period", "a duration such as 1m"},
	{"pool_ping_timeout", "a duration such as 5s"},
}

// whyRefused returns the reason why pgx refuses a URL. A parameter is the cause if pgx takes the
// URL without it. Of the values, only the names of certificate files are quoted.
func whyRefused(whole string, err error) string {
	_, rest, _ := strings.Cut(whole, "://")
	_, rest = cutUser(rest) // there may be a ? in the password
	_, query, _ := strings.Cut(rest, "?")
	before := strings.TrimSuffix(whole, "?"+query)
	pairs := strings.Split(query, "&")
	var file *fs.PathError
	if errors.As(err, &file) {
		return whyUnreadable(pairs, file)
	}
	if escaped := strings.ReplaceAll(whole, " ", "%20"); escaped != whole {
		if _, err := pgxpool.ParseConfig(escaped); err == nil {
			return "the URL contains a space: write it as %20"
		}
	}
	for _, want := range wants {
		others := slices.DeleteFunc(slices.Clone(pairs), func(pair string) bool { return parameter(pair) == want.parameter })
		if len(others) == len(pairs) {
			continue
		}
		if _, err := pgxpool.ParseConfig(before + "?" + strings.Join(others, "&")); err == nil {
			return fmt.Sprintf("the URL parameter %s is invalid, wanted %s", want.parameter, want.value)
		}
	}
	for _, name := range []string{"PGPORT", "PGSSLMODE", "PGTARGETSESSIONATTRS", "PGCONNECT_TIMEOUT", "PGSERVICE"} {
		if value := os.Getenv(name); value != strings.TrimFunc(value, stray) {
			return name + " in the environment has leading or trailing whitespace: remove it"
		}
	}
	return "invalid connection settings: check the URL, its parameters, the PG* environment variables and the files they refer to"
}

// whyUnreadable returns which file cannot be read, and why. The name of sslkey's file is not
// quoted: it may be the key itself, written there by mistake.
func whyUnreadable(pairs []string, file *fs.PathError) string {
	remedy := "correct the path, or mount the file there"
	if errors.Is(file, fs.ErrPermission) {
		remedy = "let the user of this process read it"
	}
	isFile := func(path string) bool {
		absolute, _ := filepath.Abs(path) // as pgx names the client's files
		return path == file.Path || absolute == file.Path
	}
	for _, name := range []string{"sslrootcert", "sslcert", "sslkey"} {
		variable := "PG" + strings.ToUpper(name)
		from := variable + " in the environment"
		if i := slices.IndexFunc(pairs, func(pair string) bool { return parameter(pair) == name }); i >= 0 {
			from = "the URL parameter " + name
			_, value, _ := strings.Cut(pairs[i], "=")
			if value, err := url.PathUnescape(value); err != nil || !isFile(strings.Trim(value, " ")) {
				continue
			}
		} else if !isFile(os.Getenv(variable)) {
			continue
		}
		if name == "sslkey" {
			return fmt.Sprintf("cannot read the file set by %s: %v: %s", from, file.Err, remedy)
		}
		return fmt.Sprintf("cannot read the file %q set by %s: %v: %s", file.Path, from, file.Err, remedy)
	}
	return fmt.Sprintf("cannot read a file set by the URL or the environment: %v", file.Err)
}

// whyStray returns the cause of an error of connecting if a variable of the environment ends with an
// invisible character, or "".
func whyStray(c *pgx.ConnConfig) string {
	for _, used := range []struct{ name, value string }{{"PGHOST", c.Host}, {"PGUSER", c.User}, {"PGDATABASE", c.Database}} {
		if used.value == os.Getenv(used.name) && used.value != strings.TrimFunc(used.value, stray) {
			return used.name + " in the environment has leading or trailing whitespace: remove it"
		}
	}
	return ""
}

// whyPassword returns the likely cause of a refused password, or the remedy. An invisible character
// at its end is not removed, since the server's password may have been set from the same file.
func whyPassword(c *pgx.ConnConfig) string {
	if c.Password == "" {
		if name := os.Getenv("PGPASSFILE"); name != "" {
			if _, failed := os.ReadFile(name); failed != nil {
				return fmt.Sprintf("no password was given, and the PGPASSFILE file %q cannot be read", name)
			}
			return "no password was given, and the PGPASSFILE file has no entry for this host, port, database and user"
		}
		return "no password was given in the URL, PGPASSWORD or PGPASSFILE"
	}
	if c.Password == strings.TrimFunc(c.Password, stray) {
		return "correct the user or the password in the URL"
	}
	from := "the password"
	if c.Password == os.Getenv("PGPASSWORD") {
		from = "PGPASSWORD"
	}
	return from + " has leading or trailing whitespace, which is sent as part of the password"
}
