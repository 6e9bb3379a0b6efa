package main

import (
	"fmt"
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
	return findings, nil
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
