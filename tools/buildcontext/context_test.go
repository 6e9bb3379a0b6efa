// Package buildcontext checks that the Dockerfile gets what it needs.
package buildcontext

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"

	"github.com/workpull/operator/internal/testing/programs"
)

const root = "../.."

var (
	// built is the module, if it is not the root, of a binary of the Dockerfile, the binary, and its package.
	built = regexp.MustCompile(`go (?:-C (\S+) )?build .*-o /out/(\S+) (\S+)`)
	// flags are how the Makefile and the Dockerfile build what is shipped.
	flags = regexp.MustCompile(`go (?:-C \S+ )?build (-trimpath .*"-s -w")`)
	// tagsFlag is the build tags among those flags.
	tagsFlag = regexp.MustCompile(`-tags \S+`)
	// shipped is a binary that a target copies out of the build.
	shipped = regexp.MustCompile(`COPY --from=build /out/(\S+)`)
)

// TestEveryBinaryBuildsFromTheContext copies the files that .dockerignore lets
// through, as `docker build` does, and compiles there what the Dockerfile builds.
// It does not link: the linker reads no file of the context.
func TestEveryBinaryBuildsFromTheContext(t *testing.T) {
	context := t.TempDir()
	copyContext(t, context)
	dockerfile, err := os.ReadFile(filepath.Join(root, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}
	modules, packages := map[string]string{}, map[string]string{}
	for _, m := range built.FindAllStringSubmatch(string(dockerfile), -1) {
		modules[m[2]], packages[m[2]] = m[1], m[3]
	}
	targets := shipped.FindAllStringSubmatch(string(dockerfile), -1)
	if len(targets) == 0 {
		t.Fatal("the Dockerfile ships no binary that this test recognises")
	}
	tags := tagsFlag.FindString(string(dockerfile))
	for _, m := range targets {
		t.Run(m[1], func(t *testing.T) {
			if packages[m[1]] == "" {
				t.Fatalf("the Dockerfile copies /out/%s and never builds it", m[1])
			}
			command := exec.Command("go", slices.Concat([]string{"list", "-export", "-trimpath"}, strings.Fields(tags), []string{packages[m[1]]})...)
			command.Dir = filepath.Join(context, modules[m[1]])
			command.Env = append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS=-buildvcs=false", "GOWORK=off")
			if out, err := command.CombinedOutput(); err != nil {
				t.Fatalf("build %s from what .dockerignore lets through: %v\n%s", packages[m[1]], err, out)
			}
		})
	}
}

// TestNoBinaryHasRequestTraces looks for the package that has the linker keep every method of
// every type, which made the program of a producer's pods half as large again.
func TestNoBinaryHasRequestTraces(t *testing.T) {
	makefile, err := os.ReadFile(filepath.Join(root, "make", "settings.mk"))
	if err != nil {
		t.Fatal(err)
	}
	dockerfile, err := os.ReadFile(filepath.Join(root, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}
	wanted := flags.FindSubmatch(makefile)
	if wanted == nil {
		t.Fatal("make/settings.mk has no flags that this test recognises")
	}
	for _, m := range flags.FindAllSubmatch(dockerfile, -1) {
		if string(m[1]) != string(wanted[1]) {
			t.Errorf("the Dockerfile builds with %s, the Makefile with %s", m[1], wanted[1])
		}
	}
	tags := tagsFlag.FindString(string(wanted[1]))
	list := exec.Command("go", append(append([]string{"list", "-deps"}, strings.Fields(tags)...), "./cmd/...", "./examples/...")...)
	list.Dir = root
	packages, err := list.Output()
	if err != nil {
		t.Fatalf("list what the binaries consist of: %v", err)
	}
	if strings.Contains(string(packages), "golang.org/x/net/trace\n") {
		t.Error("a binary has golang.org/x/net/trace")
	}
}

func copyContext(t *testing.T, to string) {
	t.Helper()
	ignore, err := os.Open(filepath.Join(root, ".dockerignore"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = ignore.Close() }()
	patterns, err := ignorefile.ReadAll(ignore)
	if err != nil {
		t.Fatal(err)
	}
	ignored, err := patternmatcher.New(patterns)
	if err != nil {
		t.Fatal(err)
	}
	list := exec.Command(programs.Path(t, programs.Git), "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	list.Dir = root
	files, err := list.Output()
	if err != nil {
		t.Fatalf("list the files of the repository: %v", err)
	}
	for _, file := range strings.Split(strings.TrimSuffix(string(files), "\x00"), "\x00") {
		skip, err := ignored.MatchesOrParentMatches(file)
		if err != nil {
			t.Fatal(err)
		}
		if skip {
			continue
		}
		data, err := os.ReadFile(filepath.Join(root, file))
		if os.IsNotExist(err) {
			continue // deleted, and not committed yet
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(to, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
