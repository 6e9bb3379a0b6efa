package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/workpull/operator/internal/testing/testresult"
)

// printer shows a line for each package, and the output of what failed.
type printer struct {
	out  io.Writer
	held map[string]*output // by package, until its end
}

// output is what the tests of a package printed.
type output struct {
	events []testresult.Event
	fine   map[string]bool // tests and subtests that did not fail
}

func (p printer) add(e testresult.Event) {
	if e.Package == "" {
		fmt.Fprint(p.out, e.Output) // of the compiler, or of go itself
		return
	}
	held := p.held[e.Package]
	if held == nil {
		held = &output{fine: map[string]bool{}}
		p.held[e.Package] = held
	}
	switch e.Action {
	case "output":
		held.events = append(held.events, e)
	case "pass", "fail", "skip":
		if e.Test != "" {
			held.fine[e.Test] = e.Action != "fail"
			return
		}
		held.print(p.out, e.Action == "fail")
		delete(p.held, e.Package)
	}
}

// print shows go test's own last line of the package, and where it failed also the
// output of all that is not known to be fine.
func (o *output) print(out io.Writer, failed bool) {
	for _, e := range o.events {
		if strings.HasPrefix(e.Output, "ok  \t") && e.Test == "" || failed && !o.fine[e.Test] {
			fmt.Fprint(out, e.Output)
		}
	}
}
