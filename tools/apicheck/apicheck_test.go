package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/testing/programs"
)

const (
	releasedGo = `package jobs

type Options struct{ Attempts int }

func (*Options) Check() {}

type Queue interface{ Store() }

func Run(name string) {}
`
	jobsRow     = "| [`jobs`](../../jobs) | run jobs |\n"
	releasedCRD = `spec:
  group: example.dev
  scope: Namespaced
  names: {kind: Pool, plural: pools, shortNames: [po]}
  versions:
  - name: v1
    served: true
    subresources: {scale: {specReplicasPath: .spec.replicas}}
    schema: {openAPIV3Schema: {type: object, properties: {replicas: {type: integer}}}}
`
)

func write(t *testing.T, root string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// release returns a repository whose HEAD is a release.
func release(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	write(t, root, map[string]string{
		"go.mod":                  "module example.dev/m\n\ngo 1.26.0\n",
		"jobs/jobs.go":            releasedGo,
		"other/other.go":          "package other\n\nfunc Other() {}\n",
		"own/own.go":              "package own\n\nfunc Own() {}\n",
		packagesPage:              jobsRow + "| [`other`](../../other) | do more |\n",
		crdFolder + "/pools.yaml": releasedCRD,
		"accepted.txt":            "# none\n",
	})
	for _, args := range [][]string{{"init"}, {"add", "."}, {"-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-m", "Release"}} {
		git := exec.CommandContext(t.Context(), programs.Path(t, programs.Git), append([]string{"-C", root}, args...)...)
		git.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("git %v: %v: %s", args, err, out)
		}
	}
	return root
}

func TestChangesSinceARelease(t *testing.T) {
	inGo := func(from, to string) map[string]string {
		return map[string]string{"jobs/jobs.go": strings.Replace(releasedGo, from, to, 1)}
	}
	inCRD := func(from, to string) map[string]string {
		return map[string]string{crdFolder + "/pools.yaml": strings.Replace(releasedCRD, from, to, 1)}
	}
	moved := func(from, to string) map[string]string {
		return map[string]string{
			"jobs/internal/x/x.go": strings.NewReplacer("package jobs", "package x", from, to).Replace(releasedGo),
			"jobs/jobs.go":         `package jobs; import "example.dev/m/jobs/internal/x"; type Options = x.Options; type Queue interface{ Store() }; func Run(string) {}`,
			"accepted.txt":         "./jobs.Options: changed from Options to example.dev/m/jobs/internal/x.Options\n",
		}
	}
	accepted := inCRD("replicas: {", "workers: {")
	accepted["accepted.txt"] = "# The reason.\r\nPool.replicas: removed\r\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  string // in the error
	}{
		"a list behind a pointer":         {inGo("Attempts int", "Attempts int; Tags *[]string"), ""},
		"a change of an unlisted package": {map[string]string{"own/own.go": "package own\n"}, ""},
		"an accepted finding":             {accepted, ""},
		"a list in a comparable struct":   {inGo("Attempts int", "Attempts int; Tags []string"), "Options: old is comparable, new is not"},
		"a new field behind an alias":     {moved("Attempts int", "Attempts, Slots int"), ""},
		"a lost field behind an alias":    {moved("Attempts", "Tries"), "./jobs.Options.Attempts: removed"},
		"a lost method behind an alias":   {moved("Check", "check"), "./jobs.(*Options).Check: removed"},
		"a variadic function":             {inGo("name string", "name string, more ...int"), "Run: changed"},
		"a new method of an interface":    {inGo("Store()", "Store(); Load()"), "Queue.Load: added"},
		"a package that left the list":    {map[string]string{packagesPage: jobsRow}, "example.dev/m/other: removed"},
		"a page without the table":        {map[string]string{packagesPage: "# Go packages\n"}, "lists no package"},
		"code that does not compile":      {inGo("Attempts int", "Attempts nothing"), "undefined: nothing"},
		"a renamed field":                 {inCRD("replicas: {", "workers: {"), "Pool.replicas: removed"},
		"a renamed short name":            {inCRD("[po]", "[pl]"), "Pool: name po is gone"},
		"a version that is not served":    {inCRD("served: true", "served: false"), "Pool: version v1 is gone"},
		"another path of scale":           {inCRD(".spec.replicas", ".spec.size"), "Pool: subresource v1/scale"},
		"a stale accepted line":           {map[string]string{"accepted.txt": "Pool.replicas: removed\n"}, "match no change"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root := release(t)
			write(t, root, c.files)
			err := run(root, "HEAD", filepath.Join(root, "accepted.txt"))
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want an error with %q", err, c.want)
			}
		})
	}
}

func TestUnknownCommitNamesTheCure(t *testing.T) {
	root := release(t)
	if err := run(root, "0123456", filepath.Join(root, "accepted.txt")); err == nil || !strings.Contains(err.Error(), "git fetch --unshallow") {
		t.Errorf("got %v", err)
	}
}

func TestSchemasMayOnlyAcceptMore(t *testing.T) {
	for _, c := range []struct{ before, after, want string }{
		{`{description: a}`, `{description: b}`, ""},
		{`{properties: {a: {}}}`, `{properties: {a: {}, b: {type: string}}}`, ""},
		{`{required: [a, b]}`, `{required: [a]}`, ""},
		{`{enum: [a]}`, `{enum: [a, b]}`, ""},
		{`{minimum: 1, maxLength: 5, pattern: a}`, `{minimum: 0, maxLength: 6, nullable: true}`, ""},
		{`{x-kubernetes-validations: [{rule: a, message: m}, {rule: b}]}`, `{x-kubernetes-validations: [{rule: a, message: o}]}`, ""},
		{`{anyOf: [{enum: [a]}, {minimum: 1}]}`, `{anyOf: [{enum: [b]}, {minimum: 1}]}`, ""},
		{`{anyOf: [{}, {minimum: 1}]}`, `{anyOf: [{}, {minimum: 2}]}`, `f: anyOf changed from [{},{"minimum":1}] to [{},{"minimum":2}]`},
		{`{type: string}`, `{type: integer}`, `f: type changed from "string" to "integer"`},
		{`{default: 1}`, `{default: 2}`, "f: default changed from 1 to 2"},
		{`{}`, `{default: 2}`, "f: default changed from none to 2"},
		{`{}`, `{required: [a]}`, "f: a is now required"},
		{`{enum: [a, b]}`, `{enum: [a]}`, `f: enum changed from ["a","b"] to ["a"]`},
		{`{}`, `{enum: [a]}`, `f: enum changed from none to ["a"]`},
		{`{minimum: 0}`, `{minimum: 1}`, "f: minimum changed from 0 to 1"},
		{`{}`, `{maxItems: 9}`, "f: maxItems changed from none to 9"},
		{`{maximum: 9}`, `{maximum: 8}`, "f: maximum changed from 9 to 8"},
		{`{nullable: true}`, `{}`, "f: nullable changed from true to none"},
		{`{pattern: a}`, `{pattern: b}`, `f: pattern changed from "a" to "b"`},
		{`{}`, `{x-kubernetes-validations: [{rule: self > 1}]}`, "f: new rule self > 1"},
		{`{properties: {a: {}}}`, `{}`, "f.a: removed"},
		{`{items: {properties: {a: {}}}}`, `{items: {properties: {}}}`, "f[].a: removed"},
		{`{additionalProperties: {}}`, `{additionalProperties: {maxLength: 1}}`, "f[]: maxLength changed from none to 1"},
	} {
		var before, after object
		if yaml.Unmarshal([]byte(c.before), &before) != nil || yaml.Unmarshal([]byte(c.after), &after) != nil {
			t.Fatalf("%s or %s is not YAML", c.before, c.after)
		}
		var got findings
		got.compareSchema("f", before, after)
		if want := slices.DeleteFunc([]string{c.want}, func(s string) bool { return s == "" }); !slices.Equal(got, want) {
			t.Errorf("%s to %s: got %q, want %q", c.before, c.after, got, want)
		}
	}
}
