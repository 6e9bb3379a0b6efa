package jobfile

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// binaries are files that people mistake for text, by their first bytes.
var binaries = []struct{ magic, name, fix string }{
	{"PK\x03\x04", "an xlsx workbook or a zip archive", "save it as CSV, or unpack it"},
	{"\xd0\xcf\x11\xe0", "an xls workbook", "save it as CSV"},
	{"%PDF-", "a PDF", "export the data as CSV"},
	{"PAR1\x15", "Parquet", "export the data as CSV"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd", "unpack it"},
	{"\xfd7zXZ", "compressed with xz", "unpack it"},
	{"BZh91AY", "compressed with bzip2", "unpack it"},
	{"\x1f\x8b", "compressed twice", "unpack it"},
	{"\xff\xfe\x00\x00", "in UTF-32", "save it as UTF-8"},
	{"\x00\x00\xfe\xff", "in UTF-32", "save it as UTF-8"},
}

// openText unpacks and decodes a file. A byte-order mark takes precedence over the name of the encoding.
func openText(r io.Reader, name string) (*text, error) {
	name = cmp.Or(strings.TrimSpace(name), "UTF-8")
	named := lookUp(name)
	if named == nil {
		return nil, fmt.Errorf("--encoding is %.64q; want a name such as utf-8, utf-16le or windows-1252", name)
	}
	t := &text{}
	in := bufio.NewReader(r)
	head, err := in.Peek(512)
	if bytes.HasPrefix(head, []byte("\x1f\x8b")) && !failed(err) {
		unpacked, gzipErr := gzip.NewReader(in)
		if gzipErr != nil {
			return nil, gzipError(gzipErr)
		}
		in, t.layers = bufio.NewReader(gzipReader{unpacked}), []string{"gzip"}
		head, err = in.Peek(512)
	}
	if failed(err) {
		return nil, err
	}
	for _, b := range binaries {
		if bytes.HasPrefix(head, []byte(b.magic)) {
			return nil, fmt.Errorf("the file is %s; want CSV or JSON: %s", b.name, b.fix)
		}
	}
	if bytes.HasPrefix(head, []byte("\xff\xfe")) || bytes.HasPrefix(head, []byte("\xfe\xff")) {
		name, named = "UTF-16", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	}
	t.marked = bytes.HasPrefix(head, []byte("\ufeff"))
	t.clean = &cleaner{encoding: "UTF-8", last: '\n'}
	var decoded io.Reader = in
	if named != unicode.UTF8 && !t.marked { // a decoder of UTF-8 would hide invalid bytes
		decoded, t.marked, t.layers = named.NewDecoder().Reader(in), true, append(t.layers, name)
		t.clean.encoding, t.clean.decoded = name, true
	} else if bytes.IndexByte(head, 0) >= 0 && !utf8.Valid(head) {
		return nil, errors.New("the file is binary; want CSV or JSON, or --encoding if it is text")
	}
	t.in = bufio.NewReaderSize(transform.NewReader(decoded, t.clean), headBytes)
	return t, nil
}

// lookUp returns nil for an unknown name. Only IANA's index has the code pages of Excel's CSV for MS-DOS.
func lookUp(name string) encoding.Encoding {
	if e, err := htmlindex.Get(name); err == nil {
		return e
	}
	e, _ := ianaindex.IANA.Encoding(name)
	return e
}

// gzipReader names gzip in its errors, because a bare "unexpected EOF" does not help.
type gzipReader struct{ io.Reader }

func (g gzipReader) Read(p []byte) (int, error) {
	n, err := g.Reader.Read(p)
	if failed(err) {
		err = gzipError(err)
	}
	return n, err
}

func gzipError(err error) error {
	return fmt.Errorf("the gzip data is cut off or damaged (%w); want a complete copy of the file", err)
}

func failed(err error) bool { return err != nil && !errors.Is(err, io.EOF) }
