package image

import (
	"archive/tar"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// tree makes a folder in which /bin/run leads to the program through three links.
func tree(t *testing.T, program string) string {
	t.Helper()
	dir := t.TempDir()
	data, err := os.ReadFile(program)
	must(t, err)
	for _, e := range []struct {
		name string
		mode fs.FileMode
		data []byte
	}{
		{"etc/", 0o700, nil}, {"etc/settings", 0o640, []byte("text")}, {"spool/", 0o777 | fs.ModeSticky, nil},
		{"usr/", 0o755, nil}, {"usr/bin/", 0o755, nil}, {"usr/bin/run-1", 0o755, data},
	} {
		name := filepath.Join(dir, e.name)
		if strings.HasSuffix(e.name, "/") {
			must(t, os.Mkdir(name, 0o700))
		} else {
			must(t, os.WriteFile(name, e.data, 0o600))
		}
		must(t, os.Chmod(name, e.mode))
	}
	for name, target := range map[string]string{"bin": "usr/bin", "usr/bin/run": "/etc/run", "etc/run": "../usr/bin/run-1", "loop": "loop"} {
		must(t, os.Symlink(target, filepath.Join(dir, name)))
	}
	return dir
}

func TestTreeKeepsFilesModesAndLinks(t *testing.T) {
	img, err := build(Options{Tree: tree(t, program(t, "hello", "GOARCH=arm64")), Entrypoint: []string{"/bin/run"}})
	must(t, err)
	layers, err := img.Layers()
	must(t, err)
	r, err := layers[0].Uncompressed()
	must(t, err)
	headers, contents := untar(t, r)
	for name, want := range map[string]tar.Header{
		"etc/":          {Typeflag: tar.TypeDir, Mode: 0o755},
		"etc/passwd":    {Typeflag: tar.TypeReg, Mode: 0o644},
		"etc/settings":  {Typeflag: tar.TypeReg, Mode: 0o640},
		"spool/":        {Typeflag: tar.TypeDir, Mode: 0o1777},
		"usr/bin/run-1": {Typeflag: tar.TypeReg, Mode: 0o755},
		"usr/bin/run":   {Typeflag: tar.TypeSymlink, Mode: 0o777, Linkname: "/etc/run"},
		"bin":           {Typeflag: tar.TypeSymlink, Mode: 0o777, Linkname: "usr/bin"},
	} {
		h := headers[name]
		if h == nil || h.Typeflag != want.Typeflag || h.Mode != want.Mode || h.Linkname != want.Linkname || h.Uid != 0 || h.ModTime.Unix() != 0 {
			t.Errorf("%s: %+v, want type %c, mode %o and target %q", name, h, want.Typeflag, want.Mode, want.Linkname)
		}
	}
	if got := string(contents["etc/settings"]); got != "text" {
		t.Errorf("etc/settings holds %q", got)
	}
	config, err := img.ConfigFile()
	must(t, err)
	if config.Architecture != "arm64" || config.Config.User != User || !slices.Contains(config.Config.Env, "PATH="+treePath) {
		t.Errorf("configuration %+v", config)
	}
}

func TestSameTreeSameBytes(t *testing.T) {
	var archives [2]bytes.Buffer
	for i := range archives {
		dir := tree(t, "/bin/ls") // linked dynamically
		changed := time.Unix(int64(i+1)*1000, 0)
		must(t, os.Chtimes(filepath.Join(dir, "etc/settings"), changed, changed))
		must(t, WriteTo(&archives[i], Options{Ref: "localhost/x:1", Tree: dir, Entrypoint: []string{"/bin/run"}}))
	}
	if !bytes.Equal(archives[0].Bytes(), archives[1].Bytes()) {
		t.Error("a copy of the tree with other times gave other bytes")
	}
}

func TestRefusesBadTrees(t *testing.T) {
	for name, c := range map[string]struct {
		entrypoint []string
		change     func(dir string) error
		want       string
	}{
		"no entrypoint":          {nil, nil, "needs an entrypoint"},
		"entrypoint is a folder": {[]string{"/bin"}, nil, "not in the image"},
		"entrypoint is a loop":   {[]string{"/loop"}, nil, "not in the image"},
		"entrypoint is text":     {[]string{"/etc/settings"}, nil, "not a Linux program"},
		"link out of the tree":   {[]string{"/ls"}, func(dir string) error { return os.Symlink("/bin/ls", dir+"/ls") }, "not in the image"},
		"absent":                 {[]string{"/bin/run"}, os.RemoveAll, "no such file"},
		"a pipe":                 {[]string{"/bin/run"}, func(dir string) error { return syscall.Mkfifo(dir+"/pipe", 0o644) }, "pipe is not a file"},
		"a file of the image":    {[]string{"/bin/run"}, func(dir string) error { return os.Mkdir(dir+"/etc/passwd", 0o755) }, "two files want to be /etc/passwd"},
		"a folder of the image":  {[]string{"/bin/run"}, func(dir string) error { return os.Symlink("spool", dir+"/tmp") }, "tmp has to be a folder"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := tree(t, "/bin/ls")
			if c.change != nil {
				must(t, c.change(dir))
			}
			if _, err := build(Options{Tree: dir, Entrypoint: c.entrypoint}); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}
