package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

func TestTheSizeOfAnEphemeralVolume(t *testing.T) {
	const mib, disk = 1 << 20, 100_000
	// The store takes 4 MiB: a table, a log, a copy of that, and a table that only the backup still has.
	files := vfs.NewMem()
	require.NoError(t, files.MkdirAll("/q", 0o755))
	require.NoError(t, files.MkdirAll("/q.backup/token", 0o755))
	for _, name := range []string{"/q/2.sst", "/q/3.log", "/q.backup/token/1.sst", "/q.backup/token/3.log"} {
		f, err := files.Create(name, vfs.WriteCategoryUnspecified)
		require.NoError(t, err)
		_, err = f.Write(make([]byte, mib))
		require.NoError(t, err)
	}
	require.NoError(t, files.Link("/q/2.sst", "/q.backup/token/2.sst"))

	for name, c := range map[string]struct{ limit, nodeFree, size, free uint64 }{ // in MiB
		"a limit leaves room for logs":        {1000, 50_000, 900, 896},
		"the node keeps its share":            {disk, 20_000, 5004, 5000},
		"a nearly full node grants the least": {disk, 5000, 256, 252},
		"a limit below the least":             {100, 5000, 90, 86},
		"a full node grants what it has":      {disk, 10, 14, 10},
	} {
		s := settings{fs: files, ephemeral: c.limit * mib}
		got, err := s.ephemeralUsage("/q", vfs.DiskUsage{TotalBytes: disk * mib, AvailBytes: c.nodeFree * mib})
		require.NoError(t, err)
		require.Equal(t, vfs.DiskUsage{TotalBytes: c.size * mib, UsedBytes: 4 * mib, AvailBytes: c.free * mib}, got, name)
	}
}
