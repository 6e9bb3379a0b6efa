package pgtest

import (
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/workpull/operator/internal/testing/await"
)

// No process of a killed server is left, and the next one starts and has what was
// committed.
func TestKill(t *testing.T) {
	s := New(t)
	s.Exec(t, "postgres", "CREATE TABLE kept (n int)")
	for range 3 {
		s.Exec(t, "postgres", "INSERT INTO kept VALUES (1)")
		block, err := s.block()
		if err != nil {
			t.Fatal(err)
		}
		if n, err := attached(block); err != nil || n < 2 {
			t.Fatalf("%d processes of a server that runs: %v", n, err)
		}
		if err := s.Kill(); err != nil {
			t.Fatal(err)
		}
		if n, err := attached(block); err != nil || n > 0 {
			t.Errorf("%d processes are left: %v", n, err)
		}
		if err := s.Start(); err != nil {
			t.Fatal(err)
		}
	}
	s.Until(t, "postgres", "SELECT count(*) = 3 FROM kept")
}

// A server that finds the memory block of a killed one in use is started again.
func TestStartWaitsForTheBlockOfAKilledServer(t *testing.T) {
	s := New(t)
	block, err := s.block()
	if err != nil {
		t.Fatal(err)
	}
	id, err := strconv.Atoi(block)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Kill(); err != nil {
		t.Fatal(err)
	}
	memory, err := unix.SysvShmAttach(id, 0, 0)
	if err != nil {
		t.Fatalf("attach to the block: %v", err)
	}
	started := make(chan error, 1)
	go func() { started <- s.Start() }()
	await.True(t, "the server finds the block in use", func() bool { return strings.Contains(s.Log(), stillThere) })
	if err := unix.SysvShmDetach(memory); err != nil {
		t.Fatal(err)
	}
	if err := await.Value(t, "the server starts", started); err != nil {
		t.Error(err)
	}
}
