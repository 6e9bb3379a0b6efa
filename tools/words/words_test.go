package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/workpull/operator/internal/testing/programs"
)

// repository returns a git repository with the real phrases and the given files.
func repository(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	if out, err := exec.Command(programs.Path(t, programs.Git), "init", "-q", root).CombinedOutput(); err != nil {
		t.Fatalf("git init: %v: %s", err, out)
	}
	phrases, err := os.ReadFile("phrases.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range []map[string]string{{phrasesFile: string(phrases), backlogFile: ""}, files} {
		for name, text := range set {
			file := filepath.Join(root, name)
			if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	return root
}

func TestCheck(t *testing.T) {
	const backlog = "api 1\ncmd 1\n"
	for _, c := range []struct{ name, file, text, backlog, want string }{
		{"plain docs", "a.md", "Surplus workers are removed.", "", ""},
		{"a phrase across lines", "a.md", "# A\r\nIt crashes again\r\nand again.", "", `a.md:2: "again and again": repeatedly`},
		{"a part of a word", "a.md", "We recommend a textbook.", "", ""},
		{"inline code and link targets", "a.md", "Not `anew` ([why](b.md#anew)).", "", ""},
		{"a code", "a.md", "See S19.", "", `"S19"`},
		{"a chart's comment", "charts/values.yaml", "a: 1\n# It tells\n# whether.", "", `charts/values.yaml:2: "tells whether"`},
		{"a message, whatever the backlog", "cmd/a.go", "package a\nvar s = \"nobody answers\"", backlog, `cmd/a.go:2: "nobody"`},
		{"an API description, whatever the backlog", "api/a.go", "// A\n// tells\n// whether.\npackage a", backlog, `api/a.go:2: "tells whether"`},
		{"an identifier", "cmd/a.go", "package a\nvar nobody int", "", ""},
		{"test data", "cmd/testdata/a.md", "anew", "", ""},
		{"a comment in the backlog", "cmd/a.go", "package a // anew", "cmd 1", ""},
		{"a comment beyond the backlog", "cmd/a.go", "package a // anew\n// nobody", "cmd 1", `cmd/a.go:2: "nobody"`},
		{"a backlog that has fallen", "cmd/a.go", "package a // anew", "cmd 2", "have fallen"},
		{"a malformed backlog", "a.md", "", "\ncmd", `backlog.txt:2: got "cmd", want FOLDER COUNT`},
		{"a malformed phrase", phrasesFile, "anew", "", `phrases.txt:1: got "anew", want EXPRESSION => ADVICE`},
	} {
		t.Run(c.name, func(t *testing.T) {
			var out strings.Builder
			err := run(&out, repository(t, map[string]string{c.file: c.text, backlogFile: c.backlog}), false, nil)
			got := fmt.Sprint(out.String(), err)
			if (err == nil) != (c.want == "") || !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestUpdateOnlyLowersCounts(t *testing.T) {
	root := repository(t, map[string]string{
		"fewer/a.go": "package a // anew",
		"more/a.go":  "package a // anew, anew",
		"new/a.go":   "package a // anew",
		backlogFile:  "fewer 3\ngone 1\nmore 1\n",
	})
	var out strings.Builder
	if err := run(&out, root, true, nil); err == nil {
		t.Error("the findings in more/ and new/ were accepted")
	}
	got, err := readBacklog(filepath.Join(root, backlogFile))
	if want := "map[fewer:1 more:1]"; err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v, %v, want %s", got, err, want)
	}
}

func TestFolderListsItsBacklog(t *testing.T) {
	root := repository(t, map[string]string{"a/a.go": "package a // anew", "b/b.go": "package b // anew", backlogFile: "a 1\nb 1\n"})
	var out strings.Builder
	err := run(&out, root, false, []string{"a/"})
	if want := "a/a.go:1: \"anew\": again, from the start\n"; err != nil || out.String() != want {
		t.Errorf("got %q, %v, want %q", out.String(), err, want)
	}
}
