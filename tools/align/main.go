// Command align gives the dependencies that several modules share one version, so that Go compiles each of them once.
// A package is compiled again when anything that it imports has another version. One differing version of
// golang.org/x/sys is enough to compile all of client-go twice.
//
// Usage: align [-check] FOLDER...
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

func main() {
	check := flag.Bool("check", false, "change nothing, and fail if versions differ")
	flag.Parse()
	if err := run(flag.Args(), *check, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "align:", err)
		os.Exit(1)
	}
}

// run raises versions until all agree. It takes several rounds, because a raised module can raise others.
func run(folders []string, check bool, out io.Writer) error {
	for {
		older, err := findOlder(folders)
		if err != nil || len(older) == 0 {
			return err
		}
		for _, folder := range folders {
			if len(older[folder]) == 0 {
				continue
			}
			fmt.Fprintf(out, "%s needs %s\n", filepath.Join(folder, "go.mod"), strings.Join(older[folder], " "))
			if !check {
				if err := raise(folder, older[folder]); err != nil {
					return err
				}
			}
		}
		if check {
			return errors.New("shared dependencies have different versions, so they are compiled twice: run make align")
		}
	}
}

// findOlder returns, by folder, the requirements of which another folder has a newer version, as path@newest.
func findOlder(folders []string) (map[string][]string, error) {
	required, newest := map[string][]*modfile.Require{}, map[string]string{}
	for _, folder := range folders {
		path := filepath.Join(folder, "go.mod")
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		file, err := modfile.ParseLax(path, text, nil)
		if err != nil {
			return nil, err
		}
		required[folder] = file.Require
		for _, r := range file.Require {
			if semver.Compare(r.Mod.Version, newest[r.Mod.Path]) > 0 {
				newest[r.Mod.Path] = r.Mod.Version
			}
		}
	}
	older := map[string][]string{}
	for folder, all := range required {
		for _, r := range all {
			if version := newest[r.Mod.Path]; r.Mod.Version != version {
				older[folder] = append(older[folder], r.Mod.Path+"@"+version)
			}
		}
	}
	return older, nil
}

func raise(folder string, versions []string) error {
	edit := []string{"mod", "edit"}
	for _, version := range versions {
		edit = append(edit, "-require="+version)
	}
	for _, arguments := range [][]string{edit, {"mod", "tidy"}} {
		command := exec.Command("go", arguments...)
		command.Dir = folder
		if output, err := command.CombinedOutput(); err != nil {
			return fmt.Errorf("go mod %s in %s: %w\n%s", arguments[1], folder, err, output)
		}
	}
	return nil
}
