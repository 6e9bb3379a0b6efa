// Package release writes the files of a release into one folder, and pushes its images. RELEASING.md lists the files.
// The same sources, options and Go version give the same bytes.
package release

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/workpull/operator/internal/tools/clientpack"
)

// builder writes one release.
type builder struct {
	Options
	out       string    // becomes the release's folder when it is complete
	scratch   string    // for files that are not part of the release
	kustomize [2]string // the program and subcommand that render a folder
}

// Build writes a release into Dir/Version. An earlier build is replaced only when the new one is complete.
func Build(ctx context.Context, o Options) error {
	if err := o.Check(); err != nil {
		return err
	}
	platforms, err := o.platforms()
	if err != nil {
		return err
	}
	scratch, err := scratchFolder(o.Dir)
	if err != nil {
		return fmt.Errorf("create a folder in %s: %w", o.Dir, err)
	}
	defer os.RemoveAll(scratch)
	b := builder{Options: o, out: filepath.Join(scratch, "new"), scratch: scratch, kustomize: [2]string{o.Kustomize, "build"}}
	if err := b.writeFiles(ctx, platforms); err != nil {
		return err
	}
	if err := replace(o.folder(), b.out, filepath.Join(scratch, "old")); err != nil {
		return fmt.Errorf("move the release to %s: %w", o.folder(), err)
	}
	if slices.ContainsFunc(platforms, platform.hasImages) {
		o.logf("Wrote %s. Its images are named %s.", o.folder(), o.imageRef("NAME"))
		if host, _ := splitRegistry(o.imageRef("NAME")); host == "" {
			o.logf("These names have no registry. Load the archives into your nodes, or they pull from their default registry.")
		}
	} else {
		o.logf("Wrote %s. It has no images, because PLATFORMS has neither linux/amd64 nor linux/arm64.", o.folder())
	}
	return nil
}

// scratchFolder creates a hidden folder beside the releases, so that a rename can move a release out of it.
func scratchFolder(dir string) (string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	return os.MkdirTemp(dir, ".unfinished-")
}

func (b builder) writeFiles(ctx context.Context, platforms []platform) error {
	if err := os.Mkdir(b.out, 0o755); err != nil {
		return err
	}
	for _, chart := range []string{crdChart, operatorChart} {
		if err := b.writeChart(chart); err != nil {
			return fmt.Errorf("package the chart %s: %w", chart, err)
		}
	}
	if err := b.writeInstallManifest(ctx); err != nil {
		return fmt.Errorf("write %s: %w", installManifest, err)
	}
	if err := b.writeClients(); err != nil {
		return err
	}
	b.logf("Building %s. The first build for a platform takes several minutes.", b.Version)
	for _, p := range platforms {
		if _, err := b.writeImages(ctx, p); err != nil {
			return err
		}
		if err := b.writePrograms(ctx, p); err != nil {
			return err
		}
	}
	if err := b.writeKrewManifest(platforms); err != nil {
		return fmt.Errorf("write %s: %w", krewManifest, err)
	}
	if err := writeChecksums(b.out); err != nil {
		return fmt.Errorf("write %s: %w", checksumsFile, err)
	}
	return nil
}

// writeClients writes the packages of the Python and TypeScript clients.
func (b builder) writeClients() error {
	for _, pack := range []clientpack.Packer{clientpack.Wheel, clientpack.NPM} {
		archive, err := pack(os.DirFS(b.Root), b.Version)
		if err != nil {
			return err
		}
		if err := b.write(archive.Name, archive.Data); err != nil {
			return err
		}
	}
	return nil
}

func (b builder) write(name string, data []byte) error {
	return os.WriteFile(filepath.Join(b.out, name), data, 0o644)
}

// replace renames from to folder. An existing folder is first renamed to aside, and restored after a failure.
func replace(folder, from, aside string) error {
	err := os.Rename(folder, aside)
	if errors.Is(err, fs.ErrNotExist) {
		return os.Rename(from, folder)
	}
	if err != nil {
		return err
	}
	if err := os.Rename(from, folder); err != nil {
		return errors.Join(err, os.Rename(aside, folder))
	}
	return nil
}
