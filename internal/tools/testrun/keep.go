package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// runTool runs one of Go's tools for `go test -toolexec`. It keeps the linked programs in a folder, and
// copies one from there if nothing in it has changed. Go itself links each of them again in every run.
func runTool(folder string, args []string) error {
	if len(args) == 0 {
		return errors.New("wanted: testrun -keep FOLDER TOOL [ARGUMENTS]")
	}
	program, kept := keptAs(folder, args)
	if kept != "" && copyProgram(kept, program) == nil {
		return nil
	}
	tool := exec.Command(args[0], args[1:]...)
	tool.Stdin, tool.Stdout, tool.Stderr = os.Stdin, os.Stdout, os.Stderr
	if err := tool.Run(); err != nil || kept == "" {
		return err
	}
	_ = keep(program, kept) // else the next run links it again
	return nil
}

// keptAs returns the program that a call of the linker writes, and the path of its copy. Both are empty for other calls.
//
// The copy is named after the build ID. That is Go's hash of the linker, its flags and all inputs, by which `go build`
// decides whether a program is up to date. Its folder is named after the package and the linker's flags.
func keptAs(folder string, args []string) (program, kept string) {
	var id, imports string
	var flags []string
	for i := 1; i < len(args)-1; i++ { // the last argument is a temporary file
		switch name, value, _ := strings.Cut(args[i], "="); name {
		case "-o":
			i++
			program = args[i]
		case "-importcfg":
			i++
			imports = args[i]
		case "-buildid":
			id = value
		default:
			flags = append(flags, args[i])
		}
	}
	if filepath.Base(args[0]) != "link" || id == "" {
		return "", ""
	}
	text, err := os.ReadFile(imports)
	if err != nil {
		return "", ""
	}
	pkg, _, _ := strings.Cut(string(text), "=") // the first line is "packagefile MAIN=FILE"
	home := fmt.Sprintf("%s-%.4x", filepath.Base(program), sha256.Sum256(fmt.Append(nil, pkg, flags)))
	return program, filepath.Join(folder, home, fmt.Sprintf("%x", sha256.Sum256([]byte(id))))
}

// keep replaces the package's earlier program, so that the folder does not grow. Another run sees a whole copy or none.
func keep(program, kept string) error {
	home := filepath.Dir(kept)
	if err := errors.Join(os.RemoveAll(home), os.MkdirAll(home, 0o755)); err != nil {
		return err
	}
	partial := fmt.Sprint(kept, ".", os.Getpid())
	if err := copyProgram(program, partial); err != nil {
		return errors.Join(err, os.Remove(partial))
	}
	return os.Rename(partial, kept)
}

// copyProgram makes no hard link, because Go writes into a program after it is linked.
func copyProgram(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Sync(), target.Close())
}
