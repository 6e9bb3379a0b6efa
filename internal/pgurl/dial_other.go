//go:build !linux

package pgurl

import (
	"syscall"
	"time"
)

// limitSilence has nothing to set here: keepalives have to do.
func limitSilence(time.Duration) func(string, string, syscall.RawConn) error { return nil }
