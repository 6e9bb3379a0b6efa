package dev

import (
	"errors"
	"os"
)

// tryLock is never called, because local mode does not start on Windows.
func tryLock(*os.File) error { return errors.ErrUnsupported }
