// Command crosscheck checks that packages would compile for another platform. It checks their types and generates
// no code. That takes seconds, while go vet first compiles all dependencies for that platform, which takes minutes.
//
//	crosscheck [-root FOLDER] [-tests] OS/ARCH PACKAGES
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"strings"
	"sync"

	"golang.org/x/tools/go/packages"
)

func main() {
	root := flag.String("root", ".", "the folder of the module")
	tests := flag.Bool("tests", false, "check the tests too")
	flag.Parse()
	if err := run(*root, *tests, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "crosscheck:", err)
		os.Exit(1)
	}
}

func run(root string, tests bool, args []string) error {
	if len(args) < 2 || !strings.Contains(args[0], "/") {
		return errors.New("want a platform and packages, such as darwin/arm64 ./cmd/operator")
	}
	system, arch, _ := strings.Cut(args[0], "/")
	roots, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps | packages.NeedModule,
		Dir:  root, Tests: tests, Env: append(os.Environ(), "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0"),
	}, args[1:]...)
	if err != nil {
		return fmt.Errorf("list the packages: %w", err)
	}
	if len(roots) == 0 {
		return fmt.Errorf("no package matches %v", args[1:])
	}
	c := checker{token.NewFileSet(), types.SizesFor("gc", arch), map[*packages.Package]result{}}
	for p := range packages.Postorder(roots) {
		c.results[p] = sync.OnceValues(func() (*types.Package, error) { return c.check(p) })
	}
	for _, await := range c.results {
		go func() { _, _ = await() }() // the next loop reads the error
	}
	for p := range packages.Postorder(roots) {
		if _, err := c.results[p](); err != nil {
			return fmt.Errorf("%s does not compile for %s:\n%w", p.PkgPath, args[0], err)
		}
	}
	return nil
}

// result checks a package once, and waits until that is done.
type result func() (*types.Package, error)

type checker struct {
	files   *token.FileSet
	sizes   types.Sizes
	results map[*packages.Package]result
}

func (c checker) check(p *packages.Package) (checked *types.Package, err error) {
	if p.PkgPath == "unsafe" {
		return types.Unsafe, nil
	}
	if len(p.Errors) > 0 {
		return nil, p.Errors[0]
	}
	imported := imports{}
	for path, dependency := range p.Imports {
		if imported[path], err = c.results[dependency](); err != nil {
			return nil, err
		}
	}
	files := make([]*ast.File, len(p.GoFiles))
	for i, name := range p.GoFiles {
		if files[i], err = parser.ParseFile(c.files, name, nil, parser.SkipObjectResolution); err != nil {
			return nil, err
		}
	}
	config := types.Config{
		Importer: imported, Sizes: c.sizes, IgnoreFuncBodies: !needsFullCheck(p),
		Error: func(found error) { err = errors.Join(err, found) },
	}
	checked, _ = config.Check(p.PkgPath, c.files, files, nil) // Error has collected all errors
	return checked, err
}

// needsFullCheck is true for the module's own packages, and for dependencies that make system calls or have files
// for other platforms. Of all other packages, only the declarations are checked.
func needsFullCheck(p *packages.Package) bool {
	if p.Module == nil { // the standard library
		return false
	}
	return p.Module.Main || len(p.IgnoredFiles) > 0 || p.Imports["syscall"] != nil || p.Imports["golang.org/x/sys/unix"] != nil
}

// imports are the checked dependencies of a package, by import path.
type imports map[string]*types.Package

func (i imports) Import(path string) (*types.Package, error) { return i[path], nil }
