package pgtest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/testing/await"
)

// Standby makes a streaming standby of the server, which is synchronous where
// the server's synchronous_standby_names has its name. It ends with the test.
func (s *Server) Standby(t testing.TB, name string) *Server {
	t.Helper()
	standby, err := s.standby(t, name)
	t.Cleanup(func() { standby.remove(t.Errorf) })
	if err != nil {
		t.Fatalf("make a standby: %v", err)
	}
	return standby
}

func (s *Server) standby(t testing.TB, name string) (*Server, error) {
	standby, err := blank(t)
	if err != nil {
		return standby, err
	}
	from := fmt.Sprintf("host=%s port=%d user=%s application_name=%s", s.folder, s.Port, Superuser, name)
	if err := standby.run("pg_basebackup", "-D", standby.data(), "-d", from, "-R", "-X", "stream", "-c", "fast", "--no-sync"); err != nil {
		return standby, err
	}
	err = standby.Configure(fmt.Sprintf("unix_socket_directories = '%s'", standby.folder), "synchronous_standby_names = ''")
	if err != nil {
		return standby, err
	}
	return standby, standby.Start()
}

// Promote makes a primary of the standby, and returns once it takes writes.
func (s *Server) Promote(t testing.TB) {
	t.Helper()
	s.Exec(t, "postgres", fmt.Sprintf("SELECT pg_promote(true, %d)", int(await.Patience.Seconds())))
}

// Until runs a query, which returns one boolean, until it returns true.
func (s *Server) Until(t testing.TB, database, query string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), await.Patience)
	defer cancel()
	conn, err := pgx.Connect(ctx, s.SocketURL(database))
	if err != nil {
		t.Fatalf("connect to %s: %v", database, err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	await.True(t, query, func() (so bool) {
		if err := conn.QueryRow(ctx, query).Scan(&so); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		return so
	})
}

// Detach returns when a standby has all that the server has written so far, and gets nothing further.
func (s *Server) Detach(t testing.TB, standby *Server) {
	t.Helper()
	s.Until(t, "postgres", "SELECT coalesce(bool_and(flush_lsn >= pg_current_wal_flush_lsn()), false) FROM pg_stat_replication")
	standby.Exec(t, "postgres", "ALTER SYSTEM SET primary_conninfo = ''")
	standby.Exec(t, "postgres", "SELECT pg_reload_conf()")
	s.Until(t, "postgres", "SELECT count(*) = 0 FROM pg_stat_replication")
}

// Dump runs pg_dump on the schema workpull of a database. It returns a function that restores the dump in place, in
// one transaction. No session of the database ends.
func (s *Server) Dump(t testing.TB, database string) (restore func()) {
	t.Helper()
	restoreWith := s.DumpForRestore(t, database)
	return func() {
		t.Helper()
		restoreWith("--clean", "--if-exists", "--single-transaction")
	}
}

// DumpForRestore is like Dump, but the caller chooses the flags of pg_restore.
func (s *Server) DumpForRestore(t testing.TB, database string) (restore func(flags ...string)) {
	t.Helper()
	file := fmt.Sprintf("%d.dump", s.count())
	if err := s.run("pg_dump", "--schema=workpull", "--format=custom", "--no-sync", "--file="+file, s.SocketURL(database)); err != nil {
		t.Fatal(err)
	}
	return func(flags ...string) {
		t.Helper()
		if err := s.run("pg_restore", append(flags, "--dbname="+s.SocketURL(database), file)...); err != nil {
			t.Fatal(err)
		}
	}
}

// PlainDump returns the output of pg_dump in SQL.
func (s *Server) PlainDump(t testing.TB, database string) []byte {
	t.Helper()
	file := filepath.Join(s.folder, fmt.Sprintf("%d.sql", s.count()))
	if err := s.run("pg_dump", "--no-sync", "--file="+file, s.SocketURL(database)); err != nil {
		t.Fatal(err)
	}
	dump, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return dump
}
