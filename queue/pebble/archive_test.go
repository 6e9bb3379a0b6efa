package pebble_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
)

// member is an entry of a tar file.
type member struct {
	tar.Header
	content []byte
}

func plainFile(name, content string) member {
	return member{tar.Header{Typeflag: tar.TypeReg, Name: name}, []byte(content)}
}

func untar(t *testing.T, archive []byte) (members []member) {
	t.Helper()
	for r := tar.NewReader(bytes.NewReader(archive)); ; {
		header, err := r.Next()
		if errors.Is(err, io.EOF) {
			return members
		}
		require.NoError(t, err)
		content, err := io.ReadAll(r)
		require.NoError(t, err)
		members = append(members, member{*header, content})
	}
}

func tarOf(t *testing.T, members ...member) []byte {
	t.Helper()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for _, m := range members {
		m.Size = int64(len(m.content))
		require.NoError(t, w.WriteHeader(&m.Header))
		_, err := w.Write(m.content)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return b.Bytes()
}

// signed returns an archive of the members with the right checksum.
func signed(t *testing.T, members ...member) []byte {
	t.Helper()
	sum := sha256.New()
	for _, m := range members {
		fmt.Fprintf(sum, "%s %d\n%s", m.Name, len(m.content), m.content)
	}
	return tarOf(t, append(slices.Clone(members), plainFile("workpull-backup.sum", fmt.Sprintf("%x\n", sum.Sum(nil))))...)
}

func gzipped(t *testing.T, plain []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write(plain)
	require.NoError(t, errors.Join(err, w.Close()))
	return b.Bytes()
}

func TestRestoreRefusesBadInputAndLeavesNothing(t *testing.T) {
	good, _ := backupOf(t, 1, 60)
	all := untar(t, good)
	index, files := all[0], all[1:len(all)-1]
	after := func(m member) []byte { return signed(t, slices.Concat([]member{index, m}, files)...) }
	flipped := slices.Clone(good)
	flipped[bytes.Index(good, largest(t, files, ".sst").content[:64])+100] ^= 1
	rotten := untar(t, good)
	largest(t, rotten, ".sst").content[100] ^= 1
	future, _ := backupOf(t, 1, 1, pebble.WithFormat(5, nil))
	compressed := gzipped(t, good)

	for name, test := range map[string]struct {
		input []byte
		want  error
		says  string
	}{
		"nothing":            {nil, pebble.ErrEmptyArchive, "empty"},
		"text":               {[]byte("apiVersion: v1\n"), pebble.ErrNotArchive, "want a tar file"},
		"gzipped nothing":    {gzipped(t, nil), pebble.ErrEmptyArchive, "empty"},
		"gzipped twice":      {gzipped(t, compressed), pebble.ErrNotArchive, "gzipped twice"},
		"UTF-16":             {[]byte("\xff\xfew\x00o\x00r\x00k\x00"), pebble.ErrNotArchive, "UTF-16"},
		"CRLF":               {bytes.ReplaceAll(good, []byte("\n"), []byte("\r\n")), pebble.ErrDamagedArchive, "line endings"},
		"message first":      {slices.Concat([]byte("Defaulted container\n"), good), pebble.ErrNotArchive, `starts with "Defaulted container\n`},
		"cut in the header":  {good[:300], pebble.ErrDamagedArchive, "truncated"},
		"cut gzip early":     {compressed[:20], pebble.ErrDamagedArchive, "truncated"},
		"another tar":        {tarOf(t, plainFile("notes.txt", "x")), pebble.ErrNotArchive, `"notes.txt"`},
		"appended":           {slices.Concat(good, good), pebble.ErrNotArchive, "several backups"},
		"appended gzip":      {slices.Concat(compressed, compressed), pebble.ErrNotArchive, "several backups"},
		"appended with log":  {slices.Concat(good, []byte("Wrote a backup.\n"), good), pebble.ErrNotArchive, "several backups"},
		"no queue":           {signed(t, index, plainFile("notes.txt", "x")), pebble.ErrNotArchive, "holds no queue"},
		"relative path":      {after(plainFile("../escaped", "x")), pebble.ErrNotArchive, "../escaped"},
		"absolute path":      {after(plainFile(filepath.Join(t.TempDir(), "escaped"), "x")), pebble.ErrNotArchive, "has a path"},
		"symbolic link":      {after(member{Header: tar.Header{Typeflag: tar.TypeSymlink, Name: "link", Linkname: ".."}}), pebble.ErrNotArchive, "is a link"},
		"hard link":          {after(member{Header: tar.Header{Typeflag: tar.TypeLink, Name: "link", Linkname: "LOCK"}}), pebble.ErrNotArchive, "is a link"},
		"cut in a file":      {good[:len(good)/2+1], pebble.ErrDamagedArchive, "truncated"},
		"cut between files":  {tarOf(t, all[:3]...), pebble.ErrDamagedArchive, "truncated"},
		"cut gzip":           {compressed[:len(compressed)/2], pebble.ErrDamagedArchive, "truncated"},
		"flipped bit":        {flipped, pebble.ErrDamagedArchive, "checksum"},
		"missing file":       {tarOf(t, slices.Delete(slices.Clone(all), 1, 2)...), pebble.ErrDamagedArchive, "checksum"},
		"more than promised": {after(plainFile("extra", "x")), pebble.ErrDamagedArchive, "holds more"},
		"broken index":       {signed(t, plainFile(index.Name, "{")), pebble.ErrDamagedArchive, "not valid"},
		"later archive":      {signed(t, plainFile(index.Name, `{"version":2}`)), pebble.ErrFormat, "version 2, want 1"},
		"later store":        {future, pebble.ErrFormat, "got 5"},
		"corrupt table":      {signed(t, rotten[:len(rotten)-1]...), pebble.ErrCorrupt, "check the queue in the backup"},
		"too large":          {signed(t, plainFile(index.Name, `{"version":1,"bytes":1000000000000000000}`)), pebble.ErrNoSpace, "MiB are free"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "queue")
			_, err := maintain(t, dir).Restore(within(t), bytes.NewReader(test.input))
			require.ErrorIs(t, err, test.want)
			require.ErrorContains(t, err, test.says)
			require.Equal(t, []string{"queue.lock"}, beside(t, dir))
		})
	}
}

func largest(t *testing.T, members []member, suffix string) (found member) {
	t.Helper()
	for _, m := range members {
		if strings.HasSuffix(m.Name, suffix) && len(m.content) > len(found.content) {
			found = m
		}
	}
	require.NotEmpty(t, found.content, "no %s file", suffix)
	return found
}

func TestEveryTruncationIsDetected(t *testing.T) {
	good, _ := backupOf(t, 1, 1)
	info, err := pebble.VerifyBackup(bytes.NewReader(good))
	require.NoError(t, err)
	require.Equal(t, "shop/jobs", info.Source)
	const padding = 3 * 512 // the checksum's block and two blocks of zeros
	for size := 0; size <= len(good)-padding; size += 128 {
		_, err := pebble.VerifyBackup(bytes.NewReader(good[:size]))
		require.Error(t, err, "%d of %d bytes", size, len(good))
	}
}

func TestPaddingAndMessagesAfterABackupAreIgnored(t *testing.T) {
	good, _ := backupOf(t, 1, 1)
	for _, plain := range [][]byte{good, gzipped(t, good)} {
		for _, rest := range [][]byte{make([]byte, 10240), []byte("Wrote a backup.\n")} {
			_, err := pebble.VerifyBackup(bytes.NewReader(slices.Concat(plain, rest)))
			require.NoError(t, err)
		}
	}
}

func TestAFailedInputIsNotReportedAsDamage(t *testing.T) {
	good, _ := backupOf(t, 1, 1)
	for _, size := range []int{0, 100, len(good) / 2} {
		_, err := pebble.VerifyBackup(io.MultiReader(bytes.NewReader(good[:size]), iotest.ErrReader(os.ErrDeadlineExceeded)))
		require.EqualError(t, err, "read the backup: "+os.ErrDeadlineExceeded.Error())
	}
}
