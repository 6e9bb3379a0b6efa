package dev

import (
	"errors"
	"os"
)

// tryLock always fails, because local mode does not run on Windows.
func tryLock(*os.File, bool) error { return errors.ErrUnsupported }
