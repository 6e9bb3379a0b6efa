// Command apicheck fails if the working tree breaks a program or a manifest that was written against a release.
// It compares the Go packages that the release's manual lists with apidiff, and the CRDs field by field.
//
// Usage: apicheck -root FOLDER -accepted FILE COMMIT
package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	root := flag.String("root", ".", "root of the repository")
	accepted := flag.String("accepted", "", "file that lists the findings which break nothing")
	flag.Parse()
	if flag.NArg() != 1 || *accepted == "" {
		fmt.Fprintln(os.Stderr, "usage: apicheck -root FOLDER -accepted FILE COMMIT")
		os.Exit(2)
	}
	if err := run(*root, flag.Arg(0), *accepted); err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

func run(root, commit, acceptedFile string) error {
	accepted, err := os.ReadFile(acceptedFile)
	if err != nil {
		return err
	}
	released, err := os.MkdirTemp("", "workpull-released-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(released)
	if err := export(root, commit, released); err != nil {
		return err
	}
	inGo, err := compareModules(released, root)
	if err != nil {
		return err
	}
	inCRDs, err := compareCRDs(released, root)
	if err != nil {
		return err
	}
	open, stale := subtract(slices.Concat(inGo, inCRDs), string(accepted))
	var errs []error
	if len(open) > 0 {
		errs = append(errs, fmt.Errorf("these changes can break users of the release %s:\n%s\n"+
			"Undo them. A new list or map in a comparable struct goes behind a pointer, and a new method in a new interface.\n"+
			"If a change breaks nothing, add its line and the reason to %s", commit, strings.Join(open, "\n"), acceptedFile))
	}
	if len(stale) > 0 {
		errs = append(errs, fmt.Errorf("remove these lines from %s, because they match no change:\n%s", acceptedFile, strings.Join(stale, "\n")))
	}
	return errors.Join(errs...)
}

// subtract returns the findings that are not accepted, and the accepted lines that match no finding.
func subtract(findings []string, accepted string) (open, stale []string) {
	open = slices.Sorted(slices.Values(findings))
	for line := range strings.Lines(accepted) {
		line = strings.TrimSpace(line)
		if i := slices.Index(open, line); i >= 0 {
			open = slices.Delete(open, i, i+1)
		} else if line != "" && !strings.HasPrefix(line, "#") {
			stale = append(stale, line)
		}
	}
	return open, stale
}

// export writes the regular files of a commit into a folder.
func export(repository, commit, folder string) error {
	var stderr bytes.Buffer
	git := exec.Command("git", "-C", repository, "archive", "--format=tar", commit)
	git.Stderr = &stderr
	data, err := git.Output()
	if err != nil {
		return fmt.Errorf("read the release %s (a shallow clone needs git fetch --unshallow): %w: %s", commit, err, bytes.TrimSpace(stderr.Bytes()))
	}
	archive := tar.NewReader(bytes.NewReader(data))
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the archive of %s: %w", commit, err)
		}
		if header.Typeflag != tar.TypeReg {
			continue
		}
		path := filepath.Join(folder, header.Name)
		content, err := io.ReadAll(archive)
		if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644)); err != nil {
			return fmt.Errorf("unpack %s: %w", header.Name, err)
		}
	}
}
