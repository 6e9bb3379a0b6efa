package main

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// With TEST_ROLE=testrun, the test binary is the command.
func TestMain(m *testing.M) {
	if os.Getenv("TEST_ROLE") == "testrun" {
		main()
		return
	}
	os.Exit(m.Run())
}

func TestOnlyAChangedProgramIsLinkedAgain(t *testing.T) {
	module(t, "package x\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) { if broken() { t.Fail() } }")
	self, err := os.Executable()
	require.NoError(t, err)
	t.Setenv("TEST_ROLE", "testrun")
	folder := t.TempDir()
	run := func(broken string) error {
		require.NoError(t, os.WriteFile("x.go", []byte("package x\n\nfunc broken() bool { return "+broken+" }\n"), 0o600))
		return runner{out: io.Discard, flags: []string{"-count=1", "-toolexec", "'" + self + "' -keep '" + folder + "'"}}.run("x.jsonl", []string{"./..."})
	}
	kept := func() os.FileInfo {
		files, err := filepath.Glob(filepath.Join(folder, "*", "*"))
		require.NoError(t, err)
		require.Len(t, files, 1)
		info, err := os.Stat(files[0])
		require.NoError(t, err)
		return info
	}

	require.NoError(t, run("false"))
	first := kept()
	require.NoError(t, run("false"))
	require.Equal(t, first.ModTime(), kept().ModTime(), "a program that was linked again would have replaced the copy")
	require.EqualError(t, run("true"), "example.com/x TestA failed")
	require.NotEqual(t, first.Name(), kept().Name())
	require.EqualError(t, run("1"), "example.com/x does not compile")
}
