package main

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
)

// A backlog is the number of findings that each folder may have in text that users do not read.
type backlog map[string]int

func readBacklog(file string) (backlog, error) {
	b := backlog{}
	err := eachLine(file, func(line string) error {
		var folder string
		var count int
		if _, err := fmt.Sscan(line, &folder, &count); err != nil {
			return fmt.Errorf("got %q, want FOLDER COUNT", line)
		}
		b[folder] = count
		return nil
	})
	return b, err
}

// apply returns the findings that b does not allow, and b lowered to what was found.
func (b backlog) apply(found []finding) (refused []finding, left backlog) {
	counts := backlog{}
	for _, f := range found {
		if !f.forUsers {
			counts[path.Dir(f.file)]++
		}
	}
	for _, f := range found {
		if folder := path.Dir(f.file); f.forUsers || counts[folder] > b[folder] {
			refused = append(refused, f)
		}
	}
	left = backlog{}
	for folder, count := range counts {
		if count = min(count, b[folder]); count > 0 {
			left[folder] = count
		}
	}
	return refused, left
}

func (b backlog) total() int {
	total := 0
	for _, count := range b {
		total += count
	}
	return total
}

func (b backlog) write(file string) error {
	text := []byte("# Phrases of phrases.txt that are left in comments and in strings that users do not read.\n" +
		"# The counts may only fall. `make lint-words UPDATE=1` lowers them.\n")
	for _, folder := range slices.Sorted(maps.Keys(b)) {
		text = fmt.Appendf(text, "%s %d\n", folder, b[folder])
	}
	return os.WriteFile(file, text, 0o644)
}
