package main

import (
	"maps"
	"slices"
)

// relayVolumes are the fields of a volume that a relay's template keeps. A relay stores nothing, so it only needs files such as a CA.
var relayVolumes = []string{"name", "configMap", "csi", "downwardAPI", "emptyDir", "hostPath", "projected", "secret"}

// relayTemplate returns the schema of a source's template, or nil.
func relayTemplate(spec map[string]any) map[string]any {
	source, _ := property(spec, "sources")["items"].(map[string]any)
	return property(source, "template")
}

// abridge makes the containers of a relay's template optional, and removes the fields that no relay needs. With two whole
// templates, the Producer's CRD would be too large for client-side apply.
func abridge(template map[string]any) {
	pod := property(template, "spec")
	delete(pod, "required")
	fields, _ := pod["properties"].(map[string]any)
	delete(fields, "ephemeralContainers")
	volume, _ := property(pod, "volumes")["items"].(map[string]any)
	kinds, _ := volume["properties"].(map[string]any)
	maps.DeleteFunc(kinds, func(name string, _ any) bool { return !slices.Contains(relayVolumes, name) })
}
