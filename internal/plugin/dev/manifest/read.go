// Package manifest reads Producers, WorkerPools and WorkerBudgets from files, with the Secrets and ConfigMaps that they refer to.
package manifest

import (
	"bufio"
	"bytes"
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

// lineEnds are those of YAML other than a line feed. The library splits documents at line feeds only.
var lineEnds = regexp.MustCompile(`\r\n?`)

// Read reads files and folders as `kubectl apply -f` does. The path "-" is stdin. All objects of the
// result are valid and have their defaults and a namespace.
func Read(paths []string, stdin io.Reader) (*Set, error) {
	s := &Set{origins: map[key]string{}, values: map[key][]source{}}
	for _, path := range paths {
		if err := s.readPath(path, stdin); err != nil {
			return nil, err
		}
	}
	if len(s.Producers) == 0 && len(s.Pools) == 0 {
		return nil, fmt.Errorf("found no Producer in %s: want a manifest with kind: Producer and apiVersion: workpull.dev/v1alpha1 (subfolders are not read)", strings.Join(paths, ", "))
	}
	if err := errors.Join(s.setNamespace(), s.checkReferences()); err != nil {
		return nil, err
	}
	return s, nil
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
	documents, err := split(lineEnds.ReplaceAll(text, []byte("\n")))
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	size := 0
	for i, document := range documents {
		if size += expandedSize(document); size > maxFileBytes {
			return fmt.Errorf("%s is too large with its YAML aliases expanded: want at most %d MiB", name, maxFileBytes>>20)
		}
		origin := name
		if len(documents) > 1 {
			origin = fmt.Sprintf("%s, document %d", name, i+1)
		}
		value, err := parse(document)
		if err == nil {
			err = s.add(origin, value)
		}
		if err != nil {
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

func parse(document []byte) (value any, err error) {
	if !json.Valid(document) {
		text := document
		if document, err = yaml.YAMLToJSON(text); err != nil {
			return nil, explainSyntax(text, err)
		}
	}
	err = utiljson.Unmarshal(document, &value)
	return value, err
}

// pasted are the usual causes of a syntax error that an editor does not show, or that the parser does not name.
var pasted = []struct {
	pattern *regexp.Regexp
	remedy  string
}{
	{regexp.MustCompile(`(?m)^ *\t`), "is indented with a tab: use spaces"},
	{regexp.MustCompile(`(?m)(^ *|:|- ?)[\x{a0}\x{2007}\x{202f}\x{3000}]`), "has a no-break or wide space: use a plain space"},
	{regexp.MustCompile("(?m)^```"), "is a fence of Markdown: remove it"},
}

// explainSyntax adds a probable cause to the parser's error.
func explainSyntax(document []byte, err error) error {
	for _, cause := range pasted {
		if at := cause.pattern.FindIndex(document); at != nil {
			return fmt.Errorf("%w (line %d %s)", err, bytes.Count(document[:at[0]], []byte("\n"))+1, cause.remedy)
		}
	}
	return err
}
