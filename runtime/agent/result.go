package agent

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/workpull/operator/job"
)

// readResult reads a body to its end, and returns it as a result. With a limit of 0, it only discards the body.
func readResult(body io.Reader, header http.Header, limit int) (result job.Result, err error) {
	if limit > 0 {
		result, err = decodeResult(body, header, limit)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, body)
	}
	return result, err
}

// decodeResult undoes the body's Content-Encoding, because a result is served without one.
func decodeResult(body io.Reader, header http.Header, limit int) (result job.Result, err error) {
	result.ContentType = header.Get("Content-Type")
	switch strings.ToLower(strings.Join(header.Values("Content-Encoding"), ",")) {
	case "", "identity":
	case "gzip", "x-gzip":
		result.Body, err = gunzip(body, limit)
		if err != nil {
			err = fmt.Errorf("decode gzip: %w", err)
		}
		return result, err
	default:
		result.ContentType = "" // it describes the decoded bytes
	}
	result.Body, err = readWithin(body, limit)
	return result, err
}

func gunzip(body io.Reader, limit int) ([]byte, error) {
	decoded, err := gzip.NewReader(body)
	if errors.Is(err, io.EOF) { // the body is empty
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return readWithin(decoded, limit)
}

// readWithin reads at most limit+1 bytes. The last of them shows worker.SetResult that the result is too large.
func readWithin(from io.Reader, limit int) ([]byte, error) {
	return io.ReadAll(io.LimitReader(from, int64(limit)+1))
}
