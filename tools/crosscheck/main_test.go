package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCodeForAnotherPlatformIsFound(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, fstest.MapFS{
		"go.mod":     {Data: []byte("module example.com/x\ngo 1.26\nrequire example.com/dep v0.0.0\nreplace example.com/dep => ./dep\n")},
		"x.go":       {Data: []byte(`package x; import _ "example.com/dep"`)},
		"x_linux.go": {Data: []byte(`package x; func onlyLinux() {}`)},
		"x_test.go":  {Data: []byte(`package x; func f() { onlyLinux() }`)},
		"dep/go.mod": {Data: []byte("module example.com/dep\ngo 1.26\n")},
		"dep/dep.go": {Data: []byte(`package dep; import "syscall"; func f() { syscall.Getpgid(0) }`)},
	}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args  string
		tests bool
		want  string // a part of the error
	}{
		{"linux/amd64 .", true, ""},
		{"darwin/arm64 .", false, ""},
		{"darwin/arm64 .", true, "undefined: onlyLinux"},
		{"windows/amd64 .", false, "undefined: syscall.Getpgid"},
		{"windows/amd64 ./typo", false, "typo"},
		{"windows .", false, "want a platform"},
	} {
		err := run(root, c.tests, strings.Fields(c.args))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s, tests %t: got %v, want %q", c.args, c.tests, err, c.want)
		}
	}
}
