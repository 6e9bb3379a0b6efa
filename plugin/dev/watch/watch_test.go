package watch_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/plugin/dev/watch"
)

type project struct {
	*testing.T
	*watch.Watcher
	dir   string
	marks int
}

func open(t *testing.T, existing ...string) *project {
	return openWith(t, []string{".env", "./templates/*"}, existing...)
}

func openWith(t *testing.T, also []string, existing ...string) *project {
	t.Parallel()
	p := &project{T: t, dir: watch.Path(t.TempDir()) + "/app/"}
	for _, name := range append(existing, "worker.py", "../bin/worker") {
		p.write(name, "old")
	}
	var err error
	p.Watcher, err = watch.New(watch.Options{
		Folder: p.dir, Also: also, Files: []string{p.dir + "../bin/worker"}, Skip: p.dir + "data",
	})
	require.NoError(t, err)
	t.Cleanup(p.Close)
	return p
}

func (p *project) write(name, content string) {
	require.NoError(p, os.MkdirAll(filepath.Dir(p.dir+name), 0o700))
	require.NoError(p, os.WriteFile(p.dir+name, []byte(content), 0o600))
}

// changes returns the files that are reported up to a mark that it writes.
func (p *project) changes() (names []string) {
	p.marks++
	mark := strings.Repeat("z", p.marks) + ".py"
	p.write(mark, "")
	for !slices.Contains(names, mark) {
		files, err := p.Next(await.Context(p))
		require.NoError(p, err)
		for _, file := range files {
			name, err := filepath.Rel(p.dir, file)
			require.NoError(p, err)
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == mark })
}

func TestEachWayToSaveCounts(t *testing.T) {
	p := open(t, "renamed.py", "gone.go", "lib/deep/a.ts")
	require.Empty(t, p.changes())
	p.write("worker.py", "new")
	p.write("lib/deep/a.ts", "new")
	p.write("renamed.py.tmp", "new")
	require.NoError(t, os.Rename(p.dir+"renamed.py.tmp", p.dir+"renamed.py"))
	require.NoError(t, os.Remove(p.dir+"gone.go"))
	p.write("new/deep/b.rb", "new")
	require.Equal(t, []string{"gone.go", "lib/deep/a.ts", "new/deep/b.rb", "renamed.py", "worker.py"}, p.changes())

	p.write("new/deep/b.rb", "newer")
	p.write("renamed.py", "newer")
	p.write("../bin/worker", "new")
	p.write(".env", "new")
	p.write("templates/mail.html", "new")
	require.Equal(t, []string{"../bin/worker", ".env", "new/deep/b.rb", "renamed.py", "templates/mail.html"}, p.changes())
}

func TestWhatProgramsAndEditorsWriteDoesNotCount(t *testing.T) {
	others := []string{
		"out.csv", "dev.log", ".#worker.py", "worker.py~", ".git/a.sh", "node_modules/a/b.js", "env/pyvenv.cfg", "env/bin/a.py", "data/a.py", "../bin/a.py",
	}
	p := open(t, others...)
	for _, name := range others {
		p.write(name, "new")
	}
	require.NoError(t, os.Chmod(p.dir+"worker.py", 0o700))
	require.Empty(t, p.changes())
}

func TestFoldersAndPatternsSelectWhatIsBelowThem(t *testing.T) {
	const deep, text, shared = "templates/mail/a.html", "b.txt", "../shared/lib/a.py"
	files := []string{deep, text, shared, "../shared/a.env", ".config/a.ini", "templates/.a.html.swp"}
	for also, want := range map[string][]string{
		"templates": {deep}, "templates/": {deep}, "templates/*": {deep}, "templates/**/*.html": {deep}, "*.{html,txt}": {text, deep},
		"../shared": {"../shared/a.env", shared}, "../shared/**/*.py": {shared}, "../shared/a.env": {"../shared/a.env"},
		".config": {".config/a.ini"}, "*.html,*.txt": nil, "missing/*": nil,
	} {
		t.Run(also, func(t *testing.T) {
			p := openWith(t, []string{also}, files...)
			for _, name := range files {
				p.write(name, "new")
			}
			require.ElementsMatch(t, want, p.changes())
			require.Equal(t, want == nil, slices.Contains(p.Unmatched, also))
		})
	}
}

func TestFilesAreBoundedWhereEachNeedsADescriptor(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/first", nil, 0o600))
	for n := range 8000 {
		require.NoError(t, os.Link(dir+"/first", fmt.Sprint(dir, "/", n)))
	}
	_, err := watch.New(watch.Options{Folder: dir, OpensFiles: true})
	require.ErrorContains(t, err, "more than 8000 files")
}

func TestBuildThatWritesTheSameFileCountsOnce(t *testing.T) {
	p := open(t, "dist/worker.js")
	p.write("dist/worker.js", "built")
	require.Equal(t, []string{"dist/worker.js"}, p.changes())
	require.NoError(t, os.RemoveAll(p.dir+"dist"))
	p.write("dist/worker.js", "built")
	require.Empty(t, p.changes())
}
