package postgres_test

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/queue/postgres"
)

// says fails unless the error is one line without a password, and has the parts in its first 300
// bytes. A condition shows little more.
func says(t *testing.T, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("no error, wanted one that says %q", parts)
	}
	text := err.Error()
	t.Log(text)
	if strings.ContainsAny(text, "\n\t") || strings.Contains(text, secret) || strings.Contains(text, "horse") {
		t.Error("the error has several lines or a password")
	}
	for _, part := range parts {
		if !strings.Contains(text[:min(len(text), 300)], part) {
			t.Errorf("the error does not begin with %q", part)
		}
	}
}

// outcome is a URL, and the parts of its error. Without parts, the URL works.
type outcome struct {
	url  string
	says []string
}

func works(url string) outcome                  { return outcome{url, nil} }
func fails(url string, parts ...string) outcome { return outcome{url, parts} }

func check(t *testing.T, outcomes map[string]outcome) {
	t.Helper()
	for name, c := range outcomes {
		t.Run(name, func(t *testing.T) {
			q := open(t, c.url, fmt.Sprintf("shop/%x", crc32.ChecksumIEEE([]byte(t.Name()))))
			if c.says == nil {
				exercise(t, q)
				return
			}
			_, _, err := q.Load(t.Context())
			says(t, err, c.says...)
		})
	}
}

func TestErrorsBeginWithCauseAndRemedy(t *testing.T) {
	programs.Need(t, programs.Postgres, programs.PgBouncer)
	server := pgtest.Shared(t)
	url, closed, migrated := server.Database(t), server.Database(t), server.Database(t)
	if err := postgres.Migrate(t.Context(), migrated); err != nil {
		t.Fatal(err)
	}
	weak, limited := "weak_"+database(t, url), "limited_"+database(t, url)
	server.Exec(t, "postgres", fmt.Sprintf(`
		CREATE ROLE %s LOGIN PASSWORD '%s'; CREATE ROLE %s LOGIN PASSWORD '%[2]s' CONNECTION LIMIT 0;
		REVOKE CONNECT ON DATABASE %[4]s FROM PUBLIC`, weak, secret, limited, database(t, closed)))
	as := func(role, url string) string {
		_, at, _ := strings.Cut(url, "@")
		return "postgres://" + role + ":" + secret + "@" + strings.Replace(at, "sslmode=disable", "sslmode=prefer", 1)
	}
	nobody := fmt.Sprint("127.0.0.1:", testport.Free(t, 1)[0])
	pooled := server.Pooler(t).URL(url)
	full := server.Pooler(t, "max_client_conn = 0").URL(url)
	check(t, map[string]outcome{
		"nobody listens": fails("postgres://u:"+secret+"@"+nobody+"/db", "cannot reach the database at "+nobody, "connection refused", "check the host and port"),
		// The resolver refuses this name without asking a server.
		"unknown host":         fails("postgres://u:"+secret+"@no..host/db", `the host "no..host" is unknown`, "SERVICE.NAMESPACE"),
		"wrong password":       fails(as("postgres", url), `refuses the password of role "postgres"`, "correct"),
		"missing database":     fails(strings.Replace(url, database(t, url), "missing", 1), `database "missing" does not exist`, "create it"),
		"too many connections": fails(as(limited, url), "no free connection", "pool_max_conns"),
		"may not connect":      fails(as(weak, closed), "may not connect", "GRANT CONNECT"),
		"may not migrate":      fails(as(weak, url), "lacks the privileges", "workpull migrate --grant "+weak),
		"has no grants":        fails(as(weak, migrated), "lacks the privileges", "workpull migrate --grant "+weak),
		"read-only":            fails(migrated+"&default_transaction_read_only=on", "read-only", "primary"),
		"no primary": fails(strings.Replace(url, "@", "@"+nobody+",", 1)+"&default_transaction_read_only=on&target_session_attrs=read-write",
			"no host of the URL takes writes", "primary"),
		"server without TLS":        fails(strings.Replace(url, "disable", "verify-full", 1), "does not offer TLS", "sslmode=disable"),
		"an authority, but no TLS":  fails(strings.Replace(url, "sslmode=disable", "sslrootcert="+file(t, pgtest.NewAuthority(t).PEM), 1), "does not offer TLS"),
		"pooler, wrong password":    fails(as("postgres", pooled), `refuses the password of role "postgres"`),
		"pooler, missing database":  fails(strings.Replace(pooled, database(t, url), "missing", 1), `database "missing" does not exist`, "create it"),
		"pooler, full":              fails(full, "no free connection"),
		"pooler, startup parameter": fails(pooled+"&options=-e", "the pooler refuses", "options", "remove"),
		"pooler, unknown parameter": fails(pooled+"&colour=red", `"colour"`, "remove"),
		"pooler in statement mode":  fails(server.Pooler(t, "pool_mode = statement").URL(url), "statement mode", "pool_mode"),
	})
}

func file(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.pem")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestTLS(t *testing.T) {
	server, authority := pgtest.New(t), pgtest.NewAuthority(t)
	server.DemandTLS(t, authority, "localhost", "ssl_max_protocol_version = 'TLSv1.2'")
	byAddress := strings.Replace(server.Database(t), "sslmode=disable&", "", 1)
	url := strings.Replace(byAddress, "127.0.0.1", "localhost", 1)
	ca, other := "&sslrootcert="+file(t, authority.PEM), "&sslrootcert="+file(t, pgtest.NewAuthority(t).PEM)
	server.Exec(t, "postgres", "CREATE ROLE certified SUPERUSER LOGIN")
	certified := strings.Replace(url, "//postgres:", "//certified:", 1) + "&sslmode=verify-full" + ca
	certificate, key := authority.Issue(t, "certified")
	const unknown = "an unknown authority"
	check(t, map[string]outcome{
		"verify-full":                    works(url + "&sslmode=verify-full" + ca),
		"verify-ca":                      works(byAddress + "&sslmode=verify-ca" + ca),
		"no sslmode":                     works(url),
		"channel binding":                works(url + "&sslmode=require&channel_binding=require"),
		"hostaddr":                       works(url + "&hostaddr=127.0.0.1&sslmode=verify-full" + ca),
		"client certificate":             works(certified + "&sslcert=" + file(t, certificate) + "&sslkey=" + file(t, key)),
		"ssl=true":                       works(url + "&ssl=true"),
		"no-verify":                      works(url + "&sslmode=no-verify"),
		"ssl of asyncpg":                 works(url + "&ssl=verify-full" + ca),
		"lowest version":                 works(url + "&sslmode=require&ssl_min_protocol_version=TLSv1.2"),
		"lowest version too high":        fails(url+"&sslmode=require&ssl_min_protocol_version=TLSv1.3", "TLS handshake", "ssl_min_protocol_version"),
		"no authority":                   fails(url+"&sslmode=verify-full", unknown, "sslrootcert"),
		"another authority":              fails(url+"&sslmode=verify-full"+other, unknown, "sslrootcert"),
		"another one, verify-ca":         fails(url+"&sslmode=verify-ca"+other, unknown, "sslrootcert"),
		"ssl=true after sslmode":         fails(url+"&sslmode=verify-full&ssl=true", unknown),
		"ssl=true of JDBC":               fails("jdbc:"+strings.Replace(url, "postgres:", "postgresql:", 1)+"&ssl=true", unknown),
		"sslaccept of Prisma":            fails(url+"&sslmode=require&sslaccept=strict", unknown),
		"sslMode":                        fails(url+"&sslMode=verify-full", unknown),
		"wrong host name":                fails(byAddress+"&sslmode=verify-full"+ca, `is for localhost, not for "127.0.0.1"`, "sslmode=verify-ca"),
		"wrong name, public authorities": fails(byAddress+"&sslmode=verify-full", "use its name in the URL ("),
		"wrong name, system":             fails(byAddress+"&sslrootcert=system", "use its name in the URL ("),
		"verify-ca without an authority": fails(byAddress+"&sslmode=verify-ca", "use its name in the URL ("),
		"only an authority":              works(url + ca),
		"only another authority":         fails(url+other, unknown),
		"only an authority, wrong name":  fails(byAddress+ca, `is for localhost, not for "127.0.0.1"`),
		"missing file":                   fails(url+"&sslmode=verify-full&sslrootcert=/missing/ca.crt", `cannot read the file "/missing/ca.crt"`, "mount"),
		"the server demands TLS":         fails(url+"&sslmode=disable", "without TLS", "sslmode=verify-full"),
		"no client certificate":          fails(certified, "client certificate", "sslcert"),
		"binding without a method":       fails(certified+"&channel_binding=require&sslcert="+file(t, certificate)+"&sslkey="+file(t, key), "channel_binding"),
	})

	t.Run("a corrected file is read without a restart", func(t *testing.T) {
		path := file(t, pgtest.NewAuthority(t).PEM)
		q := open(t, url+"&sslmode=verify-full&sslrootcert="+path, "renewed")
		if _, _, err := q.Load(t.Context()); err == nil {
			t.Fatal("the other authority is trusted")
		}
		if err := os.WriteFile(path, []byte(authority.PEM), 0o600); err != nil {
			t.Fatal(err)
		}
		exercise(t, q)
	})
}
