package release

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/workpull/operator/internal/testing/programs"
)

const repository = "../../.."

// tinyProgram takes the place of the product's programs, which take minutes to compile for each further platform.
// test/e2e runs the real ones.
const tinyProgram = `package main

import "` + module + `/internal/version"

func main() { println(version.Release()) }
`

// smallRelease is wholeRelease without the schemas of the CRDs in config, for which kustomize needs a second.
func smallRelease(t *testing.T) Options {
	t.Helper()
	o := wholeRelease(t)
	crds, err := filepath.Glob(filepath.Join(o.Root, "config", "crd", "bases", "*.yaml"))
	must(t, err)
	for _, file := range crds {
		head, _, _ := bytes.Cut(read(t, file), []byte("\n  versions:\n"))
		write(t, file, head)
	}
	return o
}

// wholeRelease returns options for a checkout with the real charts, manifests and clients, and tiny programs.
func wholeRelease(t *testing.T) Options {
	t.Helper()
	root := t.TempDir()
	for _, folder := range []string{"charts", "config", "client/python", "client/typescript"} {
		must(t, os.CopyFS(filepath.Join(root, folder), os.DirFS(filepath.Join(repository, folder))))
	}
	for name, text := range map[string]string{
		"LICENSE":                          string(read(t, repository, "LICENSE")),
		"go.mod":                           "module " + module + "\n\ngo 1.26.0\n",
		"internal/version/version.go":      "package version\n\nvar release string\n\nfunc Release() string { return release }\n",
		"cmd/operator/main.go":             tinyProgram,
		"cmd/workpull/main.go":             tinyProgram,
		"cmd/kubectl-workpull/main.go":     tinyProgram,
		"relay/go.mod":                     "module " + module + "/relay\n\ngo 1.26.0\n\nrequire " + module + " v0.0.0\n\nreplace " + module + " => ../\n",
		"relay/cmd/workpull-relay/main.go": tinyProgram,
	} {
		write(t, filepath.Join(root, name), []byte(text))
	}
	return Options{
		Version: "v1.2.3-rc.1", Dir: t.TempDir(), Log: t.Output(), Root: root, Platforms: "linux/amd64",
		Images:    []string{"operator:./cmd/operator", "workpull:./cmd/workpull", "relay:./relay/cmd/workpull-relay"},
		Kustomize: programs.Path(t, programs.Kustomize),
	}
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir string, env []string, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	out, err := output(t.Context(), cmd)
	if err != nil {
		t.Fatalf("%s %s: %v", name, strings.Join(args, " "), err)
	}
	return string(out)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got the error %v, want one with %q", err, part)
		}
	}
}

func read(t *testing.T, path ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	must(t, err)
	return data
}

func write(t *testing.T, path string, data []byte) {
	t.Helper()
	must(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o644)))
}

// tree returns the checksum of each file below a folder, and an empty string for each folder.
func tree(t *testing.T, folder string) map[string]string {
	t.Helper()
	sums := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		sums[name] = ""
		if !entry.IsDir() {
			sums[name] = checksum(read(t, folder, name))
		}
		return nil
	}))
	return sums
}

// unpack returns the files of a gzipped tar file by name.
func unpack(t *testing.T, path ...string) map[string]member {
	t.Helper()
	zr, err := gzip.NewReader(bytes.NewReader(read(t, path...)))
	must(t, err)
	return untar(t, zr)
}

// untar returns the files of a tar stream by name.
func untar(t *testing.T, r io.Reader) map[string]member {
	t.Helper()
	members := map[string]member{}
	for tr := tar.NewReader(r); ; {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			return members
		}
		must(t, err)
		data, err := io.ReadAll(tr)
		must(t, err)
		members[h.Name] = member{h.Name, h.Mode, data}
	}
}
