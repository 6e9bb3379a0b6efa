package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testresult"
)

// results are those of one run of go test, by package.
type results map[string]*outcome

// outcome is what became of one package.
type outcome struct {
	result       string            // pass, fail, or skip where there are no test files
	tests        map[string]string // result of each top-level test; "" while it runs
	noBuild      bool
	finished     bool // the test binary got to its end, and did not end early
	lacksProgram bool // a test has reported a missing program
}

// unit is what can run by itself: a top-level test, or a whole package where test
// is empty.
type unit struct{ pkg, test string }

func (u unit) String() string { return strings.TrimSpace(u.pkg + " " + u.test) }

func (r results) add(e testresult.Event) {
	if e.Package == "" {
		return
	}
	o := r[e.Package]
	if o == nil {
		o = &outcome{tests: map[string]string{}}
		r[e.Package] = o
	}
	if _, found := programs.Reported(e.Output); found {
		o.lacksProgram = true
	}
	switch {
	case e.Test != "" && e.Test == e.Root():
		switch e.Action {
		case "run":
			o.tests[e.Test] = ""
			o.finished = false
		case "pass", "fail", "skip":
			o.tests[e.Test] = e.Action
		}
	case e.Test != "":
	case e.Action == "pass" || e.Action == "fail" || e.Action == "skip":
		o.result = e.Action
	case e.Action == "output":
		// A test binary prints one of these as its last line, and nothing
		// after a panic, a time-out or os.Exit.
		o.finished = o.finished || e.Output == "FAIL\n" || e.Output == "PASS\n"
		o.noBuild = o.noBuild || strings.HasSuffix(e.Output, "[build failed]\n") || strings.HasSuffix(e.Output, "[setup failed]\n")
	}
}

// fine reports whether every package passed.
func (r results) fine() bool {
	for _, o := range r {
		if o.failed() {
			return false
		}
	}
	return true
}

// failed reports whether the package or a test of it failed. A TestMain may forget
// the exit code of the tests.
func (o *outcome) failed() bool { return o.result == "fail" || len(o.with("fail")) > 0 }

// failures returns what may run again, or an error that another run would not
// change.
func (r results) failures() (again []unit, final error) {
	if len(r) == 0 {
		return nil, errors.New("no package was tested")
	}
	var wrong []error
	for _, pkg := range slices.Sorted(maps.Keys(r)) {
		o := r[pkg]
		failed := o.with("fail")
		switch {
		case o.noBuild:
			wrong = append(wrong, fmt.Errorf("%s does not compile", pkg))
		case o.failed() && (!o.finished || len(failed) == 0):
			again = append(again, unit{pkg: pkg})
		case o.failed():
			for _, test := range failed {
				again = append(again, unit{pkg, test})
			}
		case o.result == "pass" && len(o.with("pass")) == 0 && !o.lacksProgram:
			wrong = append(wrong, fmt.Errorf("%s has test files, but no test passed", pkg))
		}
	}
	return again, errors.Join(wrong...)
}

// with returns the top-level tests that had a result, in order.
func (o *outcome) with(result string) []string {
	var names []string
	for name, r := range o.tests {
		if r == result {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
