package pebble

import "github.com/cockroachdb/pebble/v2/vfs"

const (
	zerosAhead  = 128 << 10 // bytes
	smallCommit = 4 << 10   // bytes; for a larger one, writing its place twice costs more than it saves
)

// zeroedLog is a new log that is filled with zeros ahead of its small commits. A sync then need not store a new size of
// the file, which is a write of its own. Readers take the zeros for the log's end, like the rest of a log that is reused.
type zeroedLog struct {
	vfs.File
	written, synced, zeroed int64 // offsets
}

func (f *zeroedLog) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	f.written += int64(n)
	return n, err
}

func (f *zeroedLog) SyncData() error {
	if f.written > f.zeroed && f.written-f.synced <= smallCommit {
		_, _ = f.WriteAt(make([]byte, zerosAhead), f.written) // a full volume may still take the next record
		f.zeroed = f.written + zerosAhead
	}
	f.synced = f.written
	return f.File.SyncData()
}
