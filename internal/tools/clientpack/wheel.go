package clientpack

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"time"
)

const (
	pythonFolder = "client/python"
	wheelTag     = "py3-none-any"
)

// metadataFields has the field of a wheel's metadata for each key of pyproject.toml's table "project".
// An empty one is filled in another way.
var metadataFields = map[string]string{
	"name": "Name", "description": "Summary", "requires-python": "Requires-Python", "classifiers": "Classifier",
	"dependencies": "Requires-Dist", "version": "", "readme": "",
}

var (
	pythonPreRelease = regexp.MustCompile(`^(?:(a)lpha|(b)eta|(rc))\.?(0|[1-9][0-9]*)$`)
	pythonSegment    = regexp.MustCompile(`[a-z0-9]+`)
)

// Wheel packs the Python client.
func Wheel(checkout fs.FS, version string) (Archive, error) {
	version = pythonVersion(version)
	files, err := wheelFiles(checkout, version)
	if err != nil {
		return Archive{}, fmt.Errorf("pack %s: %w", pythonFolder, err)
	}
	var packed bytes.Buffer
	zw := zip.NewWriter(&packed)
	for _, f := range files {
		header := &zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: time.Date(1980, 1, 1, 0, 0, 0, 0, time.UTC)} // zip's earliest time
		header.SetMode(0o644)
		w, err := zw.CreateHeader(header)
		if err == nil {
			_, err = w.Write(f.data)
		}
		if err != nil {
			return Archive{}, fmt.Errorf("add %s to the wheel: %w", f.name, err)
		}
	}
	err = zw.Close()
	return Archive{"workpull-" + version + "-" + wheelTag + ".whl", packed.Bytes()}, err
}

// pythonVersion spells a version as PEP 440 wants it. A pre-release that has no spelling there becomes a local version.
func pythonVersion(version string) string {
	number, pre, found := strings.Cut(strings.ToLower(strings.TrimPrefix(version, "v")), "-")
	if !found {
		return number
	}
	if parts := pythonPreRelease.FindStringSubmatch(pre); parts != nil {
		return number + strings.Join(parts[1:], "")
	}
	return strings.TrimSuffix(number+".dev0+"+strings.Join(pythonSegment.FindAllString(pre, -1), "."), "+")
}

func wheelFiles(checkout fs.FS, version string) ([]file, error) {
	files, errTree := readTree(checkout, pythonFolder, "workpull")
	project, errProject := fs.ReadFile(checkout, pythonFolder+"/pyproject.toml")
	readme, errReadme := fs.ReadFile(checkout, pythonFolder+"/README.md")
	license, errLicense := fs.ReadFile(checkout, "LICENSE")
	fields, err := metadata(string(project))
	if err := errors.Join(errTree, errProject, errReadme, errLicense, err); err != nil {
		return nil, err
	}
	info := "workpull-" + version + ".dist-info/"
	files = append(files,
		file{info + "LICENSE", license},
		file{info + "METADATA", fmt.Appendf(nil, "Metadata-Version: 2.1\nVersion: %s\n%sDescription-Content-Type: text/markdown\n\n%s", version, fields, readme)},
		file{info + "WHEEL", []byte("Wheel-Version: 1.0\nGenerator: workpull\nRoot-Is-Purelib: true\nTag: " + wheelTag + "\n")},
	)
	var record []byte
	for _, f := range files {
		sum := sha256.Sum256(f.data)
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", f.name, base64.RawURLEncoding.EncodeToString(sum[:]), len(f.data))
	}
	return append(files, file{info + "RECORD", append(record, info+"RECORD,,\n"...)}), nil
}

// metadata translates the project's tables of pyproject.toml. It refuses a line that it cannot translate.
func metadata(project string) (string, error) {
	var fields strings.Builder
	table := ""
	for line := range strings.Lines(project) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "[") {
			table = line
			continue
		}
		if line == "" || line[0] == '#' || !strings.HasPrefix(table, "[project") {
			continue
		}
		key, text, _ := strings.Cut(line, " = ")
		if !strings.HasPrefix(text, "[") {
			text = "[" + text + "]"
		}
		var values []string
		field, known := metadataFields[key]
		switch readable := json.Unmarshal([]byte(text), &values) == nil; {
		case readable && table == "[project.optional-dependencies]":
			fmt.Fprintf(&fields, "Provides-Extra: %s\n", key)
			for _, value := range values {
				fmt.Fprintf(&fields, "Requires-Dist: %s; extra == %q\n", value, key)
			}
		case !readable || !known || table != "[project]":
			return "", fmt.Errorf("pyproject.toml has %q in %s: want a key of metadataFields, with a string or a list of strings on one line", line, table)
		case field != "":
			for _, value := range values {
				fmt.Fprintf(&fields, "%s: %s\n", field, value)
			}
		}
	}
	return fields.String(), nil
}
