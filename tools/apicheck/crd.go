package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

const crdFolder = "config/crd/bases"

type object = map[string]any

// crd is the part of a CustomResourceDefinition on which manifests and scripts rely.
type crd struct {
	Spec struct {
		Group, Scope string
		Names        struct {
			Kind, Plural, Singular string
			ShortNames, Categories []string
		}
		Versions []struct {
			Name         string
			Served       bool
			Subresources object
			Schema       struct{ OpenAPIV3Schema object }
		}
	}
}

// compareCRDs returns the changes of the CRDs that can refuse a released manifest, or give it another meaning.
func compareCRDs(released, current string) ([]string, error) {
	files, err := fs.Glob(os.DirFS(released), crdFolder+"/*.yaml")
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("the release has no CRDs in %s", crdFolder)
	}
	var f findings
	for _, file := range files {
		before, err1 := readCRD(filepath.Join(released, file))
		after, err2 := readCRD(filepath.Join(current, file))
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		f.compareCRD(before, after)
	}
	return f, nil
}

func readCRD(file string) (crd, error) {
	var c crd
	text, err := os.ReadFile(file)
	if err != nil {
		return c, err
	}
	if err := yaml.Unmarshal(text, &c); err != nil {
		return c, fmt.Errorf("parse %s: %w", file, err)
	}
	return c, nil
}

// offers lists the names under which the API server serves a CRD.
func (c crd) offers() []string {
	names := c.Spec.Names
	all := []string{"group " + c.Spec.Group, "scope " + c.Spec.Scope, "kind " + names.Kind}
	for _, name := range slices.Concat([]string{names.Plural, names.Singular}, names.ShortNames, names.Categories) {
		all = append(all, "name "+name)
	}
	for _, version := range c.Spec.Versions {
		if version.Served {
			all = append(all, "version "+version.Name)
		}
		for name, paths := range version.Subresources {
			all = append(all, fmt.Sprintf("subresource %s/%s %s", version.Name, name, show(paths)))
		}
	}
	return all
}

type findings []string

func (f *findings) add(path, format string, args ...any) {
	*f = append(*f, path+": "+fmt.Sprintf(format, args...))
}

func (f *findings) compareCRD(before, after crd) {
	kind := before.Spec.Names.Kind
	for _, offer := range missing(before.offers(), after.offers()) {
		f.add(kind, "%s is gone", offer)
	}
	for _, old := range before.Spec.Versions {
		for _, version := range after.Spec.Versions {
			if version.Name == old.Name {
				f.compareSchema(kind, old.Schema.OpenAPIV3Schema, version.Schema.OpenAPIV3Schema)
			}
		}
	}
}

// compareSchema reports every difference that is not known to accept more.
func (f *findings) compareSchema(path string, before, after object) {
	if after == nil {
		f.add(path, "removed")
		return
	}
	keywords := maps.Clone(before)
	maps.Copy(keywords, after)
	for keyword := range keywords {
		was, is := before[keyword], after[keyword]
		nested, isSchema := was.(object)
		switch {
		case keyword == "properties":
			for name, field := range nested {
				f.compareSchema(path+"."+name, as[object](field), as[object](as[object](is)[name]))
			}
		case isSchema && (keyword == "items" || keyword == "additionalProperties"):
			f.compareSchema(path+"[]", nested, as[object](is))
		case keyword == "required":
			for _, name := range missing(as[[]any](is), as[[]any](was)) {
				f.add(path, "%s is now required", name)
			}
		case keyword == "x-kubernetes-validations":
			for _, rule := range missing(rules(is), rules(was)) {
				f.add(path, "new rule %s", rule)
			}
		case !reflect.DeepEqual(was, is) && !harmless(keyword, was, is):
			f.add(path, "%s changed from %s to %s", keyword, show(was), show(is))
		}
	}
}

// harmless reports whether a changed keyword still accepts every value that it did.
func harmless(keyword string, was, is any) bool {
	switch keyword {
	case "description":
		return true
	case "anyOf", "oneOf": // the first alternative is the example that crdgen puts into type errors
		before, after := as[[]any](was), as[[]any](is)
		return is == nil || len(before) > 0 && len(after) > 0 && reflect.DeepEqual(before[1:], after[1:])
	case "nullable":
		return is == true
	case "pattern", "format":
		return is == nil
	case "enum":
		return is == nil || was != nil && len(missing(as[[]any](was), as[[]any](is))) == 0
	case "minimum", "minLength", "minItems", "minProperties":
		return is == nil || was != nil && as[float64](is) < as[float64](was)
	case "maximum", "maxLength", "maxItems", "maxProperties":
		return is == nil || was != nil && as[float64](is) > as[float64](was)
	}
	return false
}

// rules returns the CEL expressions of x-kubernetes-validations, each on one line.
func rules(validations any) []string {
	var all []string
	for _, validation := range as[[]any](validations) {
		all = append(all, strings.Join(strings.Fields(as[string](as[object](validation)["rule"])), " "))
	}
	return all
}

// missing returns the values that list lacks.
func missing[T comparable](values, list []T) []T {
	return slices.DeleteFunc(slices.Clone(values), func(value T) bool { return slices.Contains(list, value) })
}

// as returns a value of a schema, or the zero value if it is absent.
func as[T any](value any) T {
	typed, _ := value.(T)
	return typed
}

func show(value any) string {
	if value == nil {
		return "none"
	}
	text, _ := json.Marshal(value) // it was parsed from JSON
	return string(text)
}
