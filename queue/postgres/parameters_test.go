package postgres_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/postgres"
)

func TestParametersOfLibpqAndOtherToolsWork(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	plain := strings.Replace(url, "sslmode=disable&", "", 1)
	outcomes := map[string]outcome{
		"SQLAlchemy":            works(strings.Replace(url, "postgres:", "postgresql+psycopg2:", 1)),
		"JDBC":                  works("jdbc:postgresql://" + url[strings.Index(url, "@")+1:] + "&user=postgres&password=correct%20horse"),
		"ssl=false":             works(plain + "&ssl=false"),
		"hostaddr":              works(strings.Replace(url, "127.0.0.1", "no..host", 1) + "&hostaddr=127.0.0.1"),
		"hostaddr without host": works(strings.Replace(url, "127.0.0.1", "", 1) + "&hostaddr=127.0.0.1"),
		"requiressl":            fails(plain+"&requiressl=1", "does not offer TLS"),
		"channel_binding":       fails(url+"&channel_binding=require", "channel_binding", "TLS"),
		"require_auth":          fails(url+"&require_auth=md5", "require_auth", "pg_hba.conf"),
		"unknown":               fails(url+"&colour=red", `"colour"`, "remove"),
		"bad value":             fails(url+"&statement_timeout=long", `"statement_timeout"`, "correct"),
	}
	for _, parameters := range []string{
		"keepalives=1&keepalives_idle=30&keepalives_interval=10&keepalives_count=5", "keepalives=0",
		"tcp_user_timeout=60000", "tcp_user_timeout=60s", "gssencmode=disable", "gssencmode=prefer&gsslib=gssapi&gssdelegation=0&krbsrvname=postgres",
		"load_balance_hosts=random", "fallback_application_name=x", "client_encoding=auto", "client_encoding=UTF8", "replication=false",
		"sslcompression=0&sslsni=1&sslcertmode=allow&sslnegotiation=postgres&sslcrl=&requiressl=0", "ssl_max_protocol_version=TLSv1.3",
		"min_protocol_version=3.0&max_protocol_version=latest&require_auth=scram-sha-256&passfile=/missing",
		"schema=public&pgbouncer=true&connection_limit=1&pool_timeout=0&socket_timeout=5&statement_cache_size=0&sslaccept=accept_invalid_certs",
		"currentSchema=x&ApplicationName=x&loginTimeout=5&tcpKeepAlive=true&prepareThreshold=0&reWriteBatchedInserts=true&targetServerType=primary",
		"serverVersion=15&charset=utf8", "pool=5&encoding=unicode", "supa=base-pooler.x&uselibpqcompat=true",
		// These worked in the first release.
		"TimeZone=UTC&DateStyle=ISO&search_path=a,b&my.own=it%27s%5C", "options=-e%20-c%20geqo%3Doff", "log_connections=on", "options=-c%20log_connections%3Don",
		"role=postgres", "ssl_renegotiation_limit=0", "default_query_exec_mode=simple_protocol", "default_query_exec_mode=describe_exec",
		"description_cache_capacity=0", "default_transaction_isolation=SERIALIZABLE",
	} {
		outcomes[parameters] = works(url + "&" + parameters)
	}
	check(t, outcomes)
}

func TestParametersReachTheSession(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	seen := watch(t, server, url, "application_name", "lock_timeout", "search_path")
	for parameters, want := range map[string]string{
		"fallback_application_name=f&search_path=p":                             "f 30s p",
		"fallback_application_name=f&ApplicationName=a&search_path=p":           "a 30s p",
		"options=-clock_timeout%3D1h%20--search-path%3Da,%5C%20b":               "workpull 1h a, b",
		"options=-c%20lock_timeout%3D1h&Lock_Timeout=2h&search_path=it%27s%5Cn": `workpull 2h it's\n`,
	} {
		t.Run(parameters, func(t *testing.T) {
			holds(t, open(t, url+"&"+parameters, "f"))
			if got := seen(t); got != want {
				t.Errorf("the session has %q, wanted %q", got, want)
			}
		})
	}
}

// These are refused before a connection is made, and so before a password is sent.
func TestRefusedParametersAreNamed(t *testing.T) {
	const url = "postgres://u:" + secret + "@127.0.0.1:1/db"
	refused := func(t *testing.T, url string, parts ...string) {
		t.Helper()
		err := postgres.CheckURL(url)
		says(t, err, parts...)
		if !errors.Is(err, postgres.ErrAddress) {
			t.Errorf("wanted %v", postgres.ErrAddress)
		}
	}
	for parameters, remedy := range map[string]string{
		"sslcrl=/crl.pem":                    "remove",
		"sslcrldir=/crls":                    "remove",
		"gssencmode=require":                 "sslmode=verify-full",
		"requirepeer=postgres":               "remove",
		"replication=database":               "remove",
		"sslkeylogfile=/keys":                "remove",
		"oauth_client_secret=" + secret:      "password",
		"scram_client_key=" + secret:         "password",
		"sslidentity=client.p12":             "sslcert",
		"sslfactory=org.postgresql.ssl.X":    "sslmode",
		"tls=true":                           "sslmode",
		"ssl=maybe":                          "sslmode",
		"ssl=false&sslmode=require":          "remove",
		"sslaccept=strict&sslmode=disable":   "remove",
		"sslmod=verify-full":                 "sslmode",
		"pasword=" + secret:                  "password",
		"chanel_binding=require":             "channel_binding",
		"conect_timeout=5":                   "connect_timeout",
		"keepalives_idle=long":               "whole number",
		"ssl_min_protocol_version=1.2":       "TLSv1.2",
		"hostaddr=db":                        "IP address",
		"default_transaction_isolation=none": "read committed",
	} {
		t.Run(parameters, func(t *testing.T) {
			name, _, _ := strings.Cut(parameters, "=")
			refused(t, url+"?"+parameters, "parameter "+name+" ", remedy)
		})
	}
}

// A producer that started with these variables in the first release still starts.
func TestVariablesOfUnsupportedParametersAreIgnored(t *testing.T) {
	t.Setenv("PGSSLCRL", "/crl.pem")
	t.Setenv("PGGSSENCMODE", "require")
	if err := postgres.CheckURL("postgres://workpull@127.0.0.1/jobs"); err != nil {
		t.Error(err)
	}
}

// No setting that a session can have is taken for a misspelt parameter.
func TestEverySettingOfTheServerIsTaken(t *testing.T) {
	url := pgtest.Shared(t).URL("postgres")
	const settable = "SELECT array_agg(name) FROM pg_settings WHERE context IN ('user', 'superuser', 'backend', 'superuser-backend')"
	for _, name := range append(ask[[]string](t, url, settable), "role", "seed", "session_authorization") {
		if err := postgres.CheckURL(url + "&" + name + "=serializable"); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
