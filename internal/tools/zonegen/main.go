// Command zonegen packs an installed time zone database into the archive that the programs contain.
//
//	go run ./internal/tools/zonegen /usr/share/zoneinfo internal/recurrence/zones.zip
package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: zonegen FOLDER ARCHIVE")
		os.Exit(2)
	}
	release, err := update(os.Args[1], os.Args[2])
	if err != nil {
		fmt.Fprintln(os.Stderr, "zonegen:", err)
		os.Exit(1)
	}
	fmt.Printf("%s has the time zones of release %s\n", os.Args[2], release)
}

// update replaces an archive with the zones of a folder, unless those are older. The archive's comment is their release.
func update(folder, archive string) (release string, _ error) {
	release, names, err := readIndex(filepath.Join(folder, "tzdata.zi"))
	if err != nil {
		return "", err
	}
	if present, err := zip.OpenReader(archive); err == nil {
		defer present.Close()
		if release < present.Comment {
			return "", fmt.Errorf("%s has release %s: want %s or later, so upgrade the package tzdata", folder, release, present.Comment)
		}
	}
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	for _, name := range names {
		if err := add(w, folder, name); err != nil {
			return "", err
		}
	}
	if err := w.SetComment(release); err != nil {
		return "", err
	}
	if err := w.Close(); err != nil {
		return "", err
	}
	return release, os.WriteFile(archive, packed.Bytes(), 0o644)
}

// readIndex returns the release of a database in the text form of zic, and the sorted names of its zones and links.
func readIndex(path string) (release string, names []string, _ error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", nil, err
	}
	for line := range strings.Lines(string(text)) {
		switch words := strings.Fields(line); {
		case len(words) < 3:
		case words[0] == "#" && words[1] == "version":
			release = words[2]
		case words[0] == "Z":
			names = append(names, words[1])
		case words[0] == "L":
			names = append(names, words[2])
		}
	}
	slices.Sort(names)
	return release, names, nil
}

func add(w *zip.Writer, folder, name string) error {
	data, err := os.ReadFile(filepath.Join(folder, name))
	if err != nil {
		return err
	}
	file, err := w.Create(name)
	if err == nil {
		_, err = file.Write(data)
	}
	return err
}
