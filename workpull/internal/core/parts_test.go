package core

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// partOf returns the part that a file belongs to, or "" if the file has types that all parts share.
func partOf(file string) string {
	name, _, _ := strings.Cut(strings.TrimSuffix(file, ".go"), "_")
	if slices.Contains([]string{"producer", "consumer", "handshakes", "held", "backlog", "lanes", "workers", "storage", "rate", "breaker", "totals", "keys", "tags", "periodic"}, name) {
		return name
	}
	return ""
}

// targets returns the expressions that a statement or a call changes.
func targets(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.Ident); ok && (f.Name == "delete" || f.Name == "clear") {
			return n.Args[:1]
		}
	}
	return nil
}

// fieldOf returns the name of the field that an expression denotes, or has an element of. It may return nil.
func fieldOf(e ast.Expr) *ast.Ident {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexExpr:
		return fieldOf(e.X)
	case *ast.SliceExpr:
		return fieldOf(e.X)
	case *ast.StarExpr:
		return fieldOf(e.X)
	}
	return nil
}

func TestEachPartOwnsItsState(t *testing.T) {
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	set := token.NewFileSet()
	var files []*ast.File
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			f, err := parser.ParseFile(set, name, nil, 0)
			require.NoError(t, err)
			files = append(files, f)
		}
	}
	// The imports are not loaded, which causes errors. The package's own names are resolved all the same.
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	pkg, _ := (&types.Config{Error: func(error) {}}).Check("core", set, files, info)
	part := func(at token.Pos) string { return partOf(set.Position(at).Filename) }

	for name, object := range info.Uses {
		if object == pkg.Scope().Lookup("Producer") && part(name.Pos()) != "producer" {
			t.Errorf("%s: refers to the Producer; wanted that only in producer*.go", set.Position(name.Pos()))
		}
	}
	checked := 0
	for _, f := range files {
		for n := range ast.Preorder(f) {
			for _, target := range targets(n) {
				field := info.Uses[fieldOf(target)]
				if field == nil || field.Exported() || part(field.Pos()) == "" { // exported fields are those of messages
					continue
				}
				if checked++; part(field.Pos()) != part(n.Pos()) {
					t.Errorf("%s: changes the field %s; wanted a method in %s*.go for that", set.Position(n.Pos()), field.Name(), part(field.Pos()))
				}
			}
		}
	}
	require.Greater(t, checked, 500, "the assignments were not resolved")
}
