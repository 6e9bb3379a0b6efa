package stock

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/queue/postgres"
)

func TestMigratePreparesADatabaseForAnotherRole(t *testing.T) {
	programs.Need(t, programs.Postgres, programs.PgBouncer)
	server := pgtest.New(t)
	server.Exec(t, "postgres", `
		CREATE ROLE dba LOGIN PASSWORD 's3cr3t'; CREATE ROLE "Shop-app" LOGIN PASSWORD 's3cr3t'; CREATE ROLE other`)
	server.Exec(t, "postgres", "CREATE DATABASE jobs OWNER dba")
	server.Exec(t, "jobs", "REVOKE ALL ON DATABASE jobs FROM PUBLIC; ALTER DEFAULT PRIVILEGES FOR ROLE dba REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC")
	_, at, _ := strings.Cut(server.URL("jobs"), "@")
	owner, app := "postgres://dba:s3cr3t@"+at, "postgres://Shop-app:s3cr3t@"+at
	var file string
	migrate := func(status int, url string, arguments ...string) string {
		t.Helper()
		var out bytes.Buffer
		got := run(t.Context(), append([]string{"migrate"}, arguments...), map[string]string{podenv.QueueURL: url, podenv.QueueURLFile: file}, &out, &out)
		require.Equal(t, status, got, out.String())
		require.NotContains(t, out.String(), "s3cr3t")
		return out.String()
	}

	require.Contains(t, migrate(2, ""), podenv.QueueURL)
	require.Contains(t, migrate(2, owner+"&sslcrl=/crl"), "sslcrl is not supported")
	require.Contains(t, migrate(1, "", owner), "put the URL in "+podenv.QueueURL)
	require.Contains(t, migrate(1, owner, "--grant", ""), "--grant is empty")
	require.Contains(t, migrate(1, owner, "--grant", "shop-app"), `role "shop-app" does not exist`)
	require.Regexp(t, `^Created version \d+ of the schema workpull in the database "jobs".\nGranted role "Shop-app" the privileges of a producer.\n$`,
		migrate(0, owner, "--grant", "Shop-app"))
	require.Contains(t, migrate(0, "", "--queue-url", owner), "is up to date")

	queue := postgres.New(app, "shop/orders")
	defer queue.Close()
	_, epoch, err := queue.Load(t.Context())
	require.NoError(t, err)
	require.NoError(t, queue.KeepCompleted(t.Context(), epoch, 1))

	require.Contains(t, migrate(1, app, "--grant", "other"), `role "Shop-app" lacks the privileges to migrate or grant`)
	old := server.Restore(t, "../../queue/postgres/testdata/schema-2.sql")
	require.Contains(t, migrate(0, server.Pooler(t, "pool_mode = transaction").URL(old), "--grant", "other"), "from version 2 to ")

	// In a pod, the variable has the password of the container's start.
	file = filepath.Join(t.TempDir(), "url")
	require.Contains(t, migrate(2, ""), podenv.QueueURLFile)
	require.NoError(t, os.WriteFile(file, []byte(owner), 0o600))
	require.Contains(t, migrate(0, strings.Replace(owner, "s3cr3t", "earlier", 1)), "is up to date")
	require.Contains(t, migrate(0, ""), "is up to date")
}
