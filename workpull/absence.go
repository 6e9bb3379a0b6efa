package workpull

import (
	"time"

	"github.com/tochemey/goakt/v3/log"
)

// quietAbsence is how long a worker looks for its producer before it warns. A
// producer that starts together with its workers, or restarts, is away that long.
const quietAbsence = 5 * time.Second

// warnPause is the least time between two warnings. Causes differ by a port number, and a process has many workers.
const warnPause = time.Minute

// absence logs why a worker does not find its producer. The zero value means that it was found.
type absence struct {
	since  time.Duration
	cause  string        // logged last
	warned time.Duration // when; 0 is never
}

// note logs a failed look-up, unless it repeats the last line.
func (a *absence) note(logger log.Logger, now time.Duration, cause string) {
	if a.cause == "" {
		a.since = now
	}
	switch long := now-a.since >= quietAbsence; {
	case long && (a.warned == 0 || cause != a.cause && now-a.warned >= warnPause):
		a.warned = now
		logger.Warnf("%s", cause)
	case !long && cause != a.cause:
		logger.Infof("%s", cause)
	default:
		return
	}
	a.cause = cause
}
