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
		archives[name] = filepath.Join(b.out, file)
		err = image.Write(image.Options{
			Ref: b.imageRef(name), Binaries: []string{program}, PublicCAs: true, Compress: true,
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
