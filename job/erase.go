package job

import "time"

// Erasure is the answer of POST /v1/erase.
type Erasure struct {
	// Changed counts the erased jobs, and Entries the removed periodic entries.
	Changed int `json:"changed"`
	Entries int `json:"entries,omitempty"`
	// KeptEntries names the selected periodic entries that stay, because they are in the Producer's manifest.
	KeptEntries []string `json:"keptEntries,omitempty"`
	// ResultsUntil is set if the history lacks some jobs that may still have a result. No selection finds these.
	// Their results expire by this time.
	ResultsUntil time.Time `json:"resultsUntil,omitzero"`
	// Next is the Filter.After of the next request. It is empty if no selected job is left.
	Next string `json:"next,omitempty"`
}

// Add adds the answer to a further request.
func (e *Erasure) Add(next Erasure) {
	e.Changed, e.Entries, e.KeptEntries = e.Changed+next.Changed, e.Entries+next.Entries, append(e.KeptEntries, next.KeptEntries...)
	if e.Next = next.Next; next.ResultsUntil.After(e.ResultsUntil) {
		e.ResultsUntil = next.ResultsUntil
	}
}
