package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// survived is the outcome of a mutant that no test noticed.
const survived = "SURVIVED"

// A mutant counts as looping when a stage takes slowdown times as long as it does without a mutant, plus slack.
const slowdown, slack = 5, 20 * time.Second

// stage is one run of a test program.
type stage struct {
	suite   string // the name of the tested package
	program string
	args    []string
	took    time.Duration // without a mutant
}

// prepare builds the test programs with the overlay and returns the stages: the transcripts, then the fastest first.
// Each stage must pass without a mutant, because it would otherwise seem to kill them all.
func prepare(dir, overlay string, s settings) (stages []stage, err error) {
	for _, suite := range []string{"core", "sim"} {
		if s.by != "" && s.by != suite {
			continue
		}
		st := stage{suite: suite, program: filepath.Join(dir, suite+".test"), took: time.Hour}
		if out, err := exec.Command("go", "test", "-c", "-vet=off", "-overlay", overlay, "-o", st.program, st.dir()).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("build the tests of %s: %w\n%s", suite, err, out)
		}
		runs, err := st.runs(s.seeds)
		if err != nil {
			return nil, err
		}
		for _, st.args = range runs {
			started := time.Now()
			if by, err := st.run(0); err != nil {
				return nil, err
			} else if by != "" {
				return nil, fmt.Errorf("a test fails without a mutant: %s", by)
			}
			stages = append(stages, stage{suite, st.program, st.args, time.Since(started)})
		}
	}
	if len(stages) == 0 {
		return nil, fmt.Errorf("-by is %q, wanted core or sim", s.by)
	}
	slices.SortFunc(stages[1:], func(a, b stage) int { return cmp.Compare(a.took, b.took) })
	return stages, nil
}

// runs returns the arguments of each run of the program.
func (st stage) runs(seeds int) ([][]string, error) {
	if st.suite == "sim" {
		play := func(n int) []string { return []string{"-test.run=^TestSeeds$", "-minimise=0", "-seeds", fmt.Sprint(n)} }
		// A few seeds kill most of the mutants that all seeds kill, so short runs come before the slow tests of core.
		return [][]string{play(min(seeds, 4)), play(min(seeds, 20)), {"-test.run=^TestSeedsThatFoundFaults$"}, play(seeds),
			{"-test.run=^TestApplication", "-seeds", fmt.Sprint(seeds)}}, nil
	}
	names, err := exec.Command(st.program, "-test.list=^(Test|Fuzz|Example)").Output()
	if err != nil {
		return nil, fmt.Errorf("list the tests of %s: %w", st.suite, err)
	}
	runs := [][]string{{"-test.run=^TestTranscripts$"}}
	for name := range strings.FieldsSeq(string(names)) {
		if name != "TestTranscripts" {
			runs = append(runs, []string{"-test.run=^" + name + "$"})
		}
	}
	return runs, nil
}

func (st stage) dir() string { return "./workpull/internal/" + st.suite }

// try returns what killed the mutant with this number.
func try(stages []stage, number int) (string, error) {
	for _, st := range stages {
		if by, err := st.run(number); err != nil || by != "" {
			return by, err
		}
	}
	return survived, nil
}

// run runs the stage with a mutant, and returns the first failure or "".
func (st stage) run(number int) (by string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), slowdown*st.took+slack)
	defer cancel()
	test := exec.CommandContext(ctx, st.program, append([]string{"-test.failfast"}, st.args...)...)
	test.Dir = st.dir() // as go test does
	test.Env = append(os.Environ(), fmt.Sprint(mutantVariable, "=", number))
	out, err := test.CombinedOutput()
	var failed *exec.ExitError
	switch {
	case err == nil:
		return "", nil
	case ctx.Err() != nil:
		return st.suite + ": it never ends", nil
	case !errors.As(err, &failed):
		return "", fmt.Errorf("run the tests of %s: %w", st.suite, err)
	}
	return st.suite + ": " + first(string(out)), nil
}

// first is the first failing test with what it says of the invariant that
// broke, or the first line of a panic or fatal error.
func first(out string) string {
	name, invariant := "", ""
	for line := range strings.Lines(out) {
		text := strings.TrimSpace(line)
		if rest, ok := strings.CutPrefix(text, "--- FAIL: "); ok {
			next, _, _ := strings.Cut(rest, " ")
			if name == "" || strings.HasPrefix(next, name+"/") {
				name = next
			}
		}
		if _, rest, ok := strings.Cut(text, "broken invariant: "); ok && invariant == "" {
			invariant = ", " + rest
		}
		if strings.HasPrefix(text, "fatal error: ") && name == "" {
			return text
		}
		if rest, ok := strings.CutPrefix(text, "panic: "); ok && name == "" {
			rest, _, _ = strings.Cut(rest, " [recovered")
			return rest
		}
	}
	return name + invariant
}
