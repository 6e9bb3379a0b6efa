package release

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// noticesFile has the licenses and notices of the libraries in a program. Most licenses require them beside each copy.
const noticesFile = "NOTICES"

var legalFile = regexp.MustCompile(`(?i)^(licen[sc]e|copying|notice)([-_][\w.-]+|\.md|\.txt|\.mit|\.bsd)?$`)

// notices returns the content of noticesFile for the program of a package.
func (b builder) notices(ctx context.Context, p platform, pkg string) ([]byte, error) {
	const format = `{{with .Module}}{{.Path}} {{.Version}}|{{.Dir}}{{end}}`
	listed, err := output(ctx, b.goCommand(ctx, p, pkg, "list", "-deps", "-f", format))
	if err != nil {
		return nil, fmt.Errorf("list the libraries of %s: %w", pkg, err)
	}
	var text bytes.Buffer
	text.WriteString("This program includes Go's standard library (https://go.dev/LICENSE) and the libraries below.\n")
	for _, line := range slices.Compact(slices.Sorted(strings.Lines(string(listed)))) {
		library, folder, _ := strings.Cut(strings.TrimSpace(line), "|")
		if library == "" || strings.HasPrefix(library, module+" ") || strings.HasPrefix(library, module+"/") {
			continue
		}
		if err := appendLegalFiles(&text, library, folder); err != nil {
			return nil, fmt.Errorf("read the license of %s: %w", library, err)
		}
	}
	return text.Bytes(), nil
}

func appendLegalFiles(text *bytes.Buffer, library, folder string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return err
	}
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool {
		return e.IsDir() || !legalFile.MatchString(e.Name()) || filepath.Ext(e.Name()) == ".go"
	})
	if len(entries) == 0 {
		return fmt.Errorf("%s has no file such as LICENSE", folder)
	}
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		if err != nil {
			return err
		}
		fmt.Fprintf(text, "\n==== %s: %s ====\n\n%s", library, entry.Name(), data)
	}
	return nil
}
