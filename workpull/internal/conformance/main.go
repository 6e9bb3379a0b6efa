// Command conformance writes evidence/conformance.md: for each rule of the pattern
// the tests that name it and passed. It reads the results that `make test`
// recorded, and runs nothing itself.
//
//	go run ./workpull/internal/conformance          writes the table
//	go run ./workpull/internal/conformance -check   fails where the table in the tree is another one
//	go run ./workpull/internal/conformance -early   the same as far as it shows without results
//
// A test names a rule in a comment, a failure message or a transcript's
// heading: "rule 47", "rules 1, 73", "B4". The subtests of queue/queuetest name
// theirs as each queue runs them. In either mode it is an error when a test that
// names a rule failed or has no result, and when no test of a rule passed. A test
// that was skipped does not count, so one that the gate skips names no rule.
package main

import (
	"bufio"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/testing/testresult"
)

const table = "evidence/conformance.md"

// own is this command's folder. Its tests name rules only as examples.
const own = "workpull/internal/conformance"

func main() {
	check := flag.Bool("check", false, "compare with the table in the tree instead of writing it")
	recorded := flag.String("results", "build/test", "the folder of the recorded results")
	beforeTests := flag.Bool("early", false, "compare the table in the tree with the sources, without results")
	flag.Parse()
	var err error
	if *beforeTests {
		err = early()
	} else {
		err = run(*recorded, *check)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		os.Exit(1)
	}
}

func run(recorded string, check bool) error {
	named, err := scan("workpull")
	if err != nil {
		return err
	}
	ran, err := results(recorded)
	if err != nil {
		return err
	}
	if err := queues(named, ran); err != nil {
		return err
	}
	text, err := render(named, ran)
	if err != nil {
		return err
	}
	if !check {
		return os.WriteFile(table, text, 0o644)
	}
	present, err := os.ReadFile(table)
	if err != nil {
		return err
	}
	if !bytes.Equal(present, text) {
		return fmt.Errorf("%s is out of date: run make conformance", table)
	}
	return nil
}

var (
	// mention matches the word rule with a number, a list of numbers or a range.
	mention   = regexp.MustCompile(`\brules?((?:[ ,]|and|to|-|–)*\d+)+`)
	numbers   = regexp.MustCompile(`(\d+)(?:\s*(?:-|–|to)\s*(\d+))?`)
	extension = regexp.MustCompile(`\bB(\d+)\b`)
	function  = regexp.MustCompile(`^func (Test\w+|Example\w*|Fuzz\w+)\(`)
)

// namesIn returns the rules that a text names.
func namesIn(text string) []string {
	var out []string
	for _, m := range mention.FindAllString(text, -1) {
		for _, n := range numbers.FindAllStringSubmatch(m, -1) {
			var from, to int
			_, _ = fmt.Sscan(n[1], &from)
			to = from
			if n[2] != "" {
				_, _ = fmt.Sscan(n[2], &to)
			}
			for i := from; i <= to && i <= from+100; i++ {
				out = append(out, fmt.Sprint(i))
			}
		}
	}
	return append(out, extension.FindAllString(text, -1)...)
}

// tests are those that name a rule, as package/Test names, by rule.
type tests map[string][]string

func (t tests) note(rule, test string) {
	if !slices.Contains(t[rule], test) {
		t[rule] = append(t[rule], test)
	}
}

// scan finds the tests below a folder.
func scan(root string) (tests, error) {
	named := tests{}
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path == own:
			return filepath.SkipDir
		case d.IsDir():
			return nil
		case strings.HasSuffix(path, "_test.go"):
			return scanGo(path, named.note)
		case strings.Contains(path, "/testdata/") && strings.HasSuffix(path, ".txt"):
			return scanTranscript(path, named.note)
		}
		return nil
	})
	return named, err
}

// scanTranscript reads the headings of a transcript.
func scanTranscript(path string, note func(rule, test string)) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	pkg, inner, _ := strings.Cut(path, "/testdata/")
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") {
			for _, r := range namesIn(line) {
				note(r, pkg+" TestTranscripts/"+strings.TrimSuffix(inner, ".txt"))
			}
		}
	}
	return nil
}

// scanGo reads the functions of a test file with the comments before them.
func scanGo(path string, note func(rule, test string)) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	pkg, test := filepath.Dir(path), ""
	var above []string
	scanner := bufio.NewScanner(bytes.NewReader(text))
	for scanner.Scan() {
		line := scanner.Text()
		if m := function.FindStringSubmatch(line); m != nil {
			test = m[1]
			for _, r := range above {
				note(r, pkg+" "+test)
			}
		}
		switch {
		case strings.HasPrefix(line, "//"):
			above = append(above, namesIn(line)...)
			continue
		case line == "}":
			test = ""
		}
		above = nil
		if test != "" {
			for _, r := range namesIn(line) {
				note(r, pkg+" "+test)
			}
		}
	}
	return scanner.Err()
}

// results reads what became of each test: pass, fail or skip, by package/Test as
// in tests. Of a test that ran again the last result counts.
func results(folder string) (map[string]string, error) {
	files, err := filepath.Glob(filepath.Join(folder, "*.jsonl"))
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("no results in %s: run make test", folder)
	}
	ran := map[string]string{}
	err = testresult.ReadFiles(files, func(e testresult.Event) error {
		if e.Test != "" && (e.Action == "pass" || e.Action == "fail" || e.Action == "skip") {
			_, pkg, _ := strings.Cut(e.Package, "operator/")
			ran[pkg+" "+e.Test] = e.Action
		}
		return nil
	})
	return ran, err
}

func render(named tests, ran map[string]string) ([]byte, error) {
	var b bytes.Buffer
	b.WriteString("# Conformance\n\nThe rules of the work-pulling pattern, and the tests that hold them. `make\nconformance` writes this table from the results of `make test`.\n\n| rule | what | test |\n|---|---|---|\n")
	var wrong []error
	for _, r := range rules {
		var passed []string
		for _, test := range named[r.name] {
			switch ran[test] {
			case "pass":
				passed = append(passed, test)
			case "fail":
				wrong = append(wrong, fmt.Errorf("rule %s: %s failed", r.name, test))
			case "":
				wrong = append(wrong, fmt.Errorf("rule %s: %s has no result", r.name, test))
			}
		}
		if len(passed) == 0 {
			wrong = append(wrong, fmt.Errorf("rule %s (%s): no test that names it passed", r.name, r.what))
			continue
		}
		slices.Sort(passed)
		fmt.Fprintf(&b, "| %s | %s | %s |\n", r.name, r.what, strings.Join(passed, "<br>"))
	}
	return b.Bytes(), errors.Join(wrong...)
}
