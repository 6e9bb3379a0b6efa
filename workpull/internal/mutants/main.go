// Command mutants breaks the controllers in one place at a time and checks
// that a transcript or the simulation notices. Each mutant is a text and its
// replacement. All are compiled into one copy of the package, which the compiler
// sees through -overlay, and an environment variable selects one for each run
// of the tests. The tree is not touched.
//
//	go run ./workpull/internal/mutants             all of them
//	go run ./workpull/internal/mutants -only B4    those whose name or rules contain B4
//	go run ./workpull/internal/mutants -by sim     what the simulation alone notices
//
// It prints a Markdown table of the mutants and the tests that detect them.
package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"
)

// mutant is one change to the body of one function in workpull/internal/core.
type mutant struct {
	rules string // what it breaks
	name  string
	old   string // occurs exactly once in the functions of the package
	new   string
}

// settings are what the command line says.
type settings struct {
	only, by        string
	seeds, parallel int
}

func main() {
	var s settings
	flag.StringVar(&s.only, "only", "", "only mutants whose name or rules contain this")
	flag.StringVar(&s.by, "by", "", "tests to try: core or sim; empty is core, then sim")
	flag.IntVar(&s.seeds, "seeds", 500, "seeds of the simulation")
	flag.IntVar(&s.parallel, "parallel", runtime.NumCPU(), "how many at once")
	flag.Parse()
	if err := run(s); err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func run(s settings) error {
	dir, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return fmt.Errorf("make a folder for the mutants: %w", err)
	}
	defer os.RemoveAll(dir)
	chosen := choose(s.only)
	if len(chosen) == 0 {
		return fmt.Errorf("no mutant contains %q", s.only)
	}
	started := time.Now()
	core, err := readSource(corePackage)
	if err != nil {
		return err
	}
	overlay, files, err := core.writeOverlay(dir, chosen)
	if err != nil {
		return err
	}
	stages, err := prepare(dir, overlay, s)
	if err != nil {
		return err
	}
	text, alive := render(chosen, files, tryAll(stages, chosen, s.parallel))
	fmt.Print(string(text))
	fmt.Printf("\n%d mutants, %d killed, in %s\n", len(chosen), len(chosen)-len(alive), time.Since(started).Round(time.Second))
	if len(alive) > 0 {
		return fmt.Errorf("not killed:\n  %s", strings.Join(alive, "\n  "))
	}
	return nil
}

func choose(only string) []mutant {
	var chosen []mutant
	for _, m := range mutants {
		if strings.Contains(m.rules+" "+m.name, only) {
			chosen = append(chosen, m)
		}
	}
	return chosen
}

// tryAll returns what killed each.
func tryAll(stages []stage, chosen []mutant, parallel int) []string {
	outcomes := make([]string, len(chosen))
	places := make(chan struct{}, max(1, parallel))
	var group sync.WaitGroup
	for i, m := range chosen {
		group.Go(func() {
			places <- struct{}{}
			defer func() { <-places }()
			outcome, err := try(stages, i+1)
			if err != nil {
				outcome = "ERROR: " + err.Error()
			}
			outcomes[i] = outcome
			fmt.Fprintf(os.Stderr, "%s: %s\n", m.name, outcome)
		})
	}
	group.Wait()
	return outcomes
}

// render writes the list, and names those that were not killed.
func render(chosen []mutant, files, outcomes []string) (text []byte, alive []string) {
	var b bytes.Buffer
	fmt.Fprint(&b, `# Mutants

Each row is one change to the controllers that `+"`make mutants`"+` makes, and the
first test that fails because of it: a transcript under
`+"`workpull/internal/core/testdata`"+`, or the invariant that the simulation found
broken.

| breaks | change | file | killed by |
|---|---|---|---|
`)
	for i, m := range chosen {
		fmt.Fprintf(&b, "| %s | %s | %s | %s |\n", m.rules, m.name, files[i], outcomes[i])
		if outcomes[i] == survived || strings.HasPrefix(outcomes[i], "ERROR") {
			alive = append(alive, m.name+": "+outcomes[i])
		}
	}
	return b.Bytes(), alive
}
