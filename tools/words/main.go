// Command words finds phrases that make text hard to read. phrases.txt lists them.
//
// Text for users must have none: docs, charts, manifests, API descriptions and the product's
// messages. Other comments and strings still have some. backlog.txt counts them for each folder,
// and the counts may only fall.
//
//	words -root ..             check
//	words -root .. -update     lower the counts in backlog.txt
//	words -root .. FOLDER...   list all findings in these folders
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const (
	phrasesFile = "tools/words/phrases.txt"
	backlogFile = "tools/words/backlog.txt"
)

func main() {
	root := flag.String("root", ".", "root of the repository")
	update := flag.Bool("update", false, "lower the counts in "+backlogFile)
	flag.Parse()
	if err := run(os.Stdout, *root, *update, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "words:", err)
		os.Exit(1)
	}
}

func run(out io.Writer, root string, update bool, folders []string) error {
	found, err := findAll(root)
	if err != nil {
		return err
	}
	if len(folders) > 0 {
		for _, f := range found {
			if slices.ContainsFunc(folders, func(folder string) bool { return path.Clean(folder) == path.Dir(f.file) }) {
				fmt.Fprintln(out, f)
			}
		}
		return nil
	}
	allowed, err := readBacklog(filepath.Join(root, backlogFile))
	if err != nil {
		return err
	}
	refused, left := allowed.apply(found)
	for _, f := range refused {
		fmt.Fprintln(out, f)
	}
	if update {
		if err := left.write(filepath.Join(root, backlogFile)); err != nil {
			return err
		}
		allowed = left
	}
	if len(refused) > 0 {
		return errors.New("rewrite these phrases; a folder over its count in " + backlogFile + " is listed whole")
	}
	if left.total() < allowed.total() {
		return errors.New("the counts in " + backlogFile + " have fallen: run make lint-words UPDATE=1")
	}
	return nil
}

// findAll searches the files that git tracks or would track.
func findAll(root string) ([]finding, error) {
	phrases, err := readPhrases(filepath.Join(root, phrasesFile))
	if err != nil {
		return nil, err
	}
	list, err := exec.Command("git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").Output()
	if err != nil {
		return nil, fmt.Errorf("list the files of %s with git: %w", root, err)
	}
	var found []finding
	for file := range strings.SplitSeq(string(list), "\x00") {
		if !checked(file) {
			continue
		}
		source, err := os.ReadFile(filepath.Join(root, file))
		if errors.Is(err, os.ErrNotExist) {
			continue // deleted, and not staged yet
		}
		if err != nil {
			return nil, err
		}
		for _, p := range passages(file, string(source)) {
			found = append(found, find(phrases, file, p)...)
		}
	}
	return found, nil
}
