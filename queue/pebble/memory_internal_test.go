package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

// sizedFS is a volume of a size, in bytes.
type sizedFS struct {
	vfs.FS
	size uint64
}

func (f sizedFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{TotalBytes: f.size}, nil
}

func TestASmallVolumeLowersTheMemoryUnlessItWasSet(t *testing.T) {
	for name, c := range map[string]struct {
		option       Option
		volume, want uint64
	}{
		"set, on a small volume":     {WithMemory(16 << 20), 128 << 20, 16 << 20},
		"bounded, on a small volume": {WithMaxMemory(16 << 20), 128 << 20, 2 << 20},
		"bounded, on a large volume": {WithMaxMemory(16 << 20), 1 << 40, 16 << 20},
	} {
		s := &store{settings: settings{fs: sizedFS{size: c.volume}}}
		c.option(&s.settings)
		require.NoError(t, s.sizeMemtables())
		require.Equal(t, c.want, s.memory, name)
	}
}
