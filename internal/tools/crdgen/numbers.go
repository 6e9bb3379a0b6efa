package main

import (
	"math"

	"github.com/workpull/operator/internal/wanted"
)

// correctNumbers rewrites the int-or-string schemas in and below a schema, so that
// they accept only values that Go can parse.
func correctNumbers(schema map[string]any) {
	for _, child := range children(schema) {
		correctNumbers(child)
	}
	if schema["x-kubernetes-int-or-string"] != true {
		return
	}
	if _, pattern := schema["pattern"]; pattern {
		correctQuantity(schema)
		return
	}
	schema["minimum"], schema["maximum"] = int64(math.MinInt32), int64(math.MaxInt32) // an intstr.IntOrString
}

func correctQuantity(schema map[string]any) {
	schema["pattern"] = wanted.QuantityPattern
	if _, rules := schema["x-kubernetes-validations"]; rules {
		return // CEL reads only values that have a type
	}
	// A Deployment accepts cpu: 0.5 without quotes. int-or-string refuses a fraction, and
	// no other type accepts both numbers and strings. So the schema has no type. Bounds
	// that cannot be met refuse objects, lists and booleans.
	delete(schema, "anyOf")
	delete(schema, "x-kubernetes-int-or-string")
	schema["x-kubernetes-preserve-unknown-fields"] = true
	schema["minProperties"], schema["maxProperties"] = int64(1), int64(0)
	schema["minItems"], schema["maxItems"] = int64(1), int64(0)
	schema["not"] = map[string]any{"enum": []any{true, false}}
}
