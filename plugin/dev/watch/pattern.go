package watch

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// pattern selects files below a folder. If it matches a folder, it selects all files below that.
type pattern struct {
	given, root, glob string
}

// parsePattern reads the name of a folder or a file, a pattern of paths, or a pattern of names in any subfolder of folder.
func parsePattern(folder, given string) (pattern, error) {
	if given == "" || !doublestar.ValidatePattern(given) {
		return pattern{}, fmt.Errorf("%q is not a pattern: want a folder, or a pattern such as '*.html' or '../shared/**/*.{py,txt}'", given)
	}
	from := func(path string) string {
		if !filepath.IsAbs(path) {
			path = filepath.Join(folder, path)
		}
		return Path(path)
	}
	if info, err := os.Stat(from(given)); err == nil && info.IsDir() {
		return pattern{given, from(given), "*"}, nil
	}
	if !strings.Contains(given, "/") {
		return pattern{given, folder, "**/" + given}, nil
	}
	base, glob := doublestar.SplitPattern(filepath.Clean(given))
	return pattern{given, from(base), glob}, nil
}

// matches reports whether the pattern selects a file. As in a shell, only a pattern that begins with a dot matches a
// hidden file, such as an editor's lock.
func (p pattern) matches(file string) bool {
	path, err := filepath.Rel(p.root, file)
	if err != nil || path == "." || !filepath.IsLocal(path) || filepath.Base(file)[0] == '.' && filepath.Base(p.glob)[0] != '.' {
		return false
	}
	return doublestar.MatchUnvalidated(p.glob, path) || doublestar.MatchUnvalidated(p.glob+"/**", path)
}

// isFile reports whether the pattern names one file that exists, so that the rest of its folder needs no watch.
func (p pattern) isFile() bool {
	info, err := os.Stat(filepath.Join(p.root, p.glob))
	return err == nil && info.Mode().IsRegular()
}
