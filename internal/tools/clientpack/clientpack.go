// Package clientpack packs the Python and TypeScript clients, for a release and for the tests that install them.
// It needs neither Python nor npm, and the same sources and version give the same bytes.
package clientpack

import (
	"io/fs"
	"path"
	"strings"
)

// Archive is a file that a package manager installs.
type Archive struct {
	Name string
	Data []byte
}

// A Packer packs one client of a checkout. The version is vX.Y.Z, with an optional pre-release.
type Packer func(checkout fs.FS, version string) (Archive, error)

// file is a member of an archive.
type file struct {
	name string
	data []byte
}

// readTree returns the file folder/name, or all files below it in lexical order, with names relative to the folder.
// It leaves out hidden files, editors' backups and Python's caches.
func readTree(checkout fs.FS, folder, name string) (files []file, err error) {
	err = fs.WalkDir(checkout, path.Join(folder, name), func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		ignored := strings.HasPrefix(entry.Name(), ".") || strings.HasSuffix(name, "~") || entry.Name() == "__pycache__"
		if ignored && entry.IsDir() {
			return fs.SkipDir
		}
		if ignored || entry.IsDir() {
			return nil
		}
		data, err := fs.ReadFile(checkout, name)
		files = append(files, file{strings.TrimPrefix(name, folder+"/"), data})
		return err
	})
	return files, err
}
