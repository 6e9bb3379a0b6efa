package producer

import (
	"fmt"
	"net/http"

	"github.com/workpull/operator/internal/joboption"
)

// maxCombined bounds the combined batches in progress. They have their own slots, so that they keep no other batch out.
const maxCombined = 32

// isCombined reports whether a batch stands for the single submissions of unrelated callers. No line of it waits
// for room in the backlog, because that would delay the answers to the others.
func isCombined(r *http.Request) bool { return r.Header.Get(joboption.CombineHeader) != "" }

// offerCombining tells a client that it may combine its submissions. A request with warnings gets no offer,
// because only the totals of a batch would repeat them.
func offerCombining(w http.ResponseWriter) {
	if _, hasWarnings := w.(*warned); !hasWarnings {
		w.Header().Set(joboption.CombineHeader, "true")
	}
}

// takeCombinedSlot returns nil if a combined batch may begin. It never waits, because the client can send the jobs one by one.
func (i *intake) takeCombinedSlot(r *http.Request) *reply {
	if r.ContentLength < 0 || r.ContentLength > joboption.CombinedBytes {
		return refusal(http.StatusRequestEntityTooLarge, "the combined batch is too large, or has no Content-Length",
			fmt.Sprintf("at most %d bytes, or a batch without the header %s", joboption.CombinedBytes, joboption.CombineHeader))
	}
	select {
	case i.batches.combined <- struct{}{}:
		return nil
	default:
		return refusal(http.StatusTooManyRequests, fmt.Sprintf("the producer is at its limit of %d combined batches at a time", maxCombined), "each job in a request of its own")
	}
}
