package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"io/fs"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/podenv"
)

// variable is an environment variable or a flag. Values, Default and SetBy are Markdown.
type variable struct {
	Name, Values, Default, SetBy, Meaning string
	// Mirror is true if a field sets the variable and has the same default. The page then leaves the default and
	// the meaning to api.md. Values is empty if the field has the same.
	Mirror bool
}

type environment struct{ Shared, Producer, Worker, Agent, Flags []variable }

var variableName = regexp.MustCompile(`^WORKPULL_[A-Z_]+$`)

func readEnvironment(repo fs.FS, kinds []*kind) (*environment, error) {
	var page environment
	var err error
	for dir, to := range map[string]*[]variable{
		"runtime/internal/node": &page.Shared, "runtime/producer": &page.Producer, "runtime/worker": &page.Worker, "runtime/agent": &page.Agent,
	} {
		if *to, err = readSettings(repo, dir, kinds); err != nil {
			return nil, err
		}
	}
	if err := page.checkComplete(repo); err != nil {
		return nil, err
	}
	page.Flags, err = readFlags(repo)
	return &page, err
}

// readSettings returns the variables in the struct tags of a package, sorted by name.
func readSettings(repo fs.FS, dir string, kinds []*kind) ([]variable, error) {
	var all []variable
	err := inspect(repo, dir, func(node ast.Node) error {
		f, ok := node.(*ast.Field)
		if !ok || f.Tag == nil {
			return nil
		}
		tag := reflect.StructTag(value(f.Tag))
		if tag.Get("env") == "" {
			return nil
		}
		v, err := parseSetting(tag, kinds)
		all = append(all, v)
		return err
	})
	slices.SortFunc(all, func(a, b variable) int { return cmp.Compare(a.Name, b.Name) })
	return all, err
}

func parseSetting(tag reflect.StructTag, kinds []*kind) (variable, error) {
	v := variable{Name: tag.Get("env"), Default: code(tag.Get("envDefault"))}
	if tag.Get("usage") == "" {
		return v, fmt.Errorf("%s has no description: add a usage tag", v.Name)
	}
	v.Meaning = sentence(tag.Get("usage"))
	if tag.Get("required") == "true" {
		v.Default = "required"
	}
	switch {
	case tag.Get("oneof") != "":
		v.Values = codes(", ", strings.Split(tag.Get("oneof"), ","))
	case tag.Get("max") != "":
		v.Values = tag.Get("min") + " to " + tag.Get("max")
	}
	switch from := tag.Get("from"); from {
	case "":
		v.SetBy = "you"
	case "operator":
		v.SetBy = "operator"
	case "pod":
		v.SetBy = "downward API"
	default:
		if !slices.ContainsFunc(kinds, func(k *kind) bool { return k.descriptions[from] != "" }) {
			return v, fmt.Errorf("the from tag of %s is %q: want operator, pod, or a field of a CRD", v.Name, from)
		}
		v.SetBy = code(from)
		v.Mirror = v.Default != "" && slices.ContainsFunc(kinds, func(k *kind) bool { return k.rows[from].Default == v.Default })
		if v.Mirror && slices.ContainsFunc(kinds, func(k *kind) bool { return strings.HasSuffix(k.rows[from].Type, ": "+v.Values) }) {
			v.Values = ""
		}
	}
	return v, nil
}

// checkComplete fails if the source of a program names a variable that the page lacks.
func (e *environment) checkComplete(repo fs.FS) error {
	described := slices.Concat(e.Shared, e.Producer, e.Worker, e.Agent)
	for _, dir := range []string{"runtime", "controllers", "cmd/operator", "internal/podenv"} {
		err := inspect(repo, dir, func(node ast.Node) error {
			name := value(node)
			if name == podenv.AgentURL || name == podenv.JobPrefix { // handlers read these, and the template describes them
				return nil
			}
			if variableName.MatchString(name) && !slices.ContainsFunc(described, func(v variable) bool { return v.Name == name }) {
				return fmt.Errorf("%s has no description: add a field with env and usage tags to a Settings struct in runtime/", name)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// readFlags returns the operator's flags: calls such as flags.StringVar(&target, name, default, usage).
func readFlags(repo fs.FS) ([]variable, error) {
	var all []variable
	err := inspect(repo, "cmd/operator", func(node ast.Node) error {
		call, ok := node.(*ast.CallExpr)
		if !ok || !strings.HasSuffix(lastName(call.Fun), "Var") || len(call.Args) != 4 {
			return nil
		}
		name, usage := "--"+value(call.Args[1]), value(call.Args[3])
		if usage == "" {
			return fmt.Errorf("%s has no description: want a string literal", name)
		}
		all = append(all, variable{Name: name, Default: code(value(call.Args[2])), Meaning: sentence(usage)})
		return nil
	})
	return all, err
}
