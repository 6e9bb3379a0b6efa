// Package watch reports when source files in a folder and its subfolders change.
//
// This package is the operator's own, and is not meant for other programs.
package watch

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/fsnotify/fsnotify"
)

const (
	// quiet is how long the files must stay unchanged before they are reported. An editor saves in several steps.
	quiet = 200 * time.Millisecond
	// mostFolders bounds the watches, of which the system gives a user only so many.
	mostFolders = 10_000
	// mostOpenFiles bounds the files in watched folders if each needs a descriptor. Local mode needs the others.
	mostOpenFiles = 8000
)

var sources = strings.Fields(".py .js .mjs .cjs .jsx .ts .mts .cts .tsx .go .rb .php .sh")

// IsSource reports whether a file is source code. Other files do not count by default, because handlers write files too.
func IsSource(file string) bool { return slices.Contains(sources, filepath.Ext(file)) }

// Options say which files count.
type Options struct {
	// Folder is watched with its subfolders, except hidden ones and those of installed packages.
	Folder string
	// Also has folders and patterns that count beside source code. A pattern without a slash matches a name in any subfolder.
	// Other paths start at Folder, and may lead out of it.
	Also []string
	// OpensFiles is true on systems such as macOS, where a watch opens each file of its folder.
	OpensFiles bool
	// Files count whatever their name is, and may be anywhere.
	Files []string
	// Skip is a subfolder that is not watched.
	Skip string
}

// Watcher follows the files.
type Watcher struct {
	options  Options // with absolute paths
	events   *fsnotify.Watcher
	patterns []pattern
	folders  map[string]int // the watched folders, with the number of their files when the watch began
	files    int            // the sum of those numbers
	// Unmatched has the entries of Also that selected no file at the start.
	Unmatched []string
	touched   map[string]bool // the files that had an event since the last report
	// contents has the digest of each file that was reported. A command that builds its program writes the same
	// files at each start, which must not lead to another restart.
	contents map[string][sha256.Size]byte
}

// New starts to collect changes. The caller must call Close.
func New(o Options) (w *Watcher, err error) {
	w = &Watcher{options: o, folders: map[string]int{}, touched: map[string]bool{}, contents: map[string][sha256.Size]byte{}}
	if w.events, err = fsnotify.NewWatcher(); err != nil {
		return nil, err
	}
	w.options.Folder, w.options.Skip, w.options.Files = Path(o.Folder), Path(o.Skip), nil
	err = w.addPatterns()
	for _, file := range o.Files {
		w.options.Files = append(w.options.Files, Path(file))
		_ = w.events.Add(filepath.Dir(Path(file))) // a program can be in a folder that the user may not list
	}
	if err != nil {
		w.Close()
		return nil, err
	}
	clear(w.touched)
	return w, nil
}

// addPatterns watches Folder, and the folders of the patterns that lead elsewhere.
func (w *Watcher) addPatterns() error {
	for _, given := range w.options.Also {
		p, err := parsePattern(w.options.Folder, given)
		if err != nil {
			return err
		}
		w.patterns = append(w.patterns, p)
	}
	if err := w.addFolder(w.options.Folder, true); err != nil {
		return err
	}
	for _, p := range w.patterns {
		if p.isFile() {
			w.options.Files = append(w.options.Files, filepath.Join(p.root, p.glob))
			_ = w.events.Add(p.root) // as for Files
			continue
		}
		if _, watched := w.folders[p.root]; !watched {
			if err := w.addFolder(p.root, true); err != nil {
				return err
			}
		}
		if !slices.ContainsFunc(slices.Collect(maps.Keys(w.touched)), p.matches) {
			w.Unmatched = append(w.Unmatched, p.given)
		}
	}
	return nil
}

// Path returns the path by which a file is reported.
func Path(file string) string {
	file, _ = filepath.Abs(file) // it fails only without a current folder, which the watch then reports
	if target, err := filepath.EvalSymlinks(file); err == nil {
		return target
	}
	return file
}

// Close ends the watches.
func (w *Watcher) Close() { _ = w.events.Close() }

// Next waits until files have changed, and returns their paths. After an error, some changes may go unnoticed.
func (w *Watcher) Next(ctx context.Context) ([]string, error) {
	var settled <-chan time.Time
	for {
		if settled == nil && len(w.touched) > 0 {
			settled = time.After(quiet)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case err := <-w.events.Errors:
			return nil, err
		case event := <-w.events.Events:
			if event.Op == fsnotify.Chmod { // indexers and backups cause these
				continue
			}
			if w.counts(event.Name) {
				w.touched[event.Name], settled = true, nil
			}
			if err := w.followFolder(event); err != nil {
				return nil, err
			}
		case <-settled:
			if changed := w.changed(); len(changed) > 0 {
				return changed, nil
			}
			settled = nil
		}
	}
}

// followFolder starts to watch a new folder, and stops watching a folder that was removed or renamed.
func (w *Watcher) followFolder(event fsnotify.Event) error {
	if event.Has(fsnotify.Remove) || event.Has(fsnotify.Rename) {
		w.files -= w.folders[event.Name]
		delete(w.folders, event.Name)
	}
	if _, watched := w.folders[filepath.Dir(event.Name)]; watched && event.Has(fsnotify.Create) {
		return w.addFolder(event.Name, false)
	}
	return nil
}

// addFolder watches a folder and its subfolders, and notes their files as touched. A named folder is not skipped.
func (w *Watcher) addFolder(folder string, named bool) error {
	return filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // it has gone, or the workers cannot read it either
			return nil //nolint:nilerr // the other folders are still watched
		case !entry.IsDir():
			if w.counts(path) {
				w.touched[path] = true
			}
			return nil
		case (!named || path != folder) && w.skips(path):
			return fs.SkipDir
		case len(w.folders) == mostFolders:
			return fmt.Errorf("%s has more than %d folders: want a smaller one, such as the folder of the worker's code", folder, mostFolders)
		}
		if err := w.noteFolder(path); err != nil {
			return err
		}
		switch err := w.events.Add(path); {
		case errors.Is(err, syscall.ENOSPC):
			return fmt.Errorf("the system allows no watch of %s: want a smaller folder, or a higher fs.inotify.max_user_watches", path)
		case err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission):
			return fmt.Errorf("%s: %w", path, err)
		}
		return nil
	})
}

func (w *Watcher) noteFolder(folder string) error {
	var entries []fs.DirEntry
	if w.options.OpensFiles {
		entries, _ = os.ReadDir(folder) // its watch then fails too
	}
	more := len(entries) - w.folders[folder]
	if w.files+more > mostOpenFiles {
		return fmt.Errorf("with %s, the watched folders have more than %d files: want data elsewhere, or in a folder whose name begins with a dot", folder, mostOpenFiles)
	}
	w.folders[folder], w.files = len(entries), w.files+more
	return nil
}

func (w *Watcher) skips(folder string) bool {
	name := filepath.Base(folder)
	_, err := os.Stat(filepath.Join(folder, "pyvenv.cfg")) // a virtual environment of Python can have any name
	return err == nil || folder == w.options.Skip || strings.HasPrefix(name, ".") ||
		slices.Contains([]string{"node_modules", "__pycache__", "site-packages", "vendor"}, name)
}

// counts reports whether a change of a file is reported.
func (w *Watcher) counts(file string) bool {
	_, watched := w.folders[filepath.Dir(file)]
	isSource := IsSource(file) && strings.HasPrefix(file, w.options.Folder+"/") && filepath.Base(file)[0] != '.'
	return slices.Contains(w.options.Files, file) ||
		watched && (isSource || slices.ContainsFunc(w.patterns, func(p pattern) bool { return p.matches(file) }))
}

// changed returns the touched files, except those that are as they were at their last report.
func (w *Watcher) changed() (files []string) {
	for _, file := range slices.Sorted(maps.Keys(w.touched)) {
		now := digest(file)
		if before, known := w.contents[file]; !known || before != now {
			w.contents[file], files = now, append(files, file)
		}
	}
	clear(w.touched)
	return files
}

// digest returns zeros for what is not a readable file.
func digest(path string) (sum [sha256.Size]byte) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return sum
	}
	file, err := os.Open(path)
	if err != nil {
		return sum
	}
	defer file.Close()
	hash := sha256.New()
	_, _ = io.Copy(hash, file) // a part of the file differs from the whole
	return [sha256.Size]byte(hash.Sum(nil))
}
