package relay

import (
	"regexp"
	"strings"
	"time"

	"github.com/workpull/operator/internal/relaystatus"
)

const (
	// fullHold is how long the producer counts as full after the last message that found no room.
	fullHold = 3 * time.Second
	// probation keeps the state from flapping. If a relay fails within this time after a recovery, it stays Failing until it has
	// worked for this long. It exceeds patience, so that answers which are always late count as one failure.
	probation = patience + 5*time.Second
	// staleAfter is how long only other causes must occur, until one of them replaces the cause that is reported.
	staleAfter = 5 * time.Second
	// maxMessageBytes bounds the message of a report.
	maxMessageBytes = 1000
)

var (
	// localPort matches the relay's end of a connection in an error of package net. It is new for each connection.
	localPort = regexp.MustCompile(`\S+:\d+->`)
	// numbered matches a word that can differ between two errors with one cause, such as a request id or a time.
	numbered = regexp.MustCompile(`[\w-]*\d[\w-]*`)
)

// condition derives a relay's state from its events. The operator writes each change to the Kubernetes API, so state and
// message stay the same while their cause does.
type condition struct {
	started     bool      // the source has worked once
	failing     bool      // the source has not worked since the last failure
	relapsed    bool      // that failure came soon after a recovery
	recovered   time.Time // when the source last began to work after a failure
	cause, last string    // the failure that is reported, and the latest one

	fullNow    bool // a message has found no room since the last call of working
	fullBefore bool // one found no room between the last two calls
	lastFull   time.Time
	fullReason string

	causeAbsence, fullAbsence absence
}

// absence measures how long a reported cause has not occurred while others have. Causes that take turns keep it short.
type absence struct{ since time.Time }

// outdates records an event, which has the reported cause or another. It returns true if the event's cause must be reported instead.
func (a *absence) outdates(reported bool) bool {
	if a.since.IsZero() {
		a.since = time.Now()
	}
	if !reported && time.Since(a.since) < staleAfter {
		return false
	}
	*a = absence{}
	return !reported
}

// healthy reports whether the source has worked since the last failure.
func (c *condition) healthy() bool { return c.started && !c.failing }

func (c *condition) showsFailure() bool {
	return c.failing || c.relapsed && time.Since(c.recovered) < probation
}

func (c *condition) showsFull() bool {
	return c.fullNow || c.fullBefore || time.Since(c.lastFull) < fullHold
}

func (c *condition) working() {
	// The first success is no recovery. A new pod often fails for a moment, until its producer or its network is ready.
	if c.failing && c.started {
		c.recovered = time.Now()
	}
	c.started, c.failing = true, false
	c.fullNow, c.fullBefore = false, c.fullNow
}

// full records that a message found no room. It keeps a reason while that recurs, because the reasons differ by group and priority.
func (c *condition) full(reason string) {
	if !c.showsFull() || c.fullAbsence.outdates(reason == c.fullReason) {
		c.fullReason, c.fullAbsence = reason, absence{}
	}
	c.fullNow, c.lastFull = true, time.Now()
}

// failed records a failure. The first one becomes the message at once. A different one replaces it when it comes twice
// in a row, or when the first no longer occurs.
func (c *condition) failed(text string) {
	text = localPort.ReplaceAllString(text, "")
	reported := alike(text, c.cause)
	if !c.showsFailure() || text == c.last || alike(text, c.last) && !reported || c.causeAbsence.outdates(reported) {
		c.cause, c.causeAbsence = text, absence{}
	}
	if !c.failing {
		c.failing, c.relapsed = true, time.Since(c.recovered) < probation
	}
	c.last, c.fullNow, c.fullBefore, c.lastFull = text, false, false, time.Time{}
}

func alike(a, b string) bool {
	return numbered.ReplaceAllString(a, "") == numbered.ReplaceAllString(b, "")
}

func (c *condition) state() (_ relaystatus.State, message string) {
	switch {
	case c.showsFailure():
		return relaystatus.Failing, shorten(c.cause)
	case c.showsFull():
		return relaystatus.ProducerFull, shorten(c.fullReason)
	case c.healthy():
		return relaystatus.Working, ""
	}
	return relaystatus.Starting, ""
}

func shorten(text string) string {
	const more = "..."
	if len(text) > maxMessageBytes {
		text = text[:maxMessageBytes-len(more)] + more
	}
	return strings.ToValidUTF8(text, "")
}
