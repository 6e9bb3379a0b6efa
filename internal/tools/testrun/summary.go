package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/testing/testresult"
)

// totals are the results of all recorded runs, of top-level tests and of packages.
type totals struct {
	last     map[unit]string    // the latest result
	failures map[unit]int       // how often it failed
	seconds  map[string]float64 // of all runs of a package
}

func (t totals) add(e testresult.Event) {
	if e.Package == "" || e.Test != e.Root() || e.Action != "pass" && e.Action != "fail" && e.Action != "skip" {
		return
	}
	u := unit{e.Package, e.Test}
	t.last[u] = e.Action
	if e.Action == "fail" {
		t.failures[u]++
	}
	if e.Test == "" {
		t.seconds[e.Package] += e.Elapsed
	}
}

// slowest returns at most n packages, the slowest first.
func (t totals) slowest(n int) []string {
	packages := slices.SortedFunc(maps.Keys(t.seconds), func(a, b string) int {
		return cmp.Or(cmp.Compare(t.seconds[b], t.seconds[a]), strings.Compare(a, b))
	})
	return packages[:min(n, len(packages))]
}

// tests returns how many tests had a result. A package that failed without a failed
// test, such as one that does not compile, counts as one test that failed.
func (t totals) tests(result string) int {
	n := 0
	explained := map[string]bool{}
	for u, r := range t.last {
		if u.test != "" && r == result {
			n++
			explained[u.pkg] = true
		}
	}
	for u, r := range t.last {
		if u.test == "" && r == "fail" && result == "fail" && !explained[u.pkg] {
			n++
		}
	}
	return n
}

// flaky returns the tests that failed and then passed, and the packages of which
// that is all one can say because their binary ended early.
func (t totals) flaky() []unit {
	var found []unit
	explained := map[string]bool{}
	for u, n := range t.failures {
		if u.test != "" && n > 0 && t.last[u] == "pass" {
			found = append(found, u)
			explained[u.pkg] = true
		}
	}
	for u := range t.failures {
		if u.test == "" && t.last[u] == "pass" && !explained[u.pkg] {
			found = append(found, u)
		}
	}
	slices.SortFunc(found, func(a, b unit) int { return strings.Compare(a.String(), b.String()) })
	return found
}

// summarise prints the totals of a folder's recorded runs. Its last line is one
// that programs can read.
func summarise(out io.Writer, folder string) error {
	files, err := filepath.Glob(filepath.Join(folder, "*.jsonl"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("no results are recorded in %s", folder)
	}
	t := totals{last: map[unit]string{}, failures: map[unit]int{}, seconds: map[string]float64{}}
	missing := newMissing()
	err = testresult.ReadFiles(files, func(e testresult.Event) error {
		t.add(e)
		missing.add(e)
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "The slowest packages, in seconds. Packages run side by side.")
	for _, pkg := range t.slowest(10) {
		fmt.Fprintf(out, "%6.0f  %s\n", t.seconds[pkg], pkg)
	}
	if flaky := t.flaky(); len(flaky) > 0 {
		fmt.Fprintln(out, "Flaky: these failed and passed when they ran again. Their output is above.")
		for _, u := range flaky {
			fmt.Fprintf(out, "  %s (failed %d of %d times)\n", u, t.failures[u], t.failures[u]+1)
		}
	}
	missing.print(out)
	fmt.Fprintf(out, "%d passed, %d failed, %d skipped\n", t.tests("pass"), t.tests("fail"), t.tests("skip"))
	return nil
}
