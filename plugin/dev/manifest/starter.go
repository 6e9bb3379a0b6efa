package manifest

import (
	_ "embed" // for the template
	"encoding/json"
	"strings"
	"text/template"
)

// Handlers are the values of Starter.Handler. All but "go", which is the Go SDK, are fields of spec.worker.handler.
var Handlers = []string{"http", "go", "exec", "pull"}

//go:embed starter.yaml.tmpl
var starterTemplate string

// Starter describes a Producer with one pool, for a user who has no manifest.
type Starter struct {
	// Name is that of the Producer. It must be a DNS label.
	Name           string
	Handler, Image string
	// Command is the command of an exec handler. Other programs are started by their image.
	Command                  []string
	Concurrency, MaxReplicas int
}

// PoolName returns the name of the pool.
func (s *Starter) PoolName() string { return s.Name + "-workers" }

// LiteralCommand returns Command in a form in which Kubernetes replaces no variables.
func (s *Starter) LiteralCommand() []string {
	words := make([]string, len(s.Command))
	for i, word := range s.Command {
		words[i] = strings.NewReplacer("$(", "$$(", "$$", "$$$$").Replace(word)
	}
	return words
}

// Render returns the manifest for a cluster, and the objects that local mode runs.
func (s *Starter) Render() (string, *Set, error) {
	var text strings.Builder
	page := template.Must(template.New("").Funcs(template.FuncMap{"json": inJSON}).Parse(starterTemplate))
	if err := page.Execute(&text, s); err != nil {
		return "", nil, err
	}
	set := newSet()
	if err := set.read("the manifest for these flags", strings.NewReader(text.String())); err != nil {
		return "", nil, err
	}
	// A program that cannot start shows that at once, and not only with the first job.
	set.Pools[0].Spec.Autoscaling.MinReplicas = new(int32(1))
	return text.String(), set, set.setNamespace()
}

// inJSON returns a value as YAML reads it unchanged.
func inJSON(value any) (string, error) {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	return strings.TrimSpace(text.String()), err
}
