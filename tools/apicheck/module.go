package main

import (
	"fmt"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// packagesPage lists the packages that are meant for other programs.
const packagesPage = "docs/library/packages.md"

// packageRow matches the folder of a package in the table of packagesPage.
var packageRow = regexp.MustCompile("(?m)^\\| \\[`([^`]+)`\\]")

// compareModules returns the incompatible changes of the documented packages in two folders.
func compareModules(released, current string) ([]string, error) {
	before, err := documented(released)
	if err != nil {
		return nil, fmt.Errorf("load the released packages: %w", err)
	}
	after, err := documented(current)
	if err != nil {
		return nil, fmt.Errorf("load the packages: %w", err)
	}
	var findings []string
	for _, change := range apidiff.ModuleChanges(before, after).Changes {
		if !change.Compatible {
			findings = append(findings, change.Message)
		}
	}
	for _, old := range before.Packages {
		if i := slices.IndexFunc(after.Packages, func(p *types.Package) bool { return p.Path() == old.Path() }); i >= 0 {
			for _, message := range compareAliases(old, after.Packages[i]) {
				findings = append(findings, "."+strings.TrimPrefix(old.Path(), before.Path)+"."+message)
			}
		}
	}
	return findings, nil
}

// compareAliases returns the incompatible changes of the types behind aliases into other packages.
// apidiff compares only the names of such types. The type must have kept its name.
func compareAliases(before, after *types.Package) []string {
	var messages []string
	for _, name := range before.Scope().Names() {
		was, is := definition(before, name), definition(after, name)
		if was == nil || is == nil || is.Pkg() == after || was.Name() != is.Name() {
			continue
		}
		ofType := regexp.MustCompile(`^(\(\*)?` + was.Name() + `\b`) // T, T.Field or (*T).Method
		for _, change := range apidiff.Changes(was.Pkg(), is.Pkg()).Changes {
			if !change.Compatible && ofType.MatchString(change.Message) {
				messages = append(messages, change.Message)
			}
		}
	}
	return messages
}

// definition returns the defined type that an exported name stands for, or nil.
func definition(p *types.Package, name string) *types.TypeName {
	if declared, ok := p.Scope().Lookup(name).(*types.TypeName); ok && declared.Exported() {
		if named, ok := types.Unalias(declared.Type()).(*types.Named); ok && named.Obj().Pkg() != nil {
			return named.Obj()
		}
	}
	return nil
}

// documented returns the packages that packagesPage lists in a folder.
func documented(folder string) (*apidiff.Module, error) {
	page, err := os.ReadFile(filepath.Join(folder, packagesPage))
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, row := range packageRow.FindAllStringSubmatch(string(page), -1) {
		paths = append(paths, "./"+row[1])
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s lists no package", packagesPage)
	}
	typed, err := packages.Load(&packages.Config{Dir: folder, Mode: packages.NeedName | packages.NeedModule | packages.NeedTypes}, paths...)
	if err != nil {
		return nil, err
	}
	module := &apidiff.Module{}
	for _, p := range typed {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("%s: %w", p.PkgPath, p.Errors[0])
		}
		module.Path, module.Packages = p.Module.Path, append(module.Packages, p.Types)
	}
	return module, nil
}
