// Package manifest reads Producers, WorkerPools and WorkerBudgets from files, with the Secrets and ConfigMaps that they refer to.
//
// This package is the operator's own, and is not meant for other programs.
package manifest

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	yamltree "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// maxFileBytes is the size of the largest file that is read.
const maxFileBytes = 8 << 20

// mostWarnings keeps the cause of an error readable.
const mostWarnings = 5

// lineEnds are those of YAML other than a line feed. The library splits documents at line feeds only.
var lineEnds = regexp.MustCompile(`\r\n?`)

// Read reads files and folders as `kubectl apply -f` does. The path "-" is stdin. All objects of the
// result are valid and have their defaults and a namespace.
func Read(paths []string, stdin io.Reader) (*Set, error) {
	s := newSet()
	if err := s.readAll(paths, stdin); err != nil {
		for _, warning := range s.Warnings { // it is the likely cause
			err = fmt.Errorf("%s\n%w", warning, err)
		}
		return nil, err
	}
	return s, nil
}

func (s *Set) readAll(paths []string, stdin io.Reader) error {
	for _, path := range paths {
		if err := s.readPath(path, stdin); err != nil {
			return err
		}
	}
	if len(s.Producers) == 0 && len(s.Pools) == 0 {
		return fmt.Errorf("found no Producer in %s: want a manifest with kind: Producer and apiVersion: workpull.dev/v1alpha1 (subfolders are not read)", strings.Join(paths, ", "))
	}
	return errors.Join(s.setNamespace(), s.checkReferences())
}

func (s *Set) readPath(path string, stdin io.Reader) error {
	if path == "-" {
		return s.read("stdin", stdin)
	}
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return s.readFile(path)
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		name, extension := entry.Name(), filepath.Ext(entry.Name())
		switch {
		// Editors and macOS leave hidden files with the extension of the original.
		case entry.IsDir(), strings.HasPrefix(name, "."), !slices.Contains([]string{".yaml", ".yml", ".json"}, extension):
		case name == "kustomization"+extension:
			s.Ignored = append(s.Ignored, name)
		default:
			if err := s.readFile(filepath.Join(path, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Set) readFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	s.Files = append(s.Files, path)
	return s.read(path, file)
}

func (s *Set) read(name string, from io.Reader) error {
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(from, unicode.BOMOverride(transform.Nop)), maxFileBytes+1))
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	if len(text) > maxFileBytes {
		return fmt.Errorf("%s is too large: want at most %d MiB", name, maxFileBytes>>20)
	}
	text = lineEnds.ReplaceAll(text, []byte("\n"))
	documents, err := split(text)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	size, lines := 0, lineCounter{rest: text}
	for i, document := range documents {
		before := lines.before(document)
		if line := secondObject(document); line > 0 && len(s.Warnings) < mostWarnings {
			s.Warnings = append(s.Warnings, fmt.Sprintf("%s: line %d begins another object, which replaces the one before it: put a line with --- between them.", name, before+line))
		}
		if size += expandedSize(document); size > maxFileBytes {
			return fmt.Errorf("%s is too large with its YAML aliases expanded: want at most %d MiB", name, maxFileBytes>>20)
		}
		origin := name
		if len(documents) > 1 {
			origin = fmt.Sprintf("%s, document %d", name, i+1)
		}
		value, err := parse(document, before)
		if err == nil {
			err = checkPayloads(document, before)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := s.add(origin, value); err != nil {
			return fmt.Errorf("%s: %w", origin, err)
		}
	}
	return nil
}

// split returns the documents of a JSON or YAML stream.
func split(text []byte) ([][]byte, error) {
	values := json.NewDecoder(bytes.NewReader(text))
	documents, err := collect(func() ([]byte, error) {
		var value json.RawMessage
		err := values.Decode(&value)
		return value, err
	})
	if err == nil {
		return documents, nil
	}
	return collect(utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))).Read)
}

func collect(next func() ([]byte, error)) (documents [][]byte, err error) {
	for {
		document, err := next()
		if errors.Is(err, io.EOF) {
			return documents, nil
		}
		if err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}
}

// expandedSize estimates the bytes of a document with its aliases expanded, without expanding them. The library
// bounds the number of values that aliases repeat, but not their length. It may return 0 without aliases.
func expandedSize(document []byte) int {
	var root yamltree.Node
	if !bytes.ContainsRune(document, '&') || yamltree.Unmarshal(document, &root) != nil { // parse reports the error
		return 0
	}
	anchored := map[*yamltree.Node]int{}
	var measure func(*yamltree.Node) int
	measure = func(n *yamltree.Node) int {
		size := len(n.Value) + anchored[n.Alias]
		for _, child := range n.Content {
			size = min(size+measure(child), maxFileBytes+1)
		}
		if n.Anchor != "" {
			anchored[n] = size
		}
		return size
	}
	return measure(&root)
}

// parse reads a document. Its error counts lines as the file does, which has linesBefore before the document.
func parse(document []byte, linesBefore int) (value any, err error) {
	if !json.Valid(document) {
		text := document
		if document, err = yaml.YAMLToJSON(text); err != nil {
			text = append(bytes.Repeat([]byte("\n"), linesBefore), text...)
			_, inFile := yaml.YAMLToJSON(text)
			return nil, withRemedy(cmp.Or(inFile, err))
		}
	}
	err = utiljson.Unmarshal(document, &value)
	return value, err
}
