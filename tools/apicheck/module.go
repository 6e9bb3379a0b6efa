package main

import (
	"fmt"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// compareModules returns the incompatible changes of the importable packages in two folders.
func compareModules(released, current string) ([]string, error) {
	before, err := importable(released)
	if err != nil {
		return nil, fmt.Errorf("load the released packages: %w", err)
	}
	after, err := importable(current)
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

// importable returns the packages of a module that another module can import.
func importable(folder string) (*apidiff.Module, error) {
	all, err := packages.Load(&packages.Config{Dir: folder, Mode: packages.NeedName | packages.NeedFiles | packages.NeedModule}, "./...")
	if err != nil {
		return nil, err
	}
	module := &apidiff.Module{}
	var paths []string
	for _, p := range all {
		if p.Name != "main" && len(p.GoFiles) > 0 && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal") {
			module.Path, paths = p.Module.Path, append(paths, p.PkgPath)
		}
	}
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s has no importable package", folder)
	}
	// Only these are compiled, and not the commands.
	typed, err := packages.Load(&packages.Config{Dir: folder, Mode: packages.NeedName | packages.NeedTypes}, paths...)
	if err != nil {
		return nil, err
	}
	for _, p := range typed {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("%s: %w", p.PkgPath, p.Errors[0])
		}
		module.Packages = append(module.Packages, p.Types)
	}
	return module, nil
}
