package testbed

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/workpull/operator/internal/testing/pgtest"
)

// Postgres starts a server, and returns the URL of a database and a function that stops the server.
// Commits are synced, and the other settings that affect speed are PostgreSQL's defaults.
func Postgres() (url string, stop func() error, err error) {
	s := new(stage)
	if err := s.play(func() {
		url = pgtest.New(s, "fsync = on", "synchronous_commit = on", "shared_buffers = 128MB", "max_wal_size = 1GB", "autovacuum_naptime = 1min").Database(s)
	}); err != nil {
		return "", nil, errors.Join(err, s.end())
	}
	return url, s.end, nil
}

// stage stands in for the test that pgtest starts its servers for. It has what
// pgtest uses of one, and panics at anything else.
type stage struct {
	testing.TB
	failed   []error
	cleanups []func()
}

// abort is what Fatalf panics with.
type abort struct{ error }

// play runs what may end by Fatalf.
func (s *stage) play(f func()) (err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case abort:
			err = cause.error
		default:
			panic(cause)
		}
	}()
	f()
	return nil
}

// end cleans up, the latest first, and returns what failed.
func (s *stage) end() error {
	for _, f := range slices.Backward(s.cleanups) {
		f()
	}
	return errors.Join(s.failed...)
}

// Helper implements testing.TB.
func (s *stage) Helper() {}

// Cleanup implements testing.TB.
func (s *stage) Cleanup(f func()) { s.cleanups = append(s.cleanups, f) }

// Errorf implements testing.TB.
func (s *stage) Errorf(format string, args ...any) {
	s.failed = append(s.failed, fmt.Errorf(format, args...))
}

// Skipf implements testing.TB. A benchmark fails if PostgreSQL is missing.
func (s *stage) Skipf(format string, args ...any) { s.Fatalf(format, args...) }

// Fatalf implements testing.TB.
func (s *stage) Fatalf(format string, args ...any) { panic(abort{fmt.Errorf(format, args...)}) }
