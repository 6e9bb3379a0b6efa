package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// corePackage is the package that the mutants change.
const corePackage = "./workpull/internal/core"

// mutantVariable is the environment variable that selects a mutant: 1 is the first, and 0 is none.
const mutantVariable = "WORKPULL_MUTANT"

// selector is a file that the overlay adds to the package. Its memory limit ends a mutant that allocates without bound.
const selector = `package core

import ("os"; "strconv"; "syscall")

var activeMutant, _ = strconv.Atoi(os.Getenv("` + mutantVariable + `"))

func init() { _ = syscall.Setrlimit(syscall.RLIMIT_DATA, &syscall.Rlimit{Cur: 2 << 30, Max: 2 << 30}) }
`

// function is a function of the package.
type function struct {
	path       string
	start, end int    // the offsets of its body in the file
	body       string // without the braces
}

// source is the package without its tests.
type source struct {
	files     map[string]string // the text of each file, by absolute path
	functions []function
}

func readSource(dir string) (*source, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("find the package: %w", err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the package: %w", err)
	}
	s := &source{files: map[string]string{}}
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("read the package: %w", err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, fmt.Errorf("parse the package: %w", err)
		}
		s.files[path] = string(text)
		for _, declaration := range file.Decls {
			if f, ok := declaration.(*ast.FuncDecl); ok {
				start, end := int(f.Body.Lbrace-file.FileStart)+1, int(f.Body.Rbrace-file.FileStart)
				s.functions = append(s.functions, function{path, start, end, string(text[start:end])})
			}
		}
	}
	return s, nil
}

// find returns the function that a mutant changes.
func (s *source) find(m mutant) (found function, err error) {
	total := 0
	for _, f := range s.functions {
		if n := strings.Count(f.body, m.old); n > 0 {
			found, total = f, total+n
		}
	}
	if total != 1 {
		return found, fmt.Errorf("%s: %q occurs %d times in the package's functions, wanted once", m.name, m.old, total)
	}
	return found, nil
}

// writeOverlay writes into dir a version of the package that contains all mutants, so that it is compiled only once.
// The body of a changed function becomes a switch, with the original as the default and a case for each mutant.
// It returns the argument of go's -overlay, and the name of the file that each mutant changes.
func (s *source) writeOverlay(dir string, all []mutant) (overlay string, changed []string, err error) {
	cases := map[function]string{}
	for i, m := range all {
		f, err := s.find(m)
		if err != nil {
			return "", nil, err
		}
		changed = append(changed, filepath.Base(f.path))
		// The line directive makes the compiler's errors name the mutant.
		cases[f] += fmt.Sprintf("\ncase %d: /*line mutant %q:1*/%s", i+1, m.name, strings.Replace(f.body, m.old, m.new, 1))
	}
	texts := map[string]string{filepath.Join(filepath.Dir(s.functions[0].path), "active_mutant.go"): selector}
	for path, text := range s.files {
		for _, f := range slices.Backward(s.functions) { // backward, so that the offsets stay valid
			if f.path == path && cases[f] != "" {
				line := 1 + strings.Count(text[:f.end], "\n")
				text = fmt.Sprintf("%sswitch activeMutant { default: %s%s\n/*line %s:%d*/}%s", text[:f.start], f.body, cases[f], path, line, text[f.end:])
			}
		}
		texts[path] = text
	}
	replace := map[string]string{}
	for path, text := range texts {
		replace[path] = filepath.Join(dir, filepath.Base(path))
		if err := os.WriteFile(replace[path], []byte(text), 0o600); err != nil {
			return "", nil, fmt.Errorf("write a changed file: %w", err)
		}
	}
	encoded, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", nil, fmt.Errorf("encode the overlay: %w", err)
	}
	overlay = filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(overlay, encoded, 0o600); err != nil {
		return "", nil, fmt.Errorf("write the overlay: %w", err)
	}
	return overlay, changed, nil
}
