package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// Installation is the part of a release that a cluster needs.
type Installation struct {
	Manifest string            // the path of install.yaml
	Archives map[string]string // the path of each image's archive, by the image's NAME
}

// BuildInstallation writes install.yaml and the images for Linux on one architecture into an empty folder. Version is
// only the images' tag, so it need not be the version of a release. kubectl renders the manifest.
func BuildInstallation(ctx context.Context, o Options, arch, folder string) (Installation, error) {
	b := builder{Options: o, out: folder, scratch: filepath.Join(folder, "scratch"), kustomize: [2]string{"kubectl", "kustomize"}}
	defer os.RemoveAll(b.scratch)
	if err := b.writeInstallManifest(ctx); err != nil {
		return Installation{}, fmt.Errorf("write %s: %w", installManifest, err)
	}
	archives, err := b.writeImages(ctx, platform("linux/"+arch))
	return Installation{Manifest: filepath.Join(folder, installManifest), Archives: archives}, err
}
