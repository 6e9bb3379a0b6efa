package producer

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

const exactJSON = "or use text with contentType: application/json, which is sent as it is"

// checkManifestJSON refuses an entry of the manifest whose json has the marks of a mistake in YAML. The producer sees
// only what kubectl has made of that YAML, so it cannot notice a changed value.
func checkManifestJSON(entry []byte) error {
	var e struct{ JSON any }
	_ = json.Unmarshal(entry, &e) // it fails only for what ParsePeriodic refuses, and for a number beyond float64
	if text, ok := e.JSON.(string); ok && strings.IndexAny(strings.TrimSpace(text), "{[") == 0 {
		return errors.New("json is a string that holds JSON, so the handler would get a string; wanted it without quotes, | or >, " + exactJSON)
	}
	if name := booleanName(e.JSON); name != "" {
		return fmt.Errorf("json has a field named %q, which YAML makes of a name such as on, off, y or n; wanted that name in quotes, %s", name, exactJSON)
	}
	return nil
}

// booleanName returns the name true or false if a field within a value has it, and otherwise "".
func booleanName(value any) string {
	items, _ := value.([]any)
	object, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if name == "true" || name == "false" {
			return name
		}
		items = append(items, object[name])
	}
	for _, item := range items {
		if name := booleanName(item); name != "" {
			return name
		}
	}
	return ""
}
