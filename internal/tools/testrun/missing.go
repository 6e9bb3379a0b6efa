package main

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testresult"
)

// missing has the programs that tests and subtests did not find. A test that ran again counts once.
type missing struct {
	reported map[lack]bool
	skipped  map[unit]bool
}

// lack is one test's report of one program.
type lack struct {
	unit
	program programs.Program
}

func newMissing() missing { return missing{map[lack]bool{}, map[unit]bool{}} }

func (m missing) add(e testresult.Event) {
	test := unit{e.Package, e.Test}
	if program, found := programs.Reported(e.Output); found {
		m.reported[lack{test, program}] = true
	}
	if e.Action == "skip" {
		m.skipped[test] = true
	}
}

func (m missing) print(out io.Writer) {
	tests := map[programs.Program]int{}
	for l := range m.reported {
		if m.skipped[l.unit] {
			tests[l.program]++
		}
	}
	if len(tests) == 0 {
		return
	}
	fmt.Fprintln(out, "These programs are missing. Each line begins with the number of tests and subtests that were skipped.")
	for _, program := range slices.Sorted(maps.Keys(tests)) {
		fmt.Fprintf(out, "%6d  %s: %s\n", tests[program], program, program.HowToGet())
	}
	fmt.Fprintln(out, "On Debian, make test-setup installs the programs of the tests. It needs root.")
}
