package pebble

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

// FuzzArchive checks that a changed archive is refused or gives the same files, and never more than it announces.
func FuzzArchive(f *testing.F) {
	fs := vfs.NewMem()
	file, err := fs.Create("/1.log", vfs.WriteCategoryUnspecified)
	require.NoError(f, err)
	_, err = file.Write([]byte("jobs"))
	require.NoError(f, errors.Join(err, file.Close()))
	var plain, packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, err = writeArchive(io.MultiWriter(&plain, packer), fs, "/", BackupInfo{})
	require.NoError(f, errors.Join(err, packer.Close()))
	f.Add(plain.Bytes())
	f.Add(packed.Bytes())
	f.Fuzz(func(t *testing.T, data []byte) {
		var names []string
		var saved bytes.Buffer
		r, err := openArchive(bytes.NewReader(data))
		if err == nil {
			err = r.files(func(name string, content io.Reader) error {
				require.True(t, filepath.IsLocal(name), name)
				names = append(names, name)
				_, err := saved.ReadFrom(content)
				return err
			})
			require.LessOrEqual(t, int64(saved.Len()), r.index.Bytes)
		}
		if err != nil {
			kinds := []error{ErrEmptyArchive, ErrNotArchive, ErrDamagedArchive, ErrFormat}
			require.True(t, slices.ContainsFunc(kinds, func(kind error) bool { return errors.Is(err, kind) }), err)
			return
		}
		require.Equal(t, []string{"1.log"}, names)
		require.Equal(t, "jobs", saved.String())
	})
}

// FuzzRows checks that a row is corrupt, or survives a round trip. A restored store can hold any row.
func FuzzRows(f *testing.F) {
	f.Add(header{1, 300, time.Hour}.encode())
	f.Add(completed{1, 2, finish{3, 4, true, "digest"}}.encode())
	f.Add((&marks{options: &bitset{1}}).encode())
	f.Add([]byte("\x00\x06digest\x03a/bbody"))
	f.Add([]byte("\x03a/bbody"))
	f.Fuzz(func(t *testing.T, row []byte) {
		requireRoundTrip(t, row, decodeHeader)
		requireRoundTrip(t, row, decodeCompleted)
		requireRoundTrip(t, row, decodeFinish)
		requireRoundTrip(t, row, decodeMarks)
		if p, err := decodePayload(row); !errors.Is(err, ErrCorrupt) {
			require.Less(t, len(p.TypeURL())+p.Size(), len(row))
		}
	})
}

func requireRoundTrip[T interface{ encode() []byte }](t *testing.T, row []byte, decode func([]byte) (T, error)) {
	t.Helper()
	if value, err := decode(row); !errors.Is(err, ErrCorrupt) {
		again, err := decode(value.encode())
		require.NoError(t, err)
		require.Equal(t, value.encode(), again.encode())
	}
}
