package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"strconv"
	"strings"
)

// parseFile parses one Go file of the repository, with its comments.
func parseFile(repo fs.FS, path string) (*ast.File, error) {
	text, err := fs.ReadFile(repo, path)
	if err != nil {
		return nil, err
	}
	return parser.ParseFile(token.NewFileSet(), path, text, parser.ParseComments|parser.SkipObjectResolution)
}

// inspect calls visit for each syntax node of the Go files in and below a folder, except tests.
func inspect(repo fs.FS, dir string, visit func(ast.Node) error) error {
	return fs.WalkDir(repo, dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parseFile(repo, path)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if err := visit(node); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
		}
		return nil
	})
}

// value returns the value of a literal, of true or false, or of a sum of string literals. It returns "" for
// anything else.
func value(node ast.Node) string {
	switch n := node.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(n.Value); err == nil {
			return text
		}
		return n.Value
	case *ast.Ident:
		if n.Name == "true" || n.Name == "false" {
			return n.Name
		}
	case *ast.BinaryExpr:
		if x, y := value(n.X), value(n.Y); n.Op == token.ADD && x != "" && y != "" {
			return x + y
		}
	}
	return ""
}

// lastName returns f for the expressions f and x.f.
func lastName(expr ast.Expr) string {
	switch e := expr.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// constant is a constant with a literal value.
type constant struct {
	name, typeName, value string
	// doc is its comment without the prefix "Name: ". It is empty if the comment lacks that prefix.
	doc string
	// group is the comment of its const block.
	group string
}

// constants returns the constants of a file in their order.
func constants(repo fs.FS, path string) ([]constant, error) {
	file, err := parseFile(repo, path)
	if err != nil {
		return nil, err
	}
	var all []constant
	for _, decl := range file.Decls {
		block, ok := decl.(*ast.GenDecl)
		if !ok || block.Tok != token.CONST {
			continue
		}
		for _, spec := range block.Specs {
			s := spec.(*ast.ValueSpec)
			if len(s.Values) != 1 {
				continue
			}
			c := constant{name: s.Names[0].Name, typeName: lastName(s.Type), value: value(s.Values[0]), group: block.Doc.Text()}
			if doc, ok := strings.CutPrefix(s.Doc.Text(), c.name+": "); ok {
				c.doc = doc
			}
			all = append(all, c)
		}
	}
	return all, nil
}
