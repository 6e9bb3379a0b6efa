package release

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const installManifest = "install.yaml"

// writeInstallManifest renders config/default with the release's images.
func (b builder) writeInstallManifest(ctx context.Context) error {
	overlay := filepath.Join(b.scratch, "overlay")
	if err := os.CopyFS(filepath.Join(overlay, "config"), os.DirFS(filepath.Join(b.Root, "config"))); err != nil {
		return err
	}
	// images.yaml lets kustomize find the producer's image in the operator's environment.
	kustomization := "resources: [config/default]\nconfigurations: [config/default/images.yaml]\nimages:\n"
	for _, name := range namedImages {
		kustomization += fmt.Sprintf("  - {name: %q, newName: %q, newTag: %q}\n", defaultPrefix+"/"+name, b.prefix()+"/"+name, b.Version)
	}
	if err := os.WriteFile(filepath.Join(overlay, "kustomization.yaml"), []byte(kustomization), 0o644); err != nil {
		return err
	}
	objects, err := output(ctx, exec.CommandContext(ctx, b.kustomize[0], b.kustomize[1], overlay))
	if err != nil {
		return fmt.Errorf("run kustomize: %w", err)
	}
	header := fmt.Sprintf("# Workpull %s: the CRDs and the operator. Install it with: kubectl apply -f %s\n", b.Version, installManifest)
	return b.write(installManifest, append([]byte(header), objects...))
}
