package pebble

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A backup archive is a tar file without directories:
//
//	workpull-backup.json   the index: an archiveIndex
//	…                      the files of a store
//	workpull-backup.sum    SHA-256 of the names, sizes and contents of all entries before it
//
// Tar checks only its headers, and an archive that is cut between two entries looks complete.
const (
	indexName      = "workpull-backup.json"
	sumName        = "workpull-backup.sum"
	archiveVersion = 1
	// Bounds of an index, in bytes: its own size, and the sizes in it.
	maxIndex, maxArchive = 64 << 10, 1 << 60
	archiveBuffer        = 256 << 10
	gzipMagic            = "\x1f\x8b"
	// shownStart is how many bytes of another kind of file an error quotes.
	shownStart = 40
)

// Errors of reading a backup archive.
var (
	// ErrEmptyArchive: the input has no bytes.
	ErrEmptyArchive = errors.New("the input is empty")
	// ErrNotArchive: the input is another kind of file.
	ErrNotArchive = errors.New("the input is not a Workpull backup")
	// ErrDamagedArchive: the archive was truncated or changed after it was written.
	ErrDamagedArchive = errors.New("the backup is damaged")
)

// BackupInfo describes a backup archive.
type BackupInfo struct {
	// Source names the queue's owner for people, such as "namespace/producer". It may be empty.
	Source string `json:"source,omitempty"`
	// Created is when the archive was written.
	Created time.Time `json:"created"`
	// Jobs is the number of unfinished jobs, dead letters included; -1 if it is not known.
	Jobs int `json:"jobs"`
	// Bytes is the size of the queue's files.
	Bytes int64 `json:"bytes"`
}

// archiveIndex is the first entry. It lets a restore check the free space before it writes.
type archiveIndex struct {
	Version int `json:"version"`
	BackupInfo
	Files    int   `json:"files"`
	LogBytes int64 `json:"logBytes"` // the part of Bytes that is in logs
}

// storeFile matches the names of the files in a store. None of them is a path.
var storeFile = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$`)

// writeArchive writes the store in dir, which must not change meanwhile. It sets info.Bytes.
func writeArchive(out io.Writer, fs vfs.FS, dir string, info BackupInfo) (BackupInfo, error) {
	entries, err := listStore(fs, dir)
	if err != nil {
		return info, err
	}
	index := archiveIndex{Version: archiveVersion, BackupInfo: info, Files: len(entries)}
	for _, e := range entries {
		index.Bytes += e.size
		if isLog(e.name) {
			index.LogBytes += e.size
		}
	}
	encoded, err := json.Marshal(index)
	if err != nil {
		return info, err
	}
	buffered := bufio.NewWriterSize(out, archiveBuffer)
	w := archiveWriter{tar: tar.NewWriter(buffered), sum: sha256.New(), created: info.Created}
	if err := w.add(entry{indexName, int64(len(encoded))}, bytes.NewReader(encoded)); err != nil {
		return info, err
	}
	for _, e := range entries {
		f, err := fs.Open(fs.PathJoin(dir, e.name))
		if err != nil {
			return info, err
		}
		if err := errors.Join(w.add(e, f), f.Close()); err != nil {
			return info, err
		}
	}
	sum := sumText(w.sum)
	if err := w.add(entry{sumName, int64(len(sum))}, strings.NewReader(sum)); err != nil {
		return info, err
	}
	if err := w.tar.Close(); err != nil {
		return info, err
	}
	return index.BackupInfo, buffered.Flush()
}

// entry is a file of an archive.
type entry struct {
	name string
	size int64
}

// begin adds the name and the size to a checksum. The content follows.
func (e entry) begin(sum hash.Hash) { fmt.Fprintf(sum, "%s %d\n", e.name, e.size) }

func sumText(sum hash.Hash) string { return fmt.Sprintf("%x\n", sum.Sum(nil)) }

// listStore returns the files of a store, sorted by name.
func listStore(fs vfs.FS, dir string) ([]entry, error) {
	names, err := fs.List(dir)
	if err != nil {
		return nil, err
	}
	slices.Sort(names)
	var entries []entry
	for _, name := range names {
		info, err := fs.Stat(fs.PathJoin(dir, name))
		if err != nil {
			return nil, err
		}
		if !info.IsDir() && storeFile.MatchString(name) && name != "LOCK" {
			entries = append(entries, entry{name, info.Size()})
		}
	}
	if len(entries) == 0 {
		return nil, fmt.Errorf("%s has no files", dir)
	}
	return entries, nil
}

type archiveWriter struct {
	tar     *tar.Writer
	sum     hash.Hash
	created time.Time
}

func (w archiveWriter) add(e entry, content io.Reader) error {
	if err := w.tar.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: e.name, Size: e.size, Mode: 0o600, ModTime: w.created}); err != nil {
		return err
	}
	e.begin(w.sum)
	_, err := io.CopyN(io.MultiWriter(w.sum, w.tar), content, e.size)
	return err
}

// VerifyBackup reads an archive, plain or gzipped, and checks that it is complete and unchanged.
// It writes nothing, and does not open the queue in the archive.
func VerifyBackup(in io.Reader) (BackupInfo, error) {
	r, err := openArchive(in)
	if err != nil {
		return BackupInfo{}, err
	}
	return r.index.BackupInfo, r.files(func(_ string, content io.Reader) error {
		_, err := io.Copy(io.Discard, content)
		return err
	})
}

// archiveReader reads an archive whose index has been read. Its Read reads the current entry.
type archiveReader struct {
	input *input
	plain *bufio.Reader // the input, without gzip
	tar   *tar.Reader
	sum   hash.Hash
	index archiveIndex
}

// input remembers a failure of its reader, which must not be reported as damage.
type input struct {
	io.Reader
	failure error
}

func (i *input) Read(p []byte) (int, error) {
	n, err := i.Reader.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		i.failure = err
	}
	return n, err
}

// or returns the reader's failure, or err if the reader has not failed.
func (i *input) or(err error) error {
	if i.failure != nil {
		return fmt.Errorf("read the backup: %w", i.failure)
	}
	return err
}

func openArchive(in io.Reader) (*archiveReader, error) {
	r := &archiveReader{input: &input{Reader: in}, sum: sha256.New()}
	r.plain = bufio.NewReaderSize(r.input, archiveBuffer)
	switch first, _ := r.plain.Peek(2); string(first) { // r.input keeps the error
	case "":
		return nil, r.input.or(ErrEmptyArchive)
	case gzipMagic:
		unzipped, err := gzip.NewReader(r.plain)
		if err != nil {
			return nil, r.damaged(err)
		}
		r.plain = bufio.NewReader(unzipped)
	}
	peeked, err := r.plain.Peek(shownStart)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, r.damaged(err)
	}
	start := string(peeked)
	r.tar = tar.NewReader(r.plain)
	header, err := r.tar.Next()
	if err != nil && strings.HasPrefix(start, indexName) {
		return nil, r.damaged(err)
	} else if err != nil {
		return nil, r.input.or(notTar(start))
	}
	if header.Name != indexName || header.Size > maxIndex {
		return nil, fmt.Errorf("%w: the first entry of the tar file is %.100q, want %s", ErrNotArchive, header.Name, indexName)
	}
	entry{header.Name, header.Size}.begin(r.sum)
	encoded, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	switch err := json.Unmarshal(encoded, &r.index); {
	case r.index.Version > archiveVersion:
		return nil, fmt.Errorf("%w: the archive has version %d, want %d", ErrFormat, r.index.Version, archiveVersion)
	case err != nil, r.index.LogBytes < 0, r.index.LogBytes > r.index.Bytes, r.index.Bytes > maxArchive:
		return nil, fmt.Errorf("%w: %s is not valid", ErrDamagedArchive, indexName)
	}
	return r, nil
}

// notTar explains an input that is not a tar file, by its first bytes.
func notTar(start string) error {
	var found string
	switch {
	case start == "": // inside gzip
		return ErrEmptyArchive
	case strings.HasPrefix(start, gzipMagic):
		found = "it is gzipped twice"
	case strings.HasPrefix(start, "\xff\xfe"):
		found = "it was converted to UTF-16 text, as by > in Windows PowerShell"
	default:
		found = fmt.Sprintf("it starts with %q", start)
	}
	return fmt.Errorf("%w: %s, want a tar file, plain or gzipped", ErrNotArchive, found)
}

func (r *archiveReader) Read(p []byte) (int, error) {
	n, err := r.tar.Read(p)
	r.sum.Write(p[:n])
	if err != nil && !errors.Is(err, io.EOF) {
		err = r.damaged(err)
	}
	return n, err
}

// damaged explains an error of tar or gzip.
func (r *archiveReader) damaged(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return r.input.or(fmt.Errorf("%w: it is truncated", ErrDamagedArchive))
	}
	if errors.Is(err, tar.ErrHeader) {
		return r.input.or(fmt.Errorf("%w: a tar header is not valid, as after a conversion of line endings or of the encoding", ErrDamagedArchive))
	}
	return r.input.or(fmt.Errorf("%w: %w", ErrDamagedArchive, err))
}

// files passes each file of the store to save, which must read it to its end. It passes no more
// files and bytes than the index announces. They are valid only if files returns nil.
func (r *archiveReader) files(save func(name string, content io.Reader) error) error {
	files, size := r.index.Files, r.index.Bytes
	for {
		header, err := r.tar.Next()
		if errors.Is(err, io.EOF) && r.goesOn() { // shifted zeros of a log look like the end of a tar file
			err = tar.ErrHeader
		}
		switch {
		case err != nil:
			return r.damaged(err)
		case header.Typeflag != tar.TypeReg || !storeFile.MatchString(header.Name):
			return fmt.Errorf("%w: entry %.100q is a link, a directory or has a path, want plain files only", ErrNotArchive, header.Name)
		case header.Name == sumName:
			return r.checkSum()
		case files <= 0 || header.Size > size:
			return fmt.Errorf("%w: it holds more than %s announces", ErrDamagedArchive, indexName)
		}
		files, size = files-1, size-header.Size
		entry{header.Name, header.Size}.begin(r.sum)
		if err := save(header.Name, r); err != nil {
			return err
		}
	}
}

func (r *archiveReader) goesOn() bool {
	next, _ := r.plain.Peek(1) // r.input keeps the error
	return len(next) > 0
}

func (r *archiveReader) checkSum() error {
	want := sumText(r.sum)
	got, err := io.ReadAll(io.LimitReader(r, int64(len(want))+1))
	if err != nil {
		return err
	}
	if string(got) != want {
		return fmt.Errorf("%w: its checksum does not match", ErrDamagedArchive)
	}
	return r.checkRest()
}

// checkRest refuses a file to which another backup was appended. Restoring the first one would
// lose the newer jobs. Padding or a message after the checksum is harmless.
func (r *archiveReader) checkRest() error {
	rest, _ := io.ReadAll(io.LimitReader(r.plain, archiveBuffer)) // the archive itself is complete
	if bytes.Contains(rest, []byte(indexName)) {
		return fmt.Errorf("%w: it holds several backups, as after >> in a shell, want one", ErrNotArchive)
	}
	return nil
}
