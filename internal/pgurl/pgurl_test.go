package pgurl

import (
	"log/slog"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseSeparatesSettingsFromTheStartupPacket(t *testing.T) {
	t.Setenv("PGAPPNAME", "")
	t.Setenv("PGTZ", "")
	c, err := Parse("postgresql+asyncpg://u:p@db/shop?pgbouncer=true&search_path=a&options=-e%20-c%20lock_timeout%3D1h\n")
	require.NoError(t, err)
	require.True(t, c.Pooled)
	require.Equal(t, map[string]string{"search_path": "a", "lock_timeout": "1h"}, c.Settings)
	require.Equal(t, map[string]string{"application_name": "workpull", "options": "-e"}, c.Pool.ConnConfig.RuntimeParams)
	require.Nil(t, c.Pool.ConnConfig.AfterConnect)
}

func TestCertificatesImplyTLS(t *testing.T) {
	for _, c := range []struct{ query, mode, authority, want string }{
		{"", "", "", ""},
		{"sslrootcert=ca", "", "", "verify-full"},
		{"sslRootCert=ca&sslmode=", "", "", "verify-full"},
		{"", "", "ca", "verify-full"},
		{"sslcert=c&sslkey=k", "", "", "require"},
		{"sslcert=c&sslkey=k&sslrootcert=ca", "", "", "verify-full"},
		{"sslrootcert=ca&sslmode=verify-ca", "", "", "verify-ca"},
		{"sslrootcert=ca&sslmode=disable", "", "", "disable"},
		{"sslrootcert=ca&ssl=false", "", "", "disable"},
		{"sslrootcert=ca", "verify-ca", "", ""},
		{"sslmode=prefer", "", "ca", "prefer"},
		{"sslrootcert=ca&sslmode=prefer", "", "", "sslmode=prefer ignores the URL parameter sslrootcert"},
		{"sslrootcert=ca", "allow", "", "PGSSLMODE=allow ignores the URL parameter sslrootcert"},
	} {
		t.Setenv("PGSSLMODE", c.mode)
		t.Setenv("PGSSLROOTCERT", c.authority)
		translated, reason := translate("postgres://db/shop?" + c.query)
		parsed, err := url.Parse(translated)
		require.NoError(t, err)
		reason, _, _ = strings.Cut(reason, ",")
		require.Equal(t, c.want, parsed.Query().Get("sslmode")+reason, "%+v", c)
	}
}

func TestAnUnverifiedConnectionToAnotherHostIsWarnedOf(t *testing.T) {
	t.Setenv("PGSSLMODE", "")
	t.Setenv("PGSSLROOTCERT", "")
	t.Setenv("HOME", t.TempDir())
	for address, host := range map[string]string{
		"db/shop":                        "db",
		"db/shop?sslmode=disable":        "db",
		"db/shop?sslmode=allow":          "db",
		"10.0.0.1/shop?sslmode=require":  "10.0.0.1",
		"db/shop?sslmode=no-verify":      "db",
		"localhost,db/shop":              "db",
		"db/shop?sslmode=verify-ca":      "",
		"a,b/shop?sslmode=verify-full":   "",
		"localhost/shop":                 "",
		"127.0.0.1/shop?sslmode=disable": "",
		"[::1]:5432/shop":                "",
		"/shop?host=/run/postgresql":     "",
	} {
		text := "postgres://u:hunter2@" + address
		_, err := Parse(text)
		require.NoError(t, err, address)
		var log strings.Builder
		WarnIfUnverified(text, slog.New(slog.NewTextHandler(&log, nil)))
		_, named, _ := strings.Cut(strings.TrimSpace(log.String()), " host=")
		require.Equal(t, host, named, address)
		require.NotContains(t, log.String(), "hunter2")
	}
}

// FuzzURL checks that no reason and no public URL has the password. It stops before pgx, which opens the files that a URL names.
func FuzzURL(f *testing.F) {
	f.Add(`export URL="jdbc:postgresql://u:p@[::1]:5432,b/db?ssl=true&password=p"`)
	f.Add("host/db?sslaccept=strict&options=-c a%3Db --c%3Dd")
	f.Add("cG9zdGdyZXM6Ly9h")
	f.Add("Cg==") // a line feed in base64
	f.Add("=")
	f.Fuzz(func(t *testing.T, text string) {
		const password = "Zq7hunter2"
		if strings.Contains(text, password) {
			return
		}
		for _, address := range []string{text, "postgres://u:" + password + "@" + text, "postgres://h/db?" + text + "&password=" + password} {
			whole, public, reason := Find(address)
			require.NotEqual(t, public == "", reason == "")
			if reason == "" {
				_, reason = translate(whole)
			}
			require.NotContains(t, public+reason, password)
		}
		_, others := splitOptions(text)
		require.LessOrEqual(t, len(others), len(text))
	})
}
