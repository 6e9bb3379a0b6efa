// Command testrun runs `go test`, keeps the results, and runs tests that failed
// again where the caller allows it.
//
//	testrun -record build/test/real.jsonl -again 2 PACKAGES -- FLAGS OF GO TEST
//	testrun -summary build/test
//	go test -toolexec 'testrun -keep FOLDER' PACKAGES
//
// The first form fails when a test failed each time it ran, when a package does
// not compile, and when a package that has test files has no test that passed, unless
// a program is missing. It records the events of `go test -json`.
//
// A test that failed runs again alone, without the other tests of its package and
// without other packages. One that fails only together with others therefore counts
// as flaky. When the test binary ended early (a panic, a time-out, a
// TestMain that failed), its whole package runs again, once, since the tests after
// that point have no result. A compile error is final, and so are more failures than
// -most: that many are not bad luck.
//
// The second form prints the ten slowest packages, the tests that failed and then passed,
// the programs for which tests were skipped, and the totals of all recorded runs.
//
// The third form keeps the linked test programs in a folder, so that only those that have changed are linked again.
//
// gotestsum v1.13.0 cannot replace this program. If a test binary exits or is killed during
// a test, gotestsum reruns only that test and reports success, although the later tests never ran.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
)

func main() {
	if err := command(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "testrun:", err)
		os.Exit(1)
	}
}

func command(args []string) error {
	flags := flag.NewFlagSet("testrun", flag.ExitOnError)
	record := flags.String("record", "", "the file for the events of go test")
	again := flags.Int("again", 0, "how often a failed test may run again")
	most := flags.Int("most", 10, "how many failures may run again at all")
	summary := flags.String("summary", "", "print the results that are recorded in this folder, and run nothing")
	kept := flags.String("keep", "", "run the tool of Go that the arguments name, and keep linked programs in this folder")
	_ = flags.Parse(args) // ExitOnError
	if *kept != "" {
		return runTool(*kept, flags.Args())
	}
	if *summary != "" {
		return summarise(os.Stdout, *summary)
	}
	packages, goFlags := flags.Args(), []string(nil)
	if i := slices.Index(packages, "--"); i >= 0 {
		packages, goFlags = packages[:i], packages[i+1:]
	}
	if len(packages) == 0 || *record == "" {
		return fmt.Errorf("wanted: testrun -record FILE [-again N] PACKAGES [-- FLAGS OF GO TEST]")
	}
	return runner{out: os.Stdout, flags: goFlags, again: *again, most: *most}.run(*record, packages)
}
