package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// Rewrite takes a CustomResourceDefinition as YAML and returns it without the
// descriptions below the pod templates and other types of Kubernetes in its objects, with schemas of numbers that accept
// what Go parses, with templates that accept what kubectl prints, with rules for cron
// expressions, without needless defaults, with descriptions that have one line for each paragraph, and with
// examples for type errors.
func Rewrite(crd []byte) ([]byte, error) {
	var doc map[string]any
	if err := yaml.Unmarshal(crd, &doc); err != nil {
		return nil, fmt.Errorf("parse YAML: %w", err)
	}
	versions, found, err := unstructured.NestedSlice(doc, "spec", "versions")
	if err != nil || !found {
		return nil, errors.New("not a CustomResourceDefinition: no spec.versions")
	}
	for _, version := range versions {
		schema, _, err := unstructured.NestedMap(version.(map[string]any), "schema", "openAPIV3Schema")
		if err != nil {
			return nil, fmt.Errorf("read schema: %w", err)
		}
		relay := relayTemplate(property(schema, "spec"))
		abridge(relay)
		for _, template := range []map[string]any{property(property(schema, "spec"), "template"), relay} {
			stripBelow(template)
			forbidEphemeral(template)
			declareCreation(template)
			dropEmptyNames(template, nil)
		}
		policy := property(property(property(schema, "spec"), "security"), "networkPolicy")
		for _, list := range []map[string]any{property(policy, "intakeFrom"), property(policy, "metricsFrom"), property(property(schema, "status"), "conditions")} {
			stripBelow(list) // the items have types of Kubernetes
		}
		lane, _ := property(property(schema, "spec"), "lanes")["items"].(map[string]any)
		delete(property(property(lane, "rateLimit"), "interval"), "default") // see dropEmptyNames; Go supplies it
		correctNumbers(schema)
		allowNull(property(schema, "spec"))
		expandCron(schema)
		unwrap(schema)
		addExamples(schema)
		if err := unstructured.SetNestedMap(version.(map[string]any), schema, "schema", "openAPIV3Schema"); err != nil {
			return nil, fmt.Errorf("write schema: %w", err)
		}
	}
	if err := unstructured.SetNestedSlice(doc, versions, "spec", "versions"); err != nil {
		return nil, fmt.Errorf("write versions: %w", err)
	}
	out, err := yaml.Marshal(doc)
	if err != nil {
		return nil, fmt.Errorf("write YAML: %w", err)
	}
	return append([]byte("---\n"), out...), nil
}

// property returns the schema of one property, or nil.
func property(schema map[string]any, name string) map[string]any {
	properties, _ := schema["properties"].(map[string]any)
	child, _ := properties[name].(map[string]any)
	return child
}

// stripBelow removes the descriptions of all schemas below this one and keeps
// its own. It follows the structure of a schema, so that a property that is
// itself named "description" stays.
func stripBelow(schema map[string]any) {
	for _, child := range children(schema) {
		delete(child, "description")
		stripBelow(child)
	}
}

// forbidEphemeral lets a template have only an empty list of ephemeral containers. No pod can be created with one, and
// their schema has 15 KB.
func forbidEphemeral(template map[string]any) {
	if list := property(property(template, "spec"), "ephemeralContainers"); list != nil {
		clear(list)
		list["type"], list["maxItems"] = "array", int64(0)
		list["items"] = map[string]any{"type": "object", "x-kubernetes-preserve-unknown-fields": true}
	}
}

// lineBreak matches a line break inside a paragraph or an item of a list.
var lineBreak = regexp.MustCompile(`(\S)\n *([^\s-]|-\S)`)

// unwrap joins the lines of the descriptions in and below a schema. `kubectl explain` wraps at its own
// width and keeps the line breaks of the Go comment, which would leave short lines.
func unwrap(schema map[string]any) {
	if text, ok := schema["description"].(string); ok {
		schema["description"] = lineBreak.ReplaceAllString(text, "$1 $2")
	}
	for _, child := range children(schema) {
		unwrap(child)
	}
}

// declareCreation declares metadata.creationTimestamp in and below a template. kubectl
// before 1.34 prints it, as null, in the template of each Deployment, and controller-gen
// leaves it out: server-side apply would refuse a template that was copied from there.
func declareCreation(schema map[string]any) {
	if properties, ok := property(schema, "metadata")["properties"].(map[string]any); ok {
		properties["creationTimestamp"] = map[string]any{
			"type": "string", "format": "date-time",
			// The API server also takes a list for a date-time, and t for T. Go does not.
			"minItems": int64(1), "maxItems": int64(0), "pattern": "^[0-9TZ:.+-]+$",
		}
	}
	for _, child := range children(schema) {
		declareCreation(child)
	}
}

// dropEmptyNames removes the default "" of the names in references. Argo CD compares lists as a whole, and shows a
// default in a list as a difference. Go reads an absent name as "", so no template changes.
// keys are those of the list that the schema is an item of. A key needs its default.
func dropEmptyNames(schema map[string]any, keys []any) {
	if name := property(schema, "name"); name["default"] == "" && !slices.Contains(keys, any("name")) {
		delete(name, "default")
	}
	keys, _ = schema["x-kubernetes-list-map-keys"].([]any)
	for _, child := range children(schema) {
		dropEmptyNames(child, keys)
	}
}

// allowNull lets optional fields below a schema be null, which is the same as absent. A
// Deployment takes that, and a chart writes it where a value is empty.
func allowNull(schema map[string]any) {
	properties, _ := schema["properties"].(map[string]any)
	required, _ := schema["required"].([]any)
	for name, child := range properties {
		field, _ := child.(map[string]any)
		_, choice := field["enum"] // it would refuse a null that is kept
		if _, filled := field["default"]; !filled && !choice && !slices.Contains(required, any(name)) {
			field["nullable"] = true
		}
	}
	for _, child := range children(schema) {
		allowNull(child)
	}
}

// children returns the schemas directly below one.
func children(schema map[string]any) []map[string]any {
	var out []map[string]any
	add := func(v any) {
		if child, ok := v.(map[string]any); ok {
			out = append(out, child)
		}
	}
	if properties, ok := schema["properties"].(map[string]any); ok {
		for _, child := range properties {
			add(child)
		}
	}
	add(schema["items"])
	add(schema["additionalProperties"])
	add(schema["not"])
	for _, union := range []string{"allOf", "anyOf", "oneOf"} {
		if members, ok := schema[union].([]any); ok {
			for _, child := range members {
				add(child)
			}
		}
	}
	return out
}
