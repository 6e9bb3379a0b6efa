package image

import (
	"bytes"
	"debug/elf"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// treePath is the PATH of an image with a tree.
const treePath = "/usr/local/bin:/usr/bin:/bin:/"

// maxLinks is how many symbolic links Linux follows in one path.
const maxLinks = 40

// withTree adds what is in the folder dir to files. It keeps modes and the targets of links, and drops owners and
// times. A folder that files has already keeps its mode.
func withTree(files []file, dir string) ([]file, error) {
	tree := os.DirFS(dir)
	out := slices.Clone(files)
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		f := file{path: name, mode: unixMode(info.Mode())}
		_, taken := find(files, name+"/")
		switch {
		case taken && entry.IsDir():
			return nil
		case taken:
			return fmt.Errorf("%s has to be a folder", name)
		case entry.IsDir():
			f.path += "/"
		case entry.Type().IsRegular():
			f.data, err = fs.ReadFile(tree, name)
		case entry.Type() == fs.ModeSymlink:
			f.mode = 0o777
			f.link, err = fs.ReadLink(tree, name)
		default:
			return fmt.Errorf("%s is not a file, a folder or a symbolic link", name)
		}
		if _, taken := find(files, name); taken {
			return fmt.Errorf("two files want to be /%s", name)
		}
		out = append(out, f)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read tree %s: %w", dir, err)
	}
	return out, nil
}

func unixMode(m fs.FileMode) int64 {
	mode := int64(m.Perm())
	for flag, bit := range map[fs.FileMode]int64{fs.ModeSetuid: 0o4000, fs.ModeSetgid: 0o2000, fs.ModeSticky: 0o1000} {
		if m&flag != 0 {
			mode |= bit
		}
	}
	return mode
}

func find(files []file, name string) (file, bool) {
	i := slices.IndexFunc(files, func(f file) bool { return f.path == name })
	if i < 0 {
		return file{}, false
	}
	return files[i], true
}

// resolve returns the regular file that an absolute path names inside the image, after symbolic links.
func resolve(files []file, name string) (file, bool) {
	if !path.IsAbs(name) {
		return file{}, false
	}
	at, left := "/", strings.Split(name, "/")
	for links := 0; len(left) > 0; {
		next := path.Join(at, left[0])
		left = left[1:]
		f, _ := find(files, next[1:])
		if f.link == "" {
			at = next
			continue
		}
		if links++; links > maxLinks {
			return file{}, false
		}
		if path.IsAbs(f.link) {
			at = "/"
		}
		left = append(strings.Split(f.link, "/"), left...)
	}
	return find(files, at[1:])
}

// programArchitecture reads what a program of the image is for. Unlike a binary, it may be linked dynamically.
func programArchitecture(program file) (string, error) {
	f, err := elf.NewFile(bytes.NewReader(program.data))
	if err != nil {
		return "", fmt.Errorf("not a Linux program: %w", err)
	}
	return machine(f)
}
