package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

const (
	plugin       = "kubectl-workpull"
	krewManifest = "krew.yaml"
)

func (b builder) pluginFile(p platform) string {
	return fmt.Sprintf("%s-%s-%s-%s.tar.gz", plugin, b.Version, p.os(), p.arch())
}

// writePlugin writes the archive of the kubectl plug-in for a platform.
func (b builder) writePlugin(ctx context.Context, p platform) error {
	b.logf("  %s", b.pluginFile(p))
	path, err := b.compile(ctx, p, plugin, "./cmd/"+plugin)
	if err != nil {
		return err
	}
	program, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	license, err := os.ReadFile(filepath.Join(b.Root, "LICENSE"))
	if err != nil {
		return err
	}
	return b.writeTarball(b.pluginFile(p), []member{{"LICENSE", 0o644, license}, {plugin, 0o755, program}})
}

// writeKrewManifest describes the plug-in's archives to Krew. They must have been written.
func (b builder) writeKrewManifest(platforms []platform) error {
	type object = map[string]any
	var archives []object
	for _, p := range platforms {
		data, err := os.ReadFile(filepath.Join(b.out, b.pluginFile(p)))
		if err != nil {
			return err
		}
		archives = append(archives, object{
			"selector": object{"matchLabels": object{"os": p.os(), "arch": p.arch()}},
			"uri":      b.downloadURL() + "/" + b.pluginFile(p),
			"sha256":   checksum(data),
			"bin":      plugin,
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
