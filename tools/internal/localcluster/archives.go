package localcluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/workpull/operator/tools/image"
)

// archiveOf returns the path of an archive for an entry of LOAD. An image of Docker or Podman is saved to file, for nodes of arch.
func archiveOf(ctx context.Context, entry, arch, file string) (string, error) {
	if strings.HasSuffix(entry, ".tar") || filepath.IsAbs(entry) {
		if info, err := os.Stat(entry); err == nil && info.Mode().IsRegular() {
			return filepath.Abs(entry)
		}
		if filepath.IsAbs(entry) {
			return "", fmt.Errorf("LOAD names the archive %s, which is not a file: correct the path, or build the archive first", entry)
		}
		return "", fmt.Errorf("LOAD names the archive %s, which was not found, because make runs in the clone: "+
			"want an absolute path, such as \"$PWD/mailer.tar\"", entry)
	}
	// Kubernetes pulls an image without a tag, or with latest, from a registry even if the node has it.
	if ref, err := image.ParseRef(entry); err != nil || ref.Tag() == "latest" {
		return "", fmt.Errorf("LOAD names %q: want an image with a tag other than latest, such as localhost/mailer:1, or the path of an archive", entry)
	}
	var failures []error
	for _, engine := range []string{"docker", "podman"} {
		if _, err := exec.LookPath(engine); err != nil {
			continue
		}
		err := save(ctx, engine, entry, arch, file)
		if err == nil {
			return file, nil
		}
		failures = append(failures, err)
	}
	if len(failures) == 0 {
		return "", fmt.Errorf("LOAD names the image %s, but neither docker nor podman is in PATH: install one, or name an archive", entry)
	}
	return "", fmt.Errorf("LOAD names the image %s, which could not be read: build or pull it first\n%w", entry, errors.Join(failures...))
}

// save asks Docker for one platform. With its containerd store, the archive of a pulled image would otherwise list platforms
// that it does not contain, and kind and k3d import all that are listed. That request fails before Docker 28, and for
// an image of another platform, which a node may be able to emulate. The image is then saved as it is.
func save(ctx context.Context, engine, name, arch, file string) error {
	if engine == "docker" {
		if _, err := run(ctx, engine, "save", "--output", file, "--platform", "linux/"+arch, name); err == nil {
			return nil
		}
	}
	_, err := run(ctx, engine, "save", "--output", file, name)
	return err
}
