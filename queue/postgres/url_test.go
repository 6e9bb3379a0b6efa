package postgres_test

import (
	"encoding/base64"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/postgres"
)

// around are texts in which people save the URL of a database.
var around = map[string]func(url string) string{
	"as it is":             func(url string) string { return url },
	"line break":           func(url string) string { return url + "\n" },
	"line break, Windows":  func(url string) string { return url + "\r\n" },
	"blanks":               func(url string) string { return " \t" + url + "  \n\n" },
	"byte-order mark":      func(url string) string { return "\ufeff" + url },
	"zero-width space":     func(url string) string { return "\u200b" + url + "\u200b" },
	"no-break space":       func(url string) string { return url + "\u00a0" },
	"driver of SQLAlchemy": func(url string) string { return strings.Replace(url, "postgres:", "postgresql+asyncpg:", 1) },
	"JDBC":                 func(url string) string { return "jdbc:postgresql" + strings.TrimPrefix(url, "postgres") },
	"scheme in capitals":   func(url string) string { return strings.Replace(url, "postgres://", "Postgres://", 1) },
}

// TestURLAsItIsSaved: what an editor, a shell or a web page leaves around a URL does not
// matter, and the queue is the same one.
func TestURLAsItIsSaved(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	want := open(t, url, "f").ID()
	for name, save := range around {
		t.Run(name, func(t *testing.T) {
			if err := postgres.Migrate(t.Context(), save(url)); err != nil {
				t.Errorf("migrate: %v", err)
			}
			q := open(t, save(url), "f")
			holds(t, q)
			if q.ID() != want {
				t.Errorf("ID %s, wanted %s", q.ID(), want)
			}
		})
	}
}

// TestBadURLSaysWhy: a URL that cannot be used is refused with the cause, and without a
// word that could be the password.
func TestBadURLSaysWhy(t *testing.T) {
	good := "postgres://u:" + secret + "@127.0.0.1:1/db"
	encoded := base64.StdEncoding.EncodeToString([]byte(good + "\n"))
	notPEM := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(notPEM, []byte("none"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ url, says string }{
		"empty":                          {"", "the URL is empty, wanted postgres://"},
		"nothing but a line break":       {"\r\n", "the URL is empty, wanted postgres://"},
		"UTF-16":                         {inUTF16(good), "the URL is encoded as UTF-16"},
		"UTF-16 without a mark":          {inUTF16(good)[2:], "the URL is encoded as UTF-16"},
		"encoded twice":                  {encoded, "not in base64"},
		"MySQL":                          {"mysql://u:" + secret + "@127.0.0.1/db", "not a PostgreSQL URL"},
		"keywords":                       {"host=127.0.0.1 user=u password=" + secret, "has the form host=... dbname=..."},
		"no scheme":                      {"u:" + secret + "@127.0.0.1/db", "does not begin with postgres://"},
		"one quotation mark":             {`"` + good, "without quotes"},
		"line of .env":                   {"DATABASE_URL=" + good, "or a variable's name"},
		"two lines":                      {good + "\nOTHER=" + secret, "contains a line break"},
		"two URLs":                       {good + "\n" + good, "contains a line break"},
		"a whole .env":                   {"# the database\nDATABASE_URL=" + good + "\n", "has several lines"},
		"comment":                        {good + " # " + secret, "is followed by a comment"},
		"zero-width space in the host":   {"postgres://u:" + secret + "@127.0.0.1\u200b/db", "invisible character U+200B"},
		"slash in the password":          {"postgres://u:a/" + secret + "@127.0.0.1/db", "write / as %2F"},
		"at in the password":             {"postgres://u:a@" + secret + "@127.0.0.1/db", "@ as %40"},
		"slash and hash in the password": {"postgres://u:a/#" + secret + "@127.0.0.1/db", "# as %23"},
		"percent in the password":        {"postgres://u:100%" + secret + "@127.0.0.1/db", "write % as %25"},
		"ampersand in the password":      {"postgres://127.0.0.1/db?user=u&password=a&" + secret, "write & as %26"},
		"no host":                        {"postgres://u:" + secret + "/db", "the @ between password and host is missing"},
		"port in words":                  {"postgres://u:" + secret + "@127.0.0.1:five/db", "a port in the URL is not a number"},
		"port out of range":              {"postgres://u:" + secret + "@127.0.0.1:543210/db", "out of range, wanted 1 to 65535"},
		"port zero":                      {"postgres://u:" + secret + "@127.0.0.1:0/db", "out of range, wanted 1 to 65535"},
		"IPv6 address":                   {"postgres://u:" + secret + "@::1/db", "no brackets"},
		"sslmode":                        {good + "?connect_timeout=1&sslmode=on", "the URL parameter sslmode is invalid, wanted disable, allow"},
		"sslmode, ? in the password":     {"postgres://u:a?" + secret + "@127.0.0.1:1/db?sslmode=on", "the URL parameter sslmode is invalid"},
		"blank in the password":          {"postgres://u:a " + secret + "@127.0.0.1:1/db", "the URL contains a space: write it as %20"},
		"blank in a parameter":           {good + "?application_name=my jobs", "the URL contains a space: write it as %20"},
		"time-out with a unit":           {good + "?connect_timeout=5s", "the URL parameter connect_timeout is invalid, wanted whole seconds"},
		"connections":                    {good + "?pool_max_conns=many", "the URL parameter pool_max_conns is invalid, wanted a whole number"},
		"certificates that are not":      {good + "?sslmode=verify-full&sslrootcert=" + notPEM, "the URL parameter sslrootcert is invalid, wanted the path of a PEM certificate file"},
		"no file of certificates":        {good + "?sslmode=verify-full&sslrootcert=/missing/ca.pem", `cannot read the file "/missing/ca.pem" set by the URL parameter sslrootcert: no such file`},
		"key in place of its file":       {good + "?sslcert=" + notPEM + "&sslkey=" + secret, "cannot read the file set by the URL parameter sslkey"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, loading := open(t, c.url, "f").Load(t.Context())
			for doing, err := range map[string]error{"load": loading, "migrate": postgres.Migrate(t.Context(), c.url)} {
				if !errors.Is(err, postgres.ErrAddress) || !strings.Contains(err.Error(), c.says) {
					t.Errorf("%s: %v, wanted one that says %q", doing, err, c.says)
				}
				if err != nil && strings.Contains(err.Error(), secret) {
					t.Errorf("%s: the password is in %q", doing, err)
				}
			}
		})
	}
}

func inUTF16(text string) string {
	bytes := []byte{0xff, 0xfe}
	for _, unit := range utf16.Encode([]rune(text + "\r\n")) {
		bytes = append(bytes, byte(unit), byte(unit>>8))
	}
	return string(bytes)
}

// TestPasswordWithALineBreak: a password is taken as it is given, since that of the
// server may come from the same file. Where the server refuses it, the error says what
// nobody sees.
func TestPasswordWithALineBreak(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	_, at, _ := strings.Cut(url, "@")
	server.Exec(t, "postgres", "CREATE ROLE saved SUPERUSER LOGIN PASSWORD E'"+secret+"\\n'")
	server.Exec(t, "postgres", "CREATE ROLE typed SUPERUSER LOGIN PASSWORD '"+secret+"'")
	missing := filepath.Join(t.TempDir(), "pgpass")
	for name, c := range map[string]struct {
		url  string
		set  map[string]string
		says string // empty where it works
	}{
		"both have it":             {"postgres://saved@" + at, map[string]string{"PGPASSWORD": secret + "\n"}, ""},
		"PGPASSWORD has it":        {"postgres://typed@" + at, map[string]string{"PGPASSWORD": secret + "\n"}, "PGPASSWORD has leading or trailing whitespace"},
		"the URL has it":           {"postgres://typed:" + secret + "%0A@" + at, nil, "the password has leading or trailing whitespace"},
		"the URL has it unescaped": {"postgres://typed:" + secret + "\n@" + at, nil, "the password has leading or trailing whitespace"},
		"no password":              {"postgres://typed@" + at, nil, "no password was given"},
		"no file of passwords":     {"postgres://typed@" + at, map[string]string{"PGPASSFILE": missing + "\n"}, `the PGPASSFILE file "` + missing + `\n" cannot be read`},
		"user":                     {"postgres://" + at, map[string]string{"PGUSER": "typed\n", "PGPASSWORD": secret}, "PGUSER in the environment has leading or trailing whitespace"},
		"sslmode": {"postgres://typed@" + strings.Replace(at, "sslmode=disable&", "", 1), map[string]string{"PGSSLMODE": "disable\n", "PGPASSWORD": secret},
			"PGSSLMODE in the environment has leading or trailing whitespace"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, name := range []string{"PGPASSWORD", "PGPASSFILE", "PGUSER", "PGSSLMODE"} {
				t.Setenv(name, c.set[name])
			}
			q := open(t, c.url, "f")
			if c.says == "" {
				holds(t, q)
				return
			}
			_, _, loading := q.Load(t.Context())
			for doing, err := range map[string]error{"load": loading, "migrate": postgres.Migrate(t.Context(), c.url)} {
				if err == nil || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), secret) {
					t.Errorf("%s: %v, wanted one that says %q", doing, err, c.says)
				}
			}
		})
	}
}
