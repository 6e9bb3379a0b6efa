package programs

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestAProgramIsFoundOrItsTestEnds(t *testing.T) {
	const noHelm = "missing program helm: run make helm, or install Helm 4"
	// @ is a temporary folder. Each file is a program that prints its version.
	for _, c := range []struct {
		name, files, version, variable string
		need                           []Program
		want                           string // how the outcome begins
	}{
		{"in PATH", "path/helm", "v4", "", []Program{Helm}, "@/path/helm"},
		{"too old", "path/helm", "v3", "", []Program{Helm}, "skip: " + noHelm},
		{"the cache before PATH", "path/helm cache/bin/tools-helm-1/helm", "v4", "", []Program{Helm}, "@/cache/bin/tools-helm-1/helm"},
		{"the variable before the cache", "mine cache/bin/tools-helm-1/helm", "v4", "HELM=@/mine", []Program{Helm}, "@/mine"},
		{"a variable with a folder", "mine/etcd", "", "KUBEBUILDER_ASSETS=@/mine", []Program{Etcd}, "@/mine/etcd"},
		{"a wrong variable", "path/helm", "v4", "HELM=@/typo", []Program{Helm}, "fail: HELM is @/typo: want helm there"},
		{"make could not build it", "", "", "HELM=@/cache/bin/tools-helm-1/helm", []Program{Helm}, "skip: " + noHelm},
		{"two of three are missing", "path/git", "", "", []Program{Helm, Git, Curl}, "skip: " + noHelm + "\nmissing program curl: install curl"},
		{"required", "", "", requireVariable + "=1", []Program{Helm}, "fail: " + noHelm},
		{"not required", "", "", requireVariable + "=0", []Program{Helm}, "skip: " + noHelm},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			for pair := range strings.FieldsSeq("PATH=@/path WORKPULL_CACHE=@/cache HELM= " + requireVariable + "= " + c.variable) {
				name, value, _ := strings.Cut(pair, "=")
				t.Setenv(name, strings.ReplaceAll(value, "@", root))
			}
			for file := range strings.FieldsSeq(c.files) {
				path := filepath.Join(root, file)
				if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, fmt.Appendf(nil, "#!/bin/sh\necho 'Version:\"%s.0.0\"'\n", c.version), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			r := recorder{t, make(chan string)}
			go func() { r.outcome <- Need(r, c.need...)[0] }()
			if got := strings.ReplaceAll(<-r.outcome, root, "@"); !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestEachMissingProgramIsRecognizedInTheOutput(t *testing.T) {
	for p := range table {
		line := fmt.Sprintf("    x_test.go:7: %v\n", p.missing())
		if got, found := Reported(line); !found || got != p || p.HowToGet() == "" {
			t.Errorf("%q reports %q, %t", line, got, found)
		}
	}
	if p, found := Reported("git: not a repository\n"); found {
		t.Errorf("another line reports %s", p)
	}
}

// recorder reports how a test would have ended.
type recorder struct {
	testing.TB
	outcome chan string
}

func (r recorder) Skipf(format string, args ...any)  { r.end("skip: " + fmt.Sprintf(format, args...)) }
func (r recorder) Fatalf(format string, args ...any) { r.end("fail: " + fmt.Sprintf(format, args...)) }

func (r recorder) end(outcome string) {
	r.outcome <- outcome
	runtime.Goexit()
}
