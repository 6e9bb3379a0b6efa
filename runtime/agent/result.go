package agent

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/workpull/operator/job"
)

var errUnknownEncoding = errors.New("failOn reads only gzip")

// readResult reads a body to its end, and returns it as a result. With a limit of 0, the result is empty.
// search gets the whole body, and may be nil.
func readResult(body io.Reader, header http.Header, limit int, search *failureSearch) (result job.Result, err error) {
	if limit > 0 || search != nil {
		result, err = decodeResult(body, header, limit, search)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, body)
	}
	return result, err
}

// decodeResult undoes the body's Content-Encoding, because a result is served without one.
func decodeResult(body io.Reader, header http.Header, limit int, search *failureSearch) (result job.Result, err error) {
	contentType := header.Get("Content-Type")
	decoded, err := decode(body, header)
	if errors.Is(err, errUnknownEncoding) && search == nil {
		decoded, contentType, err = body, "", nil // the type describes the decoded bytes
	}
	if err == nil && limit > 0 {
		result.ContentType = contentType
		result.Body, err = readWithin(decoded, limit)
	}
	if err == nil && search != nil {
		_, err = io.Copy(search, io.MultiReader(bytes.NewReader(result.Body), decoded))
	}
	if encoding := header.Get("Content-Encoding"); err != nil && encoding != "" {
		err = fmt.Errorf("decode %.20s: %w", oneLine(encoding), err)
	}
	return result, err
}

// decode returns the body without its Content-Encoding.
func decode(body io.Reader, header http.Header) (io.Reader, error) {
	switch strings.ToLower(strings.Join(header.Values("Content-Encoding"), ",")) {
	case "", "identity":
		return body, nil
	case "gzip", "x-gzip":
		decoded, err := gzip.NewReader(body)
		if errors.Is(err, io.EOF) {
			return http.NoBody, nil
		}
		return decoded, err
	}
	return nil, errUnknownEncoding
}

// readWithin reads at most limit+1 bytes. The last of them shows worker.SetResult that the result is too large.
func readWithin(from io.Reader, limit int) ([]byte, error) {
	return io.ReadAll(io.LimitReader(from, int64(limit)+1))
}
