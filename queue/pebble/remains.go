package pebble

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// remains reads the tables and the logs of a damaged store. It needs no manifest, and passes over what it cannot read.
type remains struct {
	files   []namedFile     // the tables, and then the logs
	damaged map[string]bool // by name
}

type namedFile struct {
	vfs.File
	name string
}

// Close does nothing, because a file is read several times.
func (namedFile) Close() error { return nil }

// write is one change of a row. It is valid only until the next one.
type write struct {
	kind       pebble.InternalKeyKind
	key, value []byte // the value of a deleted range is its end
	order      uint64 // Pebble's sequence number; zero for the oldest writes
	inLog      bool
}

func (w *write) sets() bool {
	return w.kind == pebble.InternalKeyKindSet || w.kind == pebble.InternalKeyKindSetWithDelete
}

// openRemains opens all files at once, so that they stay readable if a producer deletes them.
func openRemains(fs vfs.FS, dir string, names []string) (*remains, error) {
	r := &remains{damaged: map[string]bool{}}
	for _, wanted := range []func(string) bool{isTable, isLog} {
		for _, name := range slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !wanted(name) }) {
			f, err := fs.Open(fs.PathJoin(dir, name))
			if err != nil {
				return nil, errors.Join(err, r.close())
			}
			r.files = append(r.files, namedFile{f, name})
		}
	}
	return r, nil
}

func (r *remains) close() (err error) {
	for _, f := range r.files {
		err = errors.Join(err, f.File.Close())
	}
	return err
}

// each calls visit with each readable write, in some cases twice.
func (r *remains) each(ctx context.Context, visit func(*write)) error {
	for _, f := range r.files {
		read := readTable
		if isLog(f.name) {
			read = readLog
		}
		if !read(f, visit) {
			r.damaged[f.name] = true
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// readTable reports whether the table is whole. It reads up to the first damaged block, and then from the end.
func readTable(f namedFile, visit func(*write)) bool {
	options := new(pebble.Options)
	options.EnsureDefaults()
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return false
	}
	table, err := sstable.NewReader(context.Background(), readable, options.MakeReaderOptions())
	if err != nil {
		return false
	}
	defer table.Close()
	rows, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return false
	}
	defer rows.Close()
	whole := readDeletedRanges(table, visit)
	first, next := rows.First, rows.Next
	for range 2 {
		for row := first(); row != nil; row = next() {
			value, _, err := row.Value(nil)
			if whole = whole && err == nil; err == nil {
				visit(&write{kind: row.Kind(), key: row.K.UserKey, value: value, order: uint64(row.SeqNum())})
			}
		}
		if rows.Error() == nil {
			break
		}
		whole, first, next = false, rows.Last, rows.Prev
	}
	return whole
}

func readDeletedRanges(table *sstable.Reader, visit func(*write)) bool {
	ranges, err := table.NewRawRangeDelIter(context.Background(), sstable.NoFragmentTransforms, sstable.NoReadEnv)
	if err != nil || ranges == nil {
		return err == nil
	}
	defer ranges.Close()
	deleted, err := ranges.First()
	for ; deleted != nil; deleted, err = ranges.Next() {
		visit(&write{kind: pebble.InternalKeyKindRangeDelete, key: deleted.Start, value: deleted.End, order: uint64(deleted.LargestSeqNum())})
	}
	return err == nil
}

// readLog reports whether the log is whole as far as it shows. It goes on at the next commit after a damaged one.
func readLog(f namedFile, visit func(*write)) bool {
	number, _ := strconv.ParseUint(strings.TrimSuffix(f.name, ".log"), 10, 64) // another name has no chunks
	info, err := f.Stat()
	if err != nil {
		return false
	}
	log, err := io.ReadAll(io.NewSectionReader(f, 0, info.Size()))
	whole := err == nil
	for at := 0; ; whole = false {
		at = eachRecord(log, at, uint32(number), func(batch []byte) {
			header, _ := batchrepr.ReadHeader(batch) // a record has passed its checksum
			for n, rows := uint64(0), batchrepr.Read(batch); ; n++ {
				kind, key, value, ok, _ := rows.Next()
				if !ok {
					return
				}
				visit(&write{kind, key, value, uint64(header.SeqNum) + n, true})
			}
		})
		if at = laterRecord(log, at, uint32(number)); at == 0 {
			return whole
		}
	}
}
