package pebble

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// After a crash, a log or a manifest can end anywhere, so Pebble takes a short one for whole. A store that is closed
// therefore gets a seal, which describes each of its files. The next open compares them, and then removes the seal.
const (
	sealName = "workpull-closed.json.gz"
	// summedTables bounds the bytes of tables that a close and an open read. Further tables are compared by their sizes,
	// and Pebble checks each of their blocks when it reads that.
	summedTables = 256 << 20
	maxSeal      = 64 << 20
)

type seal struct {
	Files map[string]sealedFile `json:"files"`
	// Jobs has the sequences of the unfinished jobs, for a salvage: ascending, and each as a varint of its distance to the
	// one before. It is nil if they are not known.
	Jobs []byte `json:"jobs"`
	// Records is the number of the records, for a salvage.
	Records uint64 `json:"records,omitempty"`
}

type sealedFile struct {
	Size int64   `json:"size"`
	CRC  *uint32 `json:"crc,omitempty"`
}

func isTable(name string) bool { return strings.HasSuffix(name, ".sst") }
func isLog(name string) bool   { return strings.HasSuffix(name, ".log") }

// writeSeal seals a store that Pebble has closed without an error.
func (s settings) writeSeal(dir string, jobs []byte, records uint64) error {
	entries, err := listStore(s.fs, dir)
	if err != nil {
		return err
	}
	all, budget := seal{map[string]sealedFile{}, jobs, records}, int64(summedTables)
	for _, e := range entries {
		file := sealedFile{Size: e.size}
		if isTable(e.name) {
			budget -= e.size
		}
		if !isTable(e.name) || budget >= 0 {
			sum, err := checksum(s.fs, s.fs.PathJoin(dir, e.name))
			if err != nil {
				return err
			}
			file.CRC = &sum
		}
		all.Files[e.name] = file
	}
	f, err := s.fs.Create(s.fs.PathJoin(dir, sealName), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	zipped, _ := gzip.NewWriterLevel(f, gzip.BestSpeed) // the level is valid
	return errors.Join(json.NewEncoder(zipped).Encode(all), zipped.Close(), f.Sync(), f.Close(), s.syncDir(dir))
}

// seal only logs a failure, as on a full volume. The next open then treats the store like one after a crash.
func (s *store) seal() {
	var jobs []byte
	if s.giveBack.counted {
		jobs = []byte{}
		last := uint64(0)
		for _, n := range slices.Sorted(maps.Keys(s.spans)) {
			for m, sequence := s.spans[n], n*span; sequence < (n+1)*span; sequence++ {
				if m.present.has(sequence) && !m.confirmed.has(sequence) {
					jobs, last = appendNumber(jobs, sequence-last), sequence
				}
			}
		}
	}
	if err := s.writeSeal(s.disk.dir, jobs, s.tally.records); err != nil {
		s.log.Error(err, "Cannot note the sizes of the queue's files, so the next start may not notice a truncated one", "directory", s.dir)
	}
}

// unfinished returns the sequences of Jobs.
func (s seal) unfinished() (sequences []uint64) {
	for r, last := (reader{b: s.Jobs}), uint64(0); len(r.b) > 0 && !r.bad; {
		last += r.number()
		sequences = append(sequences, last)
	}
	return sequences
}

func checksum(fs vfs.FS, path string) (uint32, error) {
	f, err := fs.Open(path)
	if err != nil {
		return 0, err
	}
	sum := crc32.New(castagnoli)
	_, err = io.Copy(sum, f)
	return sum.Sum32(), errors.Join(err, f.Close())
}

// readSeal returns the seal of a store with these files, or one without files. A crash can leave a part of a seal.
// A program that knows no seals leaves an outdated one, beside the new OPTIONS or MANIFEST that each open writes.
func readSeal(fs vfs.FS, dir string, names []string) (found seal, err error) {
	if !slices.Contains(names, sealName) {
		return seal{}, nil
	}
	f, err := fs.Open(fs.PathJoin(dir, sealName))
	if err != nil {
		return seal{}, err
	}
	var text []byte
	zipped, damage := gzip.NewReader(f)
	if damage == nil {
		text, damage = io.ReadAll(io.LimitReader(zipped, maxSeal))
	}
	if err = f.Close(); err != nil || damage != nil || json.Unmarshal(text, &found) != nil {
		return seal{}, err
	}
	if slices.ContainsFunc(names, func(name string) bool {
		_, sealed := found.Files[name]
		return !sealed && (strings.HasPrefix(name, "OPTIONS-") || strings.HasPrefix(name, "MANIFEST-"))
	}) {
		return seal{}, nil
	}
	return found, nil
}

// check returns ErrCorrupt for a file that differs from the seal.
func (f sealedFile) check(fs vfs.FS, path string) error {
	info, err := fs.Stat(path)
	switch {
	case unlessRemoved(err) != nil:
		return err
	case err != nil:
		return fmt.Errorf("%w: %s is missing", ErrCorrupt, fs.PathBase(path))
	case info.Size() != f.Size:
		return fmt.Errorf("%w: %s has %d bytes, and had %d when the queue was closed", ErrCorrupt, info.Name(), info.Size(), f.Size)
	case f.CRC == nil:
		return nil
	}
	sum, err := checksum(fs, path)
	if err == nil && sum != *f.CRC {
		return fmt.Errorf("%w: %s has changed since the queue was closed", ErrCorrupt, info.Name())
	}
	return err
}

// checkWhole refuses a folder that Pebble would open with fewer jobs. It changes nothing unless it returns nil, and
// then removes the seal.
func (s settings) checkWhole(dir string) error {
	names, err := s.fs.List(dir)
	if err != nil {
		return err
	}
	sealed, err := readSeal(s.fs, dir, names)
	if err != nil {
		return err
	}
	for name, file := range sealed.Files {
		if err := file.check(s.fs, s.fs.PathJoin(dir, name)); err != nil {
			return err
		}
	}
	if err := errors.Join(checkParts(names), checkTail(s.fs, dir)); err != nil || !slices.Contains(names, sealName) {
		return err
	}
	return errors.Join(s.fs.Remove(s.fs.PathJoin(dir, sealName)), s.syncDir(dir))
}

// checkParts refuses a store that lacks a kind of file. Without the marker of its manifest, Pebble would create a new
// store, and delete the tables.
func checkParts(names []string) error {
	has := func(prefix string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, prefix) })
	}
	tables, logs := slices.ContainsFunc(names, isTable), slices.ContainsFunc(names, isLog)
	switch {
	case (tables || logs) && !has("marker.manifest."):
		return fmt.Errorf("%w: the file marker.manifest.* is missing", ErrCorrupt)
	case tables && !has("marker.format-version."):
		return fmt.Errorf("%w: the file marker.format-version.* is missing", ErrCorrupt)
	case (tables || has("OPTIONS-")) && !logs:
		return fmt.Errorf("%w: the write-ahead log, *.log, is missing", ErrCorrupt)
	}
	return nil
}
