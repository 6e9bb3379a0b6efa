package pebble

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/workpull/operator/workpull"
)

// Deleted bytes stay in Pebble's tables until a merge, and in its logs until they are overwritten. Once jobs were erased,
// no backup may have those bytes.

// purge merges all tables, unless it has done so since the last erasure. Commits go on meanwhile.
func (s *store) purge(ctx context.Context) error {
	var erasure string
	erased, err := s.get(idKey(tagRecord, workpull.ErasureKey), func(v []byte) error {
		erasure = string(v)
		return nil
	})
	if last := s.purged.Load(); err != nil || !erased || last != nil && *last == erasure {
		return err
	}
	if err := s.db.Compact(ctx, []byte{0}, []byte{0xff}, false); err != nil {
		return fmt.Errorf("remove the bytes of erased jobs, which needs room on the volume: %w", err)
	}
	s.purged.Store(&erasure)
	return nil
}

// trimLogs cuts the logs of a checkpoint after their last records. Pebble reuses logs, so old records follow those.
func trimLogs(fs vfs.FS, dir string) error {
	names, err := fs.List(dir)
	for _, name := range names {
		digits, isLog := strings.CutSuffix(name, ".log")
		if number, bad := strconv.ParseUint(digits, 10, 64); isLog && bad == nil && err == nil {
			err = trimLog(fs, fs.PathJoin(dir, name), uint32(number))
		}
	}
	return err
}

func trimLog(fs vfs.FS, path string, number uint32) error {
	f, err := fs.Open(path)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	var log []byte
	if err == nil {
		log = make([]byte, info.Size())
		_, err = io.ReadFull(f, log)
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if f, err = fs.Create(path, vfs.WriteCategoryUnspecified); err != nil {
		return err
	}
	_, err = f.Write(log[:eachRecord(log, 0, number, nil)])
	return errors.Join(err, f.Sync(), f.Close())
}
