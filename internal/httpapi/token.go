package httpapi

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
)

// A producer accepts a token of up to maxToken bytes. A file can have several tokens, and comments.
const maxToken, maxTokenFile = 8 << 10, 64 << 10

// Token returns the bearer token for one request. Its errors do not quote the token.
type Token func() (string, error)

// FixedToken returns a Token that never changes. The text has the format of a token file.
func FixedToken(text string) (Token, error) {
	token, err := parseToken("the token", text)
	if err != nil {
		return nil, err
	}
	return func() (string, error) { return token, nil }, nil
}

// FileToken returns a Token that reads a file each time, because the kubelet rotates tokens.
func FileToken(path string) Token {
	return func() (string, error) {
		if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxTokenFile) {
			return "", errors.New("the token file is invalid; wanted a regular file of at most 64 KiB")
		}
		text, err := os.ReadFile(path)
		if err != nil { // without the path, which may be a token in the wrong setting
			return "", fmt.Errorf("the token file cannot be read: %w", cmp.Or(errors.Unwrap(err), err))
		}
		return parseToken("the token file", string(text))
	}
}

// parseToken returns the first line that is neither empty nor a comment.
func parseToken(source, text string) (string, error) {
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if len(line) > maxToken || strings.ContainsFunc(line, func(r rune) bool { return r < '!' || r > '~' }) {
			return "", fmt.Errorf(`%s is invalid; wanted at most 8 KiB of ASCII, without spaces or "Bearer", and not UTF-16`, source)
		}
		return line, nil
	}
	return "", fmt.Errorf("%s is empty; wanted a ServiceAccount token or an API key", source)
}
