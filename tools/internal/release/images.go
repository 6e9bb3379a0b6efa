package release

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/workpull/operator/tools/image"
)

// imageFilePrefix starts the file name of every image archive.
const imageFilePrefix = "image-"

func (p platform) hasImages() bool { return p.os() == "linux" }

// writeImages writes one archive for each image, if the platform runs containers.
func (b builder) writeImages(ctx context.Context, p platform) error {
	if !p.hasImages() {
		return nil
	}
	for _, entry := range b.Images {
		name, pkg, _ := strings.Cut(entry, ":")
		file := fmt.Sprintf("%s%s-%s-%s-%s.tar", imageFilePrefix, name, b.Version, p.os(), p.arch())
		b.logf("  %s", file)
		program, err := b.compile(ctx, p, name, pkg)
		if err != nil {
			return err
		}
		err = image.Write(image.Options{
			Ref: b.imageRef(name), Binaries: []string{program}, PublicCAs: true, Compress: true,
			Labels: map[string]string{
				"org.opencontainers.image.version":  b.Version,
				"org.opencontainers.image.source":   "https://" + module,
				"org.opencontainers.image.licenses": "Apache-2.0",
			},
		}, filepath.Join(b.out, file))
		if err != nil {
			return err
		}
	}
	return nil
}
