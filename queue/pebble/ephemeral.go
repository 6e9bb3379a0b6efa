package pebble

import (
	"errors"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// No write to an emptyDir fails when it grows too large. The kubelet evicts the pod instead, and deletes its jobs.
// So the store behaves as if it had a smaller volume.
const (
	// podShare is the part of the pod's limit that is left for its containers' logs and other files.
	podShare = 10
	// nodeFree is the percentage of a node's disk that stays free. By default, evictions begin below 10%, and
	// below 15% where the images share the disk.
	nodeFree = 15
	// leastEphemeral is the size in bytes that a nearly full node still grants. Its kubelet has admitted the pod, so it
	// may have lower thresholds, as in clusters on a developer's machine.
	leastEphemeral = 256 << 20
	// ephemeralCopies is the multiple of its size that a commit needs. It is written to a log and to a table, and the
	// table of the commit before it may be unwritten.
	ephemeralCopies = 3
)

// WithEphemeralLimit keeps a store in a pod's emptyDir from causing the pod's eviction. The store stays below the
// pod's ephemeral-storage limit, in bytes. It also leaves 15% of the disk free, but may always take 256 MiB.
// Zero means that the store has a volume of its own.
func WithEphemeralLimit(bytes uint64) Option { return func(s *settings) { s.ephemeral = bytes } }

// ephemeralUsage returns the part of the node's disk that the store in dir may use, as a volume.
func (s settings) ephemeralUsage(dir string, node vfs.DiskUsage) (vfs.DiskUsage, error) {
	tables := map[string]bool{}
	own, err := s.bytesIn(dir, tables)
	backup, backupErr := s.bytesIn(dir+backupSuffix, tables)
	used := own + backup
	size := max(leastEphemeral, above(node.AvailBytes+used, node.TotalBytes/100*nodeFree))
	size = min(size, node.AvailBytes+used, s.ephemeral-s.ephemeral/podShare)
	return vfs.DiskUsage{TotalBytes: size, UsedBytes: used, AvailBytes: above(size, used)}, errors.Join(err, backupErr)
}

// above returns by how much a exceeds b, or 0.
func above(a, b uint64) uint64 { return a - min(a, b) }

// bytesIn returns the size of the files below a path, which may be removed meanwhile. It skips the tables
// that it has seen, because those of a checkpoint are hard links.
func (s settings) bytesIn(path string, seen map[string]bool) (uint64, error) {
	info, err := s.fs.Stat(path)
	if err != nil {
		return 0, unlessRemoved(err)
	}
	if !info.IsDir() {
		name := s.fs.PathBase(path)
		if seen[name] {
			return 0, nil
		}
		seen[name] = strings.HasSuffix(name, ".sst")
		return uint64(info.Size()), nil
	}
	names, err := s.fs.List(path)
	var sum uint64
	for _, name := range names {
		bytes, err := s.bytesIn(s.fs.PathJoin(path, name), seen)
		if err != nil {
			return 0, err
		}
		sum += bytes
	}
	return sum, unlessRemoved(err)
}

func unlessRemoved(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
