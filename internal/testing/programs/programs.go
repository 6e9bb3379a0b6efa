// Package programs finds the outside programs that tests start, and skips a test whose program is missing.
// With WORKPULL_REQUIRE_PROGRAMS=1, that test fails instead.
//
// It imports only the standard library, because the other modules of this repository use it too.
package programs

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const requireVariable = "WORKPULL_REQUIRE_PROGRAMS"

// RunVariable has another value in each run of testrun. A test reads it before it is skipped, so that Go does not
// report the skip from its cache once the program is installed.
const RunVariable = "WORKPULL_TEST_RUN"

// errMissing means that a program is not installed, or not in a version that the tests can use.
var errMissing = errors.New("missing program")

// Path returns the absolute path of a program. If the program is missing, the test is skipped.
func Path(t testing.TB, p Program) string {
	t.Helper()
	return Need(t, p)[0]
}

// Need is Path for several programs. A skipped test names all that are missing.
func Need(t testing.TB, all ...Program) (paths []string) {
	t.Helper()
	var missing error
	for _, p := range all {
		path, err := p.Find()
		if err != nil && !errors.Is(err, errMissing) {
			t.Fatalf("%v", err)
		}
		paths, missing = append(paths, path), errors.Join(missing, err)
	}
	if missing == nil {
		return paths
	}
	if value := os.Getenv(requireVariable); value != "" && value != "0" {
		t.Fatalf("%v\nThe test is not skipped, because %s is set.", missing, requireVariable)
	}
	_ = os.Getenv(RunVariable)
	t.Skipf("%v", missing)
	return nil
}

// Reported returns the program that a line of a test's output reports as missing.
func Reported(line string) (p Program, found bool) {
	_, rest, _ := strings.Cut(line, errMissing.Error()+" ")
	name, _, _ := strings.Cut(rest, ":")
	_, found = table[Program(name)]
	return Program(name), found
}

// HowToGet returns advice such as "install curl".
func (p Program) HowToGet() string { return table[p].get }

// Find returns the absolute path of the program, or an error that says how to get it. Tests call Path or Need.
func (p Program) Find() (string, error) {
	s := table[p]
	if value := os.Getenv(s.variable); value != "" {
		return p.named(value)
	}
	if s.cached != "" {
		if paths := executables(filepath.Join(cache(), s.cached)); len(paths) > 0 {
			return filepath.Abs(paths[0])
		}
	}
	for _, place := range s.places {
		for _, path := range executables(place) {
			if s.accepts(path) {
				return path, nil
			}
		}
	}
	return "", p.missing()
}

// named returns the program that the value of its variable names. A wrong value is the user's mistake, and no
// reason to skip. But make sets the variables to files of the cache even if it could not put them there.
func (p Program) named(value string) (string, error) {
	file := value
	if info, err := os.Stat(value); err == nil && info.IsDir() {
		file = filepath.Join(value, string(p))
	}
	path, err := exec.LookPath(file)
	switch {
	case err == nil:
		return filepath.Abs(path)
	case strings.HasPrefix(value, cache()):
		return "", p.missing()
	}
	return "", fmt.Errorf("%s is %s: want %s there, or leave it unset: %w", table[p].variable, value, p, err)
}

func (p Program) missing() error { return fmt.Errorf("%w %s: %s", errMissing, p, p.HowToGet()) }

func (s source) accepts(path string) bool {
	if s.probe == nil {
		return true
	}
	out, err := exec.Command(path, s.probe...).Output()
	return err == nil && strings.Contains(string(out), s.prints)
}

// executables returns the programs of a name in PATH or of a pattern. Of numbered folders, the highest comes first.
func executables(place string) (paths []string) {
	files := []string{place}
	if filepath.Base(place) != place {
		files, _ = filepath.Glob(place) // a bad pattern matches nothing
	}
	for _, file := range slices.Backward(files) {
		if path, err := exec.LookPath(file); err == nil {
			paths = append(paths, path)
		}
	}
	return paths
}

// cache returns the folder BIN of make/settings.mk, which is the same on macOS.
func cache() string {
	user := cmp.Or(os.Getenv("XDG_CACHE_HOME"), filepath.Join(os.Getenv("HOME"), ".cache"))
	return filepath.Join(cmp.Or(os.Getenv("WORKPULL_CACHE"), filepath.Join(user, "workpull")), "bin")
}
