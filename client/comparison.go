package client

import "net/http"

// Comparison says how a submission compares with the job that had its id already. It is empty if the call created the
// job. A program need not check it, because other work under a known id fails with [ErrIDTaken].
type Comparison string

const (
	// Same means that the job has the same body, kind and group.
	Same Comparison = "same"
	// Different means that the job is not shown to be the same work.
	Different Comparison = "different"
	// NotCompared is never returned. A job that cannot be compared counts as Different.
	NotCompared Comparison = "notCompared"
)

// Comparison returns Same if the id was known.
func (r Receipt) Comparison() Comparison {
	if r.Known {
		return Same
	}
	return ""
}

// Comparison returns Different for [ErrIDTaken], and Same for another refusal with the status 409.
func (e *RefusedError) Comparison() Comparison {
	switch {
	case e.Is(ErrIDTaken):
		return Different
	case e.Status == http.StatusConflict && !e.aboutNoJob:
		return Same
	}
	return ""
}
