package postgres

import (
	"fmt"
	"io/fs"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/internal/testing/pgtest"
)

func TestEachNewConnectionTakesTheLoginThatWorks(t *testing.T) {
	server := pgtest.Shared(t)
	owner := server.Database(t)
	as, role := restricted(t, owner, knownVersions())
	with := func(password string) string { return strings.Replace(as, ":w@", ":"+password+"@", 1) }
	var text string
	var log strings.Builder
	login := NewLogin(as, func() (string, error) {
		if text == "missing" {
			return "", fs.ErrNotExist
		}
		return text, nil
	}, slog.New(slog.NewTextHandler(&log, nil)))

	for _, step := range []struct{ name, file, password, logs, fails string }{
		{name: "unchanged", file: as},
		{name: "the file changes first", file: with("secret-2"), logs: "refuses the login"},
		{name: "the database follows", file: with("secret-2"), password: "secret-2", logs: "accepts the changed"},
		{name: "missing", file: "missing", logs: "does not exist"},
		{name: "empty", logs: "the URL is empty"},
		{name: "cut in the password", file: "postgres://" + role + ":sec", logs: "is missing"},
		{name: "cut in the database", file: strings.Split(with("secret-2"), "/test_")[0] + "/te", logs: "takes a restart"},
		{name: "the database changes first", file: with("secret-2"), password: "secret-3", fails: "refuses the password"},
		{name: "another database", file: strings.Replace(with("secret-3"), "?", "_2?", 1), fails: "refuses the password"},
		{name: "the file follows", file: with("secret-3") + "\n", logs: "accepts the changed"},
		{name: "an unknown role", file: strings.Replace(as, role, "nobody", 1), logs: `role \"nobody\"`},
		{name: "another role", file: owner, password: "secret-4", logs: "accepts the changed"},
	} {
		log.Reset()
		text = step.file
		if step.password != "" {
			server.Exec(t, "postgres", fmt.Sprintf("ALTER ROLE %s PASSWORD '%s'", pgurl.Identifier(role), step.password))
		}
		q := New(as, "f", WithLogin(login))
		_, _, err := q.Load(t.Context())
		require.NoError(t, q.Close())
		if step.fails == "" {
			require.NoError(t, err, step.name)
		} else {
			require.ErrorContains(t, err, step.fails, step.name)
		}
		require.Contains(t, log.String(), step.logs, step.name)
		require.NotContains(t, log.String(), "secret-", step.name)
	}
}
