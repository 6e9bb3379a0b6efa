// Package testresult reads what `go test -json` writes.
package testresult

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
)

// Event is one line of `go test -json`. See `go doc test2json`.
type Event struct {
	Action     string // run, pass, fail, skip, output, build-output, …
	Package    string // import path
	ImportPath string // of a build-output, in place of Package
	Test       string // empty in events of the package itself
	Output     string
	Elapsed    float64 // seconds
}

// Root is the top-level test that the event's test belongs to.
func (e Event) Root() string {
	root, _, _ := strings.Cut(e.Test, "/")
	return root
}

// Read calls each for every event. A line that is no event becomes the output
// of no package: go prints some errors as plain text.
func Read(r io.Reader, each func(Event) error) error {
	lines := bufio.NewReader(r)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			var e Event
			if json.Unmarshal(line, &e) != nil || e.Action == "" {
				e = Event{Action: "output", Output: string(line)}
			}
			if err := each(e); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the events of go test: %w", err)
		}
	}
}

// ReadFiles calls each for every event of files that hold recorded events.
func ReadFiles(paths []string, each func(Event) error) error {
	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			return fmt.Errorf("open recorded results: %w", err)
		}
		err = Read(file, each)
		_ = file.Close() // it was only read
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}
