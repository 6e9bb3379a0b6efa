package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestWhatFailsIsRunAgainAloneWhereThatIsAllowed(t *testing.T) {
	const head = "package x\n\nimport (\n\t\"os\"\n\t\"testing\"\n)\n\n" +
		"func first() bool {\n\tf, err := os.OpenFile(\"ran\", os.O_CREATE|os.O_EXCL, 0o600)\n\tif err == nil {\n\t\tf.Close()\n\t}\n\treturn err == nil\n}\n\n" +
		"func TestGood(t *testing.T) {}\n\n"
	tests := []struct {
		name, code string
		again      int
		err        string // "" when the run passes
		summary    string
	}{
		{"a test that fails once", head + `func TestBad(t *testing.T) { t.Run("part", func(t *testing.T) { if first() { t.Fatal("no luck") } }) }`,
			2, "", "  example.com/x TestBad (failed 1 of 2 times)\n2 passed, 0 failed, 0 skipped\n"},
		{"and may not run again", head + `func TestBad(t *testing.T) { if first() { t.Fatal("no luck") } }`,
			0, "example.com/x TestBad failed", "1 passed, 1 failed, 0 skipped\n"},
		{"a test that always fails", head + `func TestBad(t *testing.T) { first(); t.Fatal("broken") }`,
			2, "example.com/x TestBad failed 3 times in a row", "1 passed, 1 failed, 0 skipped\n"},
		{"a test that panics once", head + `func TestBad(t *testing.T) { if first() { panic("no luck") } }` + "\n\nfunc TestLater(t *testing.T) {}",
			2, "", "  example.com/x TestBad (failed 1 of 2 times)\n3 passed, 0 failed, 0 skipped\n"},
		{"a TestMain that fails once", head + `func TestMain(m *testing.M) { if first() { os.Exit(3) }; os.Exit(m.Run()) }`,
			2, "", "  example.com/x (failed 1 of 2 times)\n1 passed, 0 failed, 0 skipped\n"},
		{"a TestMain that always fails", head + `func TestMain(m *testing.M) { first(); os.Exit(3) }`,
			2, "example.com/x failed 2 times in a row", "0 passed, 1 failed, 0 skipped\n"},
		{"a TestMain that forgets the exit code", head + `func TestMain(m *testing.M) { m.Run() }` + "\n\nfunc TestBad(t *testing.T) { first(); t.Fail() }",
			1, "example.com/x TestBad failed 2 times in a row", "1 passed, 1 failed, 0 skipped\n"},
		{"a test that ends the process, after a line that looks like the end", head + `func TestMain(m *testing.M) { os.Stdout.WriteString("PASS\n"); os.Exit(m.Run()) }` +
			"\n\nfunc TestHard(t *testing.T) { if first() { t.Fail() } }\n\nfunc TestLast(t *testing.T) { os.Exit(1) }",
			2, "example.com/x failed 2 times in a row", ""},
		{"a TestMain that tests nothing and says that all is well", head + `func TestMain(m *testing.M) { first() }`,
			2, "example.com/x has test files, but no test passed", ""},
		{"tests that are all skipped", "package x\n\nimport \"testing\"\n\nfunc TestSkipped(t *testing.T) { t.Skip() }",
			2, "example.com/x has test files, but no test passed", "0 passed, 0 failed, 1 skipped\n"},
		{"a compile error", head + `func TestBad(t *testing.T) { return 1 }`,
			2, "example.com/x does not compile", "0 passed, 1 failed, 0 skipped\n"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			module(t, test.code)
			var out bytes.Buffer
			err := runner{out: &out, flags: []string{"-run=.", "-args", "-test.short"}, again: test.again, most: 10}.run("results/x.jsonl", []string{"./..."})
			if test.err == "" {
				require.NoError(t, err, out.String())
			} else {
				require.EqualError(t, err, test.err, out.String())
			}
			var sum bytes.Buffer
			require.NoError(t, summarise(&sum, "results"))
			require.True(t, strings.HasSuffix(sum.String(), test.summary), sum.String())
		})
	}
}

func TestManyFailuresAreNotRunAgain(t *testing.T) {
	module(t, "package x\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) { t.Fail() }\n\nfunc TestB(t *testing.T) { t.Fail() }")
	var out bytes.Buffer
	err := runner{out: &out, again: 2, most: 1}.run("x.jsonl", []string{"./..."})
	require.EqualError(t, err, "2 tests failed, too many to run again: [example.com/x TestA example.com/x TestB]")
	require.NotContains(t, out.String(), "running it again")
}

func TestOnlyTheOutputOfWhatFailedIsShown(t *testing.T) {
	module(t, "package x\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) { t.Log(\"quiet\") }\n\nfunc TestB(t *testing.T) {\n"+
		"\tt.Run(\"good\", func(t *testing.T) { t.Log(\"quiet\") })\n\tt.Run(\"bad\", func(t *testing.T) { t.Fatal(\"loud\") })\n}")
	var out bytes.Buffer
	require.Error(t, runner{out: &out}.run("x.jsonl", []string{"./..."}))
	require.Contains(t, out.String(), "loud")
	require.NotContains(t, out.String(), "quiet")
}

func TestTheSummaryHasTheTenSlowestPackages(t *testing.T) {
	events := `{"Action":"fail","Package":"again","Elapsed":6}
{"Action":"pass","Package":"again","Test":"TestA","Elapsed":6}
{"Action":"pass","Package":"again","Elapsed":6}
`
	want := "    12  again\n"
	for seconds := 11; seconds > 0; seconds-- {
		events += fmt.Sprintf(`{"Action":"pass","Package":"p%d","Elapsed":%[1]d}`+"\n", seconds)
		if seconds > 2 {
			want += fmt.Sprintf("%6d  p%[1]d\n", seconds)
		}
	}
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "x.jsonl"), []byte(events), 0o600))
	var out bytes.Buffer
	require.NoError(t, summarise(&out, folder))
	require.Contains(t, out.String(), "side by side.\n"+want+"Flaky")
}

func TestSkipsForMissingProgramsPassAndAreCounted(t *testing.T) {
	module(t, `package x

import "testing"

func TestA(t *testing.T) { t.Skip("missing program npm: x\nmissing program curl: x") }

func TestB(t *testing.T) {
	t.Run("b", func(t *testing.T) { t.Skip("missing program curl: x") })
	t.Skip("another reason")
}`)
	var out bytes.Buffer
	require.NoError(t, runner{out: &out, flags: []string{"-count=2"}}.run("x.jsonl", []string{"./..."}))
	require.NoError(t, summarise(&out, "."))
	require.Contains(t, out.String(), "skipped.\n     2  curl: install curl\n     1  npm: install npm\nOn Debian")
	require.True(t, strings.HasSuffix(out.String(), "\n0 passed, 0 failed, 2 skipped\n"), out.String())
}

func TestAPassIsCachedAndASkipForAMissingProgramIsNot(t *testing.T) {
	sources, err := filepath.Abs("../../testing/programs")
	require.NoError(t, err)
	module(t, `package x

import ("testing"; "example.com/x/programs")

func TestA(t *testing.T) { programs.Need(t, programs.Moto) }`)
	require.NoError(t, os.CopyFS("programs", os.DirFS(sources)))
	cache := t.TempDir()
	t.Setenv("WORKPULL_CACHE", cache)
	t.Setenv("WORKPULL_REQUIRE_PROGRAMS", "0")
	run := func() string {
		var out bytes.Buffer
		require.NoError(t, runner{out: &out}.run("x.jsonl", []string{"."}))
		require.NoError(t, summarise(&out, "."))
		return out.String()
	}
	require.Contains(t, run(), "0 passed, 0 failed, 1 skipped")
	require.NoError(t, os.CopyFS(cache, fstest.MapFS{"bin/moto-1/bin/moto_server": {Mode: 0o755}}))
	require.Contains(t, run(), "1 passed, 0 failed, 0 skipped")
	require.Regexp(t, `(?s)\(cached\).*1 passed`, run())
}

// module makes a module of one package with these tests, and goes there.
func module(t *testing.T, tests string) {
	t.Chdir(t.TempDir())
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -mod=mod -vet=off") // with the caller's flags, the standard library is compiled already
	t.Setenv("GOWORK", "off")
	require.NoError(t, os.WriteFile("go.mod", []byte("module example.com/x\n\ngo 1.26\n"), 0o600))
	require.NoError(t, os.WriteFile("x_test.go", []byte(tests), 0o600))
}
