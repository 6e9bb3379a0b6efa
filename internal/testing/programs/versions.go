package programs

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// RequireVersion requires a text such as "running on python3 3.10.22" in a script's output. The program is Python, Aiohttp or Node.
// `make test-clients` chooses their versions, as in TEST_CLIENT_VERSIONS=3.10-3.8-20. Without that variable, any version passes.
func RequireVersion(t testing.TB, p Program, output string) {
	t.Helper()
	want := "running on " + string(p) + " "
	if chosen := os.Getenv("TEST_CLIENT_VERSIONS"); chosen != "" {
		want += strings.Split(chosen, "-")[slices.Index([]Program{Python, Aiohttp, Node}, p)]
	}
	report := regexp.MustCompile(regexp.QuoteMeta(want) + `\b\S*`).FindString(output)
	if report == "" {
		t.Fatalf("want %q in the script's output:\n%s", want, output)
	}
	t.Log(report)
}
