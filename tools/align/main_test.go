package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// module writes a module that imports example.com/shared, which it has in a folder of its own.
func module(t *testing.T, version string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "shared"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod":           "module m\n\ngo 1.26\n\nrequire example.com/shared " + version + "\n\nreplace example.com/shared => ./shared\n",
		"m.go":             "package m\n\nimport _ \"example.com/shared\"\n",
		"shared/go.mod":    "module example.com/shared\n",
		"shared/shared.go": "package shared\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestOlderVersionIsReportedAndRaised(t *testing.T) {
	folders := []string{module(t, "v0.9.0"), module(t, "v0.10.0")}
	want := filepath.Join(folders[0], "go.mod") + " needs example.com/shared@v0.10.0\n"
	for _, step := range []struct {
		check, fails bool
		says         string
	}{{true, true, want}, {false, false, want}, {true, false, ""}} {
		var out strings.Builder
		if err := run(folders, step.check, &out); (err != nil) != step.fails || out.String() != step.says {
			t.Fatalf("%+v: got %q, %v", step, out.String(), err)
		}
	}
}
