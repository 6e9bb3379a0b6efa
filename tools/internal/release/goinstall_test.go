package release

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/workpull/operator/internal/testing/programs"
)

// TestGoInstallFromGit installs the real plug-in from a tag of a git repository. That fails if go.mod has a replace
// directive, or if the plug-in needs a file that is not part of the module.
func TestGoInstallFromGit(t *testing.T) {
	if testing.Short() {
		t.Skip("it compiles the whole plug-in again: make test-long runs it")
	}
	programs.Need(t, programs.Git)
	const version, downloads = "v0.0.1-test", "cache/download"
	origin, outside := t.TempDir(), t.TempDir()
	copyWorkingTree(t, origin)
	config := filepath.Join(outside, "gitconfig")
	write(t, config, []byte(`[user]
	name = Test
	email = test@example.com
[url "file://`+origin+`"]
	insteadOf = https://`+module+"\n"))
	git := []string{"GIT_CONFIG_GLOBAL=" + config, "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=file"}
	for _, args := range [][]string{{"init"}, {"add", "--force", "."}, {"commit", "--message", "Release"}, {"tag", version}} {
		run(t, origin, git, "git", args...)
	}

	// The invented version must stay out of the user's module cache, so the installation gets its own. That one
	// links to the user's cache for the dependencies. These two commands fill that cache and check it against go.sum.
	run(t, repository, nil, "go", "mod", "graph")
	run(t, repository, nil, "go", "list", "-deps", "./cmd/"+plugin.name)
	shared, own := strings.TrimSpace(run(t, repository, nil, "go", "env", "GOMODCACHE")), filepath.Join(outside, "modules")
	linkAllBut(t, shared, own, path.Dir(module))
	linkAllBut(t, filepath.Join(shared, downloads), filepath.Join(own, downloads), path.Dir(module))

	// With -trimpath, the dependencies that the other tests compiled are found in the build cache.
	run(t, outside, append(git,
		"GOMODCACHE="+own, "GOPROXY=off", "GOSUMDB=off",
		"GOPRIVATE="+module, "GONOPROXY="+module, "GOBIN="+outside, "CGO_ENABLED=0",
	), "go", "install", "-trimpath", "-modcacherw", "-ldflags=-s -w", module+"/cmd/"+plugin.name+"@"+version)

	if got := run(t, outside, nil, filepath.Join(outside, plugin.name), "version"); !strings.HasPrefix(got, version+" ") {
		t.Errorf("the plug-in prints %q, want the version %s", got, version)
	}
}

// linkAllBut fills a folder with links to the modules in a folder of a module cache, except those below a path.
func linkAllBut(t *testing.T, from, to, except string) {
	t.Helper()
	for name := range strings.SplitSeq(except, "/") {
		entries, err := os.ReadDir(from)
		must(t, errors.Join(err, os.MkdirAll(to, 0o755)))
		for _, entry := range entries {
			if entry.Name() != name && entry.Name() != "cache" {
				must(t, os.Symlink(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name())))
			}
		}
		from, to = filepath.Join(from, name), filepath.Join(to, name)
	}
}

// copyWorkingTree copies the repository's files, with the changes that are not committed yet.
func copyWorkingTree(t *testing.T, to string) {
	t.Helper()
	list := run(t, repository, nil, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	for file := range strings.SplitSeq(strings.TrimSuffix(list, "\x00"), "\x00") {
		data, err := os.ReadFile(filepath.Join(repository, file))
		if errors.Is(err, fs.ErrNotExist) {
			continue // deleted
		}
		must(t, err)
		write(t, filepath.Join(to, file), data)
	}
}
