package main

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestTheArchiveHasZonesAndLinksAndNeverGetsOlder(t *testing.T) {
	installed := func(release string) string {
		folder := t.TempDir()
		require.NoError(t, os.CopyFS(folder, fstest.MapFS{
			"tzdata.zi":  {Data: []byte("# version " + release + "\nZ Asia/Tokyo 9 - JST\nL Asia/Tokyo Japan\n")},
			"Asia/Tokyo": {Data: []byte(release)}, "Japan": {Data: []byte(release)}, "localtime": {},
		}))
		return folder
	}
	archive := filepath.Join(t.TempDir(), "zones.zip")
	for _, release := range []string{"2026f", "2027a"} {
		_, err := update(installed(release), archive)
		require.NoError(t, err)
	}
	_, err := update(installed("2026g"), archive)
	require.ErrorContains(t, err, "want 2027a or later")

	packed, err := zip.OpenReader(archive)
	require.NoError(t, err)
	defer packed.Close()
	require.Len(t, packed.File, 2)
	data, err := fs.ReadFile(packed, "Japan")
	require.NoError(t, err)
	require.Equal(t, []string{"2027a", "2027a"}, []string{packed.Comment, string(data)})
}
