package image

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// Archive is the content of an archive of Write.
type Archive struct {
	Ref      string // as it was given to Write
	Platform *v1.Platform
	Image    v1.Image // with the digest that it has in the archive
}

// Read reads an archive of Write into memory.
func Read(r io.Reader) (Archive, error) {
	files := map[string][]byte{}
	for tr := tar.NewReader(r); ; {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return Archive{}, err
		}
		if files[h.Name], err = io.ReadAll(tr); err != nil {
			return Archive{}, err
		}
	}
	var index v1.IndexManifest
	if err := json.Unmarshal(files["index.json"], &index); err != nil {
		return Archive{}, fmt.Errorf("read index.json: %w", err)
	}
	if len(index.Manifests) != 1 {
		return Archive{}, fmt.Errorf("index.json lists %d images, want 1", len(index.Manifests))
	}
	entry := index.Manifests[0]
	var docker []struct{ RepoTags []string }
	if json.Unmarshal(files["manifest.json"], &docker) != nil || len(docker) != 1 || len(docker[0].RepoTags) != 1 {
		return Archive{}, errors.New("manifest.json does not name exactly one image")
	}
	s := stored{files: files, raw: files[blob(entry.Digest)]}
	var err error
	if s.manifest, err = v1.ParseManifest(bytes.NewReader(s.raw)); err != nil {
		return Archive{}, fmt.Errorf("read the manifest: %w", err)
	}
	img, err := partial.CompressedToImage(s)
	return Archive{Ref: docker[0].RepoTags[0], Platform: entry.Platform, Image: img}, err
}

// stored is an image whose blobs are the files of an archive.
type stored struct {
	files    map[string][]byte
	raw      []byte // of the manifest
	manifest *v1.Manifest
}

func (s stored) MediaType() (types.MediaType, error) { return s.manifest.MediaType, nil }
func (s stored) RawManifest() ([]byte, error)        { return s.raw, nil }
func (s stored) RawConfigFile() ([]byte, error)      { return s.files[blob(s.manifest.Config.Digest)], nil }

func (s stored) LayerByDigest(digest v1.Hash) (partial.CompressedLayer, error) {
	for _, d := range append([]v1.Descriptor{s.manifest.Config}, s.manifest.Layers...) {
		if data, ok := s.files[blob(digest)]; ok && d.Digest == digest {
			return static.NewLayer(data, d.MediaType), nil
		}
	}
	return nil, fmt.Errorf("the archive has no blob %s", digest)
}
