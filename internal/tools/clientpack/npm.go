package clientpack

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"time"
)

const typescriptFolder = "client/typescript"

var npmVersion = regexp.MustCompile(`(?m)^  "version": "[^"]*"`)

// NPM packs the TypeScript client. The name that npm pack would choose is that of the chart.
func NPM(checkout fs.FS, version string) (Archive, error) {
	version = strings.TrimPrefix(version, "v")
	files, err := npmFiles(checkout, version)
	if err != nil {
		return Archive{}, fmt.Errorf("pack %s: %w", typescriptFolder, err)
	}
	var packed bytes.Buffer
	zw := gzip.NewWriter(&packed)
	tw := tar.NewWriter(zw)
	for _, f := range files {
		header := tw.WriteHeader(&tar.Header{Name: "package/" + f.name, Mode: 0o644, Size: int64(len(f.data)), ModTime: time.Unix(0, 0)})
		_, body := tw.Write(f.data)
		err = errors.Join(err, header, body)
	}
	err = errors.Join(err, tw.Close(), zw.Close())
	return Archive{"workpull-npm-" + version + ".tgz", packed.Bytes()}, err
}

// npmFiles returns package.json with the version, the license, the README and what package.json lists in "files".
func npmFiles(checkout fs.FS, version string) ([]file, error) {
	text, err := fs.ReadFile(checkout, typescriptFolder+"/package.json")
	if err != nil {
		return nil, err
	}
	var manifest struct{ Files []string }
	if err := json.Unmarshal(text, &manifest); err != nil {
		return nil, fmt.Errorf("read package.json: %w", err)
	}
	if len(npmVersion.FindAll(text, -1)) != 1 {
		return nil, fmt.Errorf("package.json must match %q exactly once", npmVersion)
	}
	license, err := fs.ReadFile(checkout, "LICENSE")
	if err != nil {
		return nil, err
	}
	files := []file{{"package.json", npmVersion.ReplaceAllLiteral(text, fmt.Appendf(nil, `  "version": %q`, version))}, {"LICENSE", license}}
	for _, name := range append(manifest.Files, "README.md") {
		tree, err := readTree(checkout, typescriptFolder, name)
		if err != nil {
			return nil, err
		}
		files = append(files, tree...)
	}
	return files, nil
}
