package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/workpull/operator/tools/image"
)

// imageFilePrefix starts the file name of every image archive.
const imageFilePrefix = "image-"

func (p platform) hasImages() bool { return p.os() == "linux" }

// writeImages writes one archive for each image, if the platform runs containers. It returns their paths by name.
func (b builder) writeImages(ctx context.Context, p platform) (map[string]string, error) {
	archives := map[string]string{}
	if !p.hasImages() {
		return archives, nil
	}
	for _, entry := range b.Images {
		name, pkg, _ := strings.Cut(entry, ":")
		file := fmt.Sprintf("%s%s-%s-%s-%s.tar", imageFilePrefix, name, b.Version, p.os(), p.arch())
		b.logf("  %s", file)
		program, err := b.compile(ctx, p, name, pkg)
		if err != nil {
			return nil, err
		}
		tree, err := b.imageTree(ctx, p, pkg)
		if err != nil {
			return nil, err
		}
		archives[name] = filepath.Join(b.out, file)
		err = image.Write(image.Options{
			Ref: b.imageRef(name), Binaries: []string{program}, Tree: tree, PublicCAs: true, Compress: true,
			Labels: map[string]string{
				"org.opencontainers.image.version":  b.Version,
				"org.opencontainers.image.source":   "https://" + module,
				"org.opencontainers.image.licenses": "Apache-2.0",
			},
		}, archives[name])
		if err != nil {
			return nil, err
		}
	}
	return archives, nil
}

// imageTree returns a folder with the files that an image has beside its program.
func (b builder) imageTree(ctx context.Context, p platform, pkg string) (string, error) {
	notices, err := b.notices(ctx, p, pkg)
	if err != nil {
		return "", err
	}
	tree, err := os.MkdirTemp(b.scratch, "tree")
	if err != nil {
		return "", err
	}
	file := filepath.Join(tree, noticesFile)
	if err := os.WriteFile(file, notices, 0o644); err != nil {
		return "", err
	}
	return tree, os.Chmod(file, 0o644) // the caller's umask must not reach a release
}
