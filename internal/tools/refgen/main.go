// Command refgen writes the generated pages of docs/reference: api.md from the CRDs, and
// conditions.md, metrics.md and environment.md from the Go source. The text around the
// tables is in the templates in pages/. Run it in the repository's root:
//
//	go run ./internal/tools/refgen
//
// It parses the source and does not import it, so that `make generate` compiles neither
// GoAkt nor the controllers. Package reftest compares the result with running code.
package main

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/template"
)

//go:embed pages
var templates embed.FS

const outputDir = "docs/reference"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "refgen:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 0 {
		return fmt.Errorf("want no arguments, got %d", len(args))
	}
	pages, err := generate(os.DirFS("."))
	if err != nil {
		return err
	}
	for name, text := range pages {
		if err := os.WriteFile(filepath.Join(outputDir, name), []byte(text), 0o644); err != nil {
			return fmt.Errorf("write page: %w", err)
		}
	}
	return nil
}

// generate returns the text of each page by its file name.
func generate(repo fs.FS) (map[string]string, error) {
	kinds, err := readKinds(repo)
	if err != nil {
		return nil, err
	}
	pages := map[string]string{}
	for name, read := range map[string]func() (any, error){
		"api.md":         func() (any, error) { return kinds, nil },
		"conditions.md":  func() (any, error) { return readConditions(repo, kinds) },
		"metrics.md":     func() (any, error) { return readMetrics(repo) },
		"environment.md": func() (any, error) { return readEnvironment(repo, kinds) },
	} {
		data, err := read()
		if err == nil {
			pages[name], err = render(name, data)
		}
		if err != nil {
			return nil, fmt.Errorf("generate %s: %w", name, err)
		}
	}
	return pages, nil
}

func render(name string, data any) (string, error) {
	file := name + ".tmpl"
	functions := template.FuncMap{"prose": prose, "code": code, "codes": codes, "anchor": anchor}
	page, err := template.New(file).Option("missingkey=error").Funcs(functions).ParseFS(templates, "pages/"+file)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	if err := page.Execute(&out, data); err != nil {
		return "", err
	}
	return strings.TrimSpace(out.String()) + "\n", nil
}
