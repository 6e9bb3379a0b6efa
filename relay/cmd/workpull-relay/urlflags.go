package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/pflag"
)

const maxURLFile = 64 << 10

// urlFlags are the two ways to give the URL of a source's server, which has a password.
type urlFlags[T any] struct {
	server    string // as the flags and the errors name it
	parse     func(string) (T, error)
	url, path string
}

func newURLFlags[T any](flags *pflag.FlagSet, server, usage string, parse func(string) (T, error)) *urlFlags[T] {
	u := &urlFlags[T]{server: server, parse: parse}
	flags.StringVar(&u.url, server+"-url", "", usage)
	flags.StringVar(&u.path, server+"-url-file", "", "`file` with that URL, which is read for each new connection")
	return u
}

// check accepts a wrong URL in a file. The file can be corrected, and a kubelet would delay a restart by minutes.
func (u *urlFlags[T]) check() (err error) {
	switch {
	case (u.url == "") == (u.path == ""):
		err = fmt.Errorf("wanted exactly one of --%[1]s-url and --%[1]s-url-file", u.server)
	case u.path != "":
		_, err = u.text()
	default:
		_, err = u.read()
	}
	return err
}

// read parses the URL, or the one that the file has now.
func (u *urlFlags[T]) read() (address T, _ error) {
	text, err := u.text()
	if err != nil {
		return address, err
	}
	if address, err = u.parse(text); err != nil {
		return address, fmt.Errorf("cannot use the %s's URL: %w", u.server, err)
	}
	return address, nil
}

func (u *urlFlags[T]) text() (string, error) {
	if u.path == "" {
		return u.url, nil
	}
	file, err := os.Open(u.path)
	var text []byte
	if err == nil {
		defer file.Close()
		text, err = io.ReadAll(io.LimitReader(file, maxURLFile))
	}
	if err != nil { // without the path, which may be a URL in the wrong flag
		return "", fmt.Errorf("the file with the %s's URL cannot be read: %w", u.server, cmp.Or(errors.Unwrap(err), err))
	}
	return string(text), nil
}
