package release

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/workpull/operator/tools/image"
)

// installedImages are the images that an installation pulls.
var installedImages = append([]string{relayImage}, namedImages...)

// Push pushes each image of a release as an index of its architectures, with the credentials of Docker's
// configuration. The target is o.ImagePrefix, or else the prefix that the release was built with. It must name a
// registry: Push never assumes one.
func Push(ctx context.Context, o Options, network http.RoundTripper) error {
	if err := o.checkNames(); err != nil {
		return err
	}
	built, images, err := readImages(o.folder(), o.Version)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: run `make release VERSION=%s` first", err, o.Version)
	}
	if err != nil {
		return fmt.Errorf("read the release in %s: %w", o.folder(), err)
	}
	o.ImagePrefix = cmp.Or(o.ImagePrefix, built)
	host, _ := splitRegistry(o.ImagePrefix)
	if host == "" {
		return fmt.Errorf("the image prefix %q names no registry, so nothing was pushed. Build the release for your registry: "+
			"make release release-push VERSION=%s IMAGE_PREFIX=registry.example/workpull", o.ImagePrefix, o.Version)
	}
	for _, short := range pushOrder(images) {
		digest, err := pushIndex(ctx, o.imageRef(short), images[short], network)
		if denied(err) {
			err = fmt.Errorf("%w. Log in with `docker login %s`, as a user who may push there", err, host)
		}
		if err != nil {
			return fmt.Errorf("push %s: %w", o.imageRef(short), err)
		}
		o.logf("Pushed %s@%s", o.imageRef(short), digest)
	}
	if o.ImagePrefix != built {
		o.logf("Warning: %s and the chart still name the images in %s. To change that, run `make release VERSION=%s IMAGE_PREFIX=%s`.",
			installManifest, built, o.Version, o.ImagePrefix)
	}
	return nil
}

// pushOrder returns the names of the images, those of the installation first. Some registries refuse a repository that
// was not created beforehand, and a user may have created none for the examples.
func pushOrder(images map[string][]image.Archive) []string {
	var installed, examples []string
	for _, short := range slices.Sorted(maps.Keys(images)) {
		if slices.Contains(installedImages, short) {
			installed = append(installed, short)
		} else {
			examples = append(examples, short)
		}
	}
	return append(installed, examples...)
}

// readImages returns the prefix of a release's images, and their archives by the last part of their names. It follows
// checksums.txt, so that a missing or damaged archive is noticed before anything is pushed.
func readImages(folder, version string) (prefix string, images map[string][]image.Archive, err error) {
	sums, err := readChecksums(folder)
	if err != nil {
		return "", nil, err
	}
	images = map[string][]image.Archive{}
	for _, file := range slices.Sorted(maps.Keys(sums)) {
		if !strings.HasPrefix(file, imageFilePrefix) {
			continue
		}
		data, err := os.ReadFile(filepath.Join(folder, file))
		if err != nil {
			return "", nil, err
		}
		if checksum(data) != sums[file] {
			return "", nil, fmt.Errorf("%s does not match %s: build the release again", file, checksumsFile)
		}
		archive, err := image.Read(bytes.NewReader(data))
		if err != nil {
			return "", nil, fmt.Errorf("%s: %w", file, err)
		}
		prefix = path.Dir(archive.Ref)
		short, tag, _ := strings.Cut(path.Base(archive.Ref), ":")
		if tag != version { // the folder was renamed, and its chart names the other tag
			return "", nil, fmt.Errorf("it was built as %s: move it away and run `make release VERSION=%s`", tag, version)
		}
		images[short] = append(images[short], archive)
	}
	if len(images) == 0 {
		return "", nil, errors.New("it has no images: build it with linux/amd64 or linux/arm64 in PLATFORMS")
	}
	return prefix, images, nil
}

func pushIndex(ctx context.Context, ref string, archives []image.Archive, network http.RoundTripper) (v1.Hash, error) {
	tag, err := name.NewTag(ref, name.StrictValidation)
	if err != nil {
		return v1.Hash{}, err
	}
	var index v1.ImageIndex = empty.Index
	for _, a := range archives {
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: a.Image, Descriptor: v1.Descriptor{Platform: a.Platform}})
	}
	err = remote.WriteIndex(tag, index, remote.WithContext(ctx), remote.WithTransport(network), remote.WithAuthFromKeychain(authn.DefaultKeychain))
	if err != nil {
		return v1.Hash{}, err
	}
	return index.Digest()
}

// denied reports whether a registry refused the credentials, or wanted some.
func denied(err error) bool {
	var refusal *transport.Error
	return errors.As(err, &refusal) && (refusal.StatusCode == http.StatusUnauthorized || refusal.StatusCode == http.StatusForbidden)
}
