package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/relay/internal/relaytest"
)

const password = "hunter2"

// execute runs a command line with a context that has ended, so a relay with valid settings exits at once.
// Words that begin with WORKPULL_ are variables.
func execute(t *testing.T, line string) (code int, stdout, stderr string) {
	args, variables := []string{}, map[string]string{}
	for word := range strings.FieldsSeq(line) {
		if name, value, _ := strings.Cut(word, "="); strings.HasPrefix(name, "WORKPULL_") {
			variables[name] = value
		} else {
			args = append(args, word)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var out, errs strings.Builder
	code = run(ctx, args, func(name string) string { return variables[name] }, &out, &errs)
	assert.NotContains(t, out.String()+errs.String(), password, line)
	return code, out.String(), errs.String()
}

// addresses returns the URLs of a database and of a producer, at whose ports nothing listens.
func addresses(t *testing.T) (database, producer string) {
	ports := testport.Free(t, 2)
	return fmt.Sprintf("postgres://shop:%s@127.0.0.1:%d/shop", password, ports[0]), fmt.Sprintf("http://127.0.0.1:%d", ports[1])
}

func TestAnInvalidCommandLineExitsWith2AndShowsNoPassword(t *testing.T) {
	database, producer := addresses(t)
	empty := filepath.Join(t.TempDir(), "empty")
	require.NoError(t, os.WriteFile(empty, nil, 0o600))
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	expand := strings.NewReplacer("$TAKEN", taken.Addr().String(),
		"VALID", "postgres --database-url "+database+" --producer "+producer, "$DATABASE", database, "$PRODUCER", producer,
		"$HTTPS", strings.Replace(producer, "http:", "https:", 1), "$PASSWORD", password, "$EMPTY", empty)
	for line, want := range map[string]string{
		"postgers":           "postgres",
		"$DATABASE":          "unknown command",
		"postgres $DATABASE": "takes no arguments",
		"table $DATABASE":    "takes no arguments",
		"version $DATABASE":  "unknown command",
		"postgres://127.0.0.1/shop?password=$PASSWORD":                "unknown command",
		"postgres --database-url $DATABASE":                           "--producer is missing",
		"postgres --producer $PRODUCER":                               "exactly one of --database-url and --database-url-file",
		"postgres --producer $PRODUCER --database-url-file $DATABASE": "cannot be read",
		"VALID --database-url-file $EMPTY":                            "exactly one of",
		"VALID --database=$DATABASE":                                  "unknown flag: --database",
		"VALID -database-url=$DATABASE":                               "unknown shorthand flag",
		"VALID --database-url $DATABASE?sslmode=maybe":                "sslmode",
		"VALID --database-url postgres://shop:$PASSWORD%@127.0.0.1":   "database's URL",
		"VALID --database-url mysql://shop:$PASSWORD@127.0.0.1/shop":  "database's URL",
		"VALID --producer $DATABASE":                                  "producer's URL is invalid",
		"VALID --producer http://shop:$PASSWORD@127.0.0.1":            "without a user",
		"VALID --producer 127.0.0.1:8080":                             "such as http://",
		"sqs --producer $PRODUCER":                                    "--queue-url is missing",
		"sqs --producer $PRODUCER --queue-url $DATABASE":              "wanted the queue's URL",
		"sqs --producer $PRODUCER --queue-url $HTTPS/1/mails":         "AWS_REGION",
		"VALID --poll-interval 5":                                     "--poll-interval",
		"VALID --poll-interval 9ms":                                   "from 10ms to 1m",
		"VALID --poll-interval 61s":                                   "from 10ms to 1m",
		"VALID --log-level loud":                                      "--log-level",
		"VALID --table a;b":                                           "wanted a name",
		"VALID --table $DATABASE":                                     "wanted a name",
		"table --table a.b.c":                                         "wanted a name",
		"VALID --token-file $EMPTY.missing":                           "no such file",
		"VALID --ca-file $EMPTY":                                      "wanted https://",
		"VALID --producer $HTTPS --ca-file $EMPTY":                    "PEM",
		"VALID --certificate-dir $EMPTY":                              "wanted https://",
		"VALID --producer $HTTPS --certificate-dir $EMPTY.missing":    "tls.crt",
		"VALID --certificate-dir $EMPTY --ca-file $EMPTY":             "at most one of",
		"VALID --health-address $TAKEN":                               "address already in use",
		"VALID --health-address 8081":                                 "such as :8081",
		"VALID --health-address $DATABASE":                            "--health-address",
		"VALID WORKPULL_RELAY_POLL_INTERVAL=soon":                     "WORKPULL_RELAY_POLL_INTERVAL is invalid",
		"VALID WORKPULL_RELAY_POLL_INTERVAL=0s":                       "from 10ms to 1m",
	} {
		code, stdout, stderr := execute(t, expand.Replace(line))
		assert.Equal(t, exitUsage, code, line)
		assert.Empty(t, stdout, line)
		assert.Contains(t, stderr, want, line)
	}
}

func TestVariablesStandInForFlags(t *testing.T) {
	database, producer := addresses(t)
	file := filepath.Join(t.TempDir(), "url")
	require.NoError(t, os.WriteFile(file, []byte(database+"\n"), 0o600))
	for line, want := range map[string]string{
		"postgres WORKPULL_RELAY_DATABASE_URL=" + database + " WORKPULL_RELAY_PRODUCER=" + producer: "",
		"postgres WORKPULL_RELAY_DATABASE_URL_FILE=" + file + " --producer " + producer:             "",
		"postgres --help WORKPULL_RELAY_DATABASE_URL=" + database:                                   "--database-url",
		"table":                             "CREATE TABLE workpull_outbox (",
		"table WORKPULL_RELAY_TABLE=shop.a": "CREATE TABLE shop.a (",
		"table WORKPULL_RELAY_TABLE=shop.a --table b": "CREATE TABLE b (",
	} {
		code, stdout, stderr := execute(t, line)
		assert.Zero(t, code, "%s: %s", line, stderr)
		assert.Contains(t, stdout, want, line)
	}
}

func TestTheCommandReadsTheVariablesThatTheOperatorSets(t *testing.T) {
	command, _, err := newCommand(os.Getenv).Find([]string{relaystatus.CommandPostgres})
	require.NoError(t, err)
	for flag, variable := range map[string]string{
		"producer": relaystatus.EnvProducer, "token-file": relaystatus.EnvTokenFile, "certificate-dir": relaystatus.EnvCertificateDir,
		"health-address": relaystatus.EnvHealthAddress, "database-url-file": relaystatus.EnvDatabaseURLFile, "table": relaystatus.EnvTable,
	} {
		assert.NotNil(t, command.Flags().Lookup(flag), flag)
		assert.Equal(t, variable, variableOf(flag))
	}
}

func TestTheRelayOutlastsABadDatabaseAndShowsNoPassword(t *testing.T) {
	database, _ := addresses(t)
	producer := relaytest.NewProducer(t)
	with := func(text string) string { return strings.Replace(database, password, text, 1) }
	for name, c := range map[string]struct{ url, cause string }{
		"an absent server":   {database, "refused"},
		"escaped characters": {with(password + "%40%2F%20%22%25" + password), "refused"},
		"a space":            {with(password + " " + password), "the database"},
		"an @":               {with(password + "@" + password), "not escaped"},
		"a slash":            {with(password + "/" + password), "not escaped"},
		"a percent sign":     {with(password + "%" + password), "percent"},
		"no @":               {strings.Replace(database, "@", "", 1), "is missing"},
		"only the password":  {password, "does not begin with"},
		"an empty file":      {"", "the URL is empty"},
		"a missing CA":       {database + "?sslmode=verify-full&sslrootcert=" + filepath.Join(t.TempDir(), "ca.crt"), "mount the file"},
	} {
		t.Run(name, func(t *testing.T) {
			health, file := relaytest.NewHealth(t), relaytest.Replace(t, t.TempDir(), "url", c.url)
			args := []string{"postgres", "--database-url-file", file, "--producer", producer.URL, "--log-level", "debug", "--health-address", health.Address}
			ctx, stop := context.WithCancel(t.Context())
			log, code := new(relaytest.Log), make(chan int, 1)
			go func() { code <- run(ctx, args, func(string) string { return "" }, log, log) }()
			report := health.Await(t, relaystatus.Failing)
			stop()
			assert.Zero(t, await.Value(t, "the relay ends", code))
			assert.Contains(t, report.Message, c.cause)
			assert.Contains(t, log.String(), strconv.Quote(report.Message))
			assert.NotContains(t, log.String(), password)
			assert.Nil(t, report.Waiting)
		})
	}
}
