package release

import (
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

const krewManifest = "krew.yaml"

// writeKrewManifest describes the plug-in's archives to Krew. They must have been written.
func (b builder) writeKrewManifest(platforms []platform) error {
	type object = map[string]any
	var archives []object
	for _, p := range platforms {
		data, err := os.ReadFile(filepath.Join(b.out, b.programFile(plugin, p)))
		if err != nil {
			return err
		}
		archives = append(archives, object{
			"selector": object{"matchLabels": object{"os": p.os(), "arch": p.arch()}},
			"uri":      b.downloadURL() + "/" + b.programFile(plugin, p),
			"sha256":   checksum(data),
			"bin":      plugin.name,
		})
	}
	manifest, err := yaml.Marshal(object{
		"apiVersion": "krew.googlecontainertools.github.com/v1alpha2",
		"kind":       "Plugin",
		"metadata":   object{"name": "workpull"},
		"spec": object{
			"version":          b.Version,
			"homepage":         "https://" + module,
			"shortDescription": "Work with Workpull's Producers and WorkerPools",
			"description": "Workpull runs elastic pools of workers on Kubernetes.\n" +
				"The plug-in submits, lists and repairs jobs, and pauses pools.\n" +
				"`kubectl workpull dev` runs its manifests on your machine, without a cluster.\n",
			"platforms": archives,
		},
	})
	if err != nil {
		return err
	}
	return b.write(krewManifest, manifest)
}
