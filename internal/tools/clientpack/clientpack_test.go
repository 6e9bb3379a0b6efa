package clientpack

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
)

// Package client installs the archives of the real checkout, and runs jobs with them.

func checkout() fstest.MapFS {
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"LICENSE": "", "client/python/README.md": "Text", "client/typescript/README.md": "",
		"client/python/pyproject.toml":    "[project]\nname = \"workpull\"\nversion = \"0.3.0\"\n\n[project.optional-dependencies]\nasync = [\"aiohttp<4\"]\n[tool.x]\na = 1\n",
		"client/typescript/package.json":  "{\n  \"version\": \"0.3.0\",\n  \"files\": [\"dist\"]\n}",
		"client/python/workpull/new/a.py": "", "client/python/workpull/__pycache__/a.pyc": "", "client/python/workpull/.a.py.swp": "",
		"client/python/test_a.py": "", "client/typescript/dist/new.js": "", "client/typescript/dist/new.js~": "", "client/typescript/new.ts": "",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return files
}

func TestPackagesHaveTheSourcesAndTheVersion(t *testing.T) {
	contents := func(read func(fs.FS, string) ([]file, error)) (names []string, texts string) {
		files, err := read(checkout(), "1.2.3")
		require.NoError(t, err)
		for _, f := range files {
			names, texts = append(names, f.name), texts+string(f.data)
		}
		require.NotContains(t, texts, "0.3.0")
		return names, texts
	}
	const info = "workpull-1.2.3.dist-info/"
	names, texts := contents(wheelFiles)
	require.Equal(t, []string{"workpull/new/a.py", info + "LICENSE", info + "METADATA", info + "WHEEL", info + "RECORD"}, names)
	require.Contains(t, texts, "Version: 1.2.3\nName: workpull\nProvides-Extra: async\nRequires-Dist: aiohttp<4; extra == \"async\"\n")
	names, texts = contents(npmFiles)
	require.Equal(t, []string{"package.json", "LICENSE", "dist/new.js", "README.md"}, names)
	require.Contains(t, texts, `"version": "1.2.3",`)
}

func TestVersionsAreSpelledForPython(t *testing.T) {
	for version, want := range map[string]string{
		"v1.2.3": "1.2.3", "v1.2.3-rc.1": "1.2.3rc1", "v1.2.3-RC10": "1.2.3rc10", "v1.2.3-alpha.0": "1.2.3a0", "v1.2.3-beta.2": "1.2.3b2",
		"v0.0.0-e2e": "0.0.0.dev0+e2e", "v1.2.3-rc.1.My--fix": "1.2.3.dev0+rc.1.my.fix",
	} {
		require.Equal(t, want, pythonVersion(version))
	}
}

func TestNoMetadataIsSilentlyLeftOut(t *testing.T) {
	for _, project := range []string{"[project]\nlicense = \"MIT\"", "[project]\nclassifiers = [\n\"a\"]", "[project.scripts]\nname = \"a:b\""} {
		_, err := metadata(project)
		require.ErrorContains(t, err, "pyproject.toml has", project)
	}
}

// Users also install the clients from a checkout, where pip and npm choose the files.
func TestPipAndNPMPackTheSameFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("pip and npm take seconds")
	}
	repository, source := os.DirFS("../../.."), t.TempDir() // pip writes into its source
	require.NoError(t, os.CopyFS(source, os.DirFS("../../../client")))
	require.NoError(t, os.RemoveAll(filepath.Join(source, "python", "build")))
	run := func(folder string, program programs.Program, args ...string) []byte {
		command := exec.CommandContext(t.Context(), programs.Path(t, program), args...)
		command.Dir, command.Stderr = filepath.Join(source, folder), t.Output()
		out, err := command.Output()
		require.NoError(t, err)
		return out
	}
	modules := func(wheel []byte) (names []string) {
		archive, err := zip.NewReader(bytes.NewReader(wheel), int64(len(wheel)))
		require.NoError(t, err)
		for _, f := range archive.File {
			if !strings.Contains(f.Name, ".dist-info/") {
				names = append(names, f.Name)
			}
		}
		return names
	}

	run("python", programs.Pip, "-m", "pip", "--isolated", "wheel", "--no-build-isolation", "--no-index", "--no-cache-dir", ".")
	built, err := filepath.Glob(filepath.Join(source, "python", "*.whl"))
	require.NoError(t, err)
	require.Len(t, built, 1)
	theirs, err := os.ReadFile(built[0])
	require.NoError(t, err)
	ours, err := Wheel(repository, "v1.2.3")
	require.NoError(t, err)
	require.ElementsMatch(t, modules(theirs), modules(ours.Data))

	var packed []struct{ Files []struct{ Path string } }
	listing := run("typescript", programs.NPM, "pack", "--dry-run", "--json", "--offline", "--no-update-notifier", "--cache", t.TempDir())
	require.NoError(t, json.Unmarshal(listing, &packed))
	want, got := []string{"LICENSE"}, []string{}
	for _, f := range packed[0].Files {
		want = append(want, f.Path)
	}
	files, err := npmFiles(repository, "1.2.3")
	require.NoError(t, err)
	for _, f := range files {
		got = append(got, f.name)
	}
	require.ElementsMatch(t, want, got)
}
