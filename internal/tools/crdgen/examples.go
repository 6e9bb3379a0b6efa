package main

import (
	"strings"

	"github.com/workpull/operator/internal/wanted"
)

// The API server runs no CEL rule on an object with a value of the wrong type, and its own error has no example.
// It does check the rest of the value's schema. So a field gets two alternatives: an enum whose only value
// describes what is wanted, and a condition that holds for all values of the field's type. A value of another
// type fails both, and the error quotes the enum. The alternatives accept nothing new, because the type still applies.

const templatePath, relaySidecars = ".template.", "spec.sources[].template.spec.initContainers[]"

// addExamples gives the fields of a spec an example in their type errors. In a pod template, only the usual
// fields get one, because the size of a CRD is limited.
func addExamples(schema map[string]any) {
	addExamplesBelow(property(schema, "spec"), "spec")
}

func addExamplesBelow(schema map[string]any, path string) {
	below := map[string]any{path + "[]": schema["items"]}
	if values, isMap := schema["additionalProperties"]; isMap {
		below[path+"[]"] = values
	}
	properties, _ := schema["properties"].(map[string]any)
	for name, child := range properties {
		below[path+"."+name] = child
	}
	for path, child := range below {
		child, ok := child.(map[string]any)
		if !ok {
			continue
		}
		if !strings.Contains(path, templatePath) || wanted.Example(path) != "" && !strings.HasPrefix(path, relaySidecars) {
			addExample(child, path)
		}
		explainQuantity(child, path)
		addExamplesBelow(child, path)
	}
}

func addExample(schema map[string]any, path string) {
	form, ofThatType := typeOf(schema)
	if _, listsValues := schema["enum"]; listsValues || ofThatType == nil {
		return
	}
	union := "anyOf"
	if schema["x-kubernetes-int-or-string"] == true {
		union = "oneOf" // its anyOf must have a fixed form
	}
	// The API server reports the first of the alternatives that fail.
	schema[union] = []any{map[string]any{"enum": []any{wanted.At(path, form)}}, ofThatType}
}

// typeOf returns the form of a schema's values, and a schema that all of them match. An alternative may not name a
// type. But bounds apply to one type only, so only the values of that type fail bounds that cannot be met.
func typeOf(schema map[string]any) (wanted.Type, map[string]any) {
	failing := func(low, high string) map[string]any {
		return map[string]any{"not": map[string]any{low: int64(1), high: int64(0)}}
	}
	switch schema["type"] {
	case "object":
		return wanted.Map, failing("minProperties", "maxProperties")
	case "array":
		return wanted.List, failing("minItems", "maxItems")
	case "boolean":
		return wanted.Boolean, map[string]any{"enum": []any{true, false}}
	case "integer":
		whole := failing("minimum", "maximum")
		whole["multipleOf"] = int64(1)
		return wanted.Integer, whole
	case "string":
		if isDuration(schema) {
			return wanted.Duration, failing("minLength", "maxLength")
		}
		return wanted.String, failing("minLength", "maxLength")
	}
	if schema["x-kubernetes-int-or-string"] != true {
		return wanted.Quantity, nil
	}
	scalar := map[string]any{
		"multipleOf": int64(1), "not": map[string]any{"enum": []any{true, false}},
		"minProperties": int64(1), "maxProperties": int64(0), "minItems": int64(1), "maxItems": int64(0),
	}
	if _, quantity := schema["pattern"]; quantity {
		return wanted.Quantity, scalar
	}
	return wanted.IntegerOrString, scalar
}

func isDuration(schema map[string]any) bool {
	rules, _ := schema["x-kubernetes-validations"].([]any)
	for _, rule := range rules {
		rule, _ := rule.(map[string]any)
		if text, _ := rule["rule"].(string); strings.Contains(text, "duration(self)") {
			return true
		}
	}
	return false
}

// explainQuantity puts an example before the pattern of a quantity, which the error quotes. The example is a group
// that is repeated zero times, so the pattern matches the same strings.
func explainQuantity(schema map[string]any, path string) {
	if schema["pattern"] == wanted.QuantityPattern {
		schema["pattern"] = "(" + wanted.At(path, wanted.Quantity) + "){0}" + wanted.QuantityPattern
	}
}
