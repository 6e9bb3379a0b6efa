package httpapi

import (
	"bytes"
	"context"
	"fmt"
	"net/http"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// Comparison says how a submission compares with the job that had its id already. It is empty if there was none.
type Comparison string

// A producer compares the body and the header kind.
const (
	Same        Comparison = "same"
	Different   Comparison = "different"
	NotCompared Comparison = "notCompared"
)

// ComparesKinds reports whether the producer is shown to compare the header kind too. That began with the release
// whose API has the header of sources.
func (c *Client) ComparesKinds(ctx context.Context) bool {
	answer, err := c.get(ctx, "/v1/openapi.json", 0)
	return err == nil && bytes.Contains(answer.Body, []byte(joboption.SourceHeader))
}

// otherWork returns a refusal in place of a receipt for a job that is not shown to have the same body, and otherwise
// nil. A producer gives such receipts until it is upgraded.
func (r *Receipt) otherWork() *Refusal {
	if !r.Known || r.SameBody != nil && *r.SameBody {
		return nil
	}
	owner := "a job with another body or kind"
	if r.SameBody == nil {
		owner = "a job that was not compared"
	}
	r.State, r.Warnings = "", nil
	return &Refusal{Status: http.StatusConflict, IDTaken: true, Problem: fmt.Sprintf("the id %q belongs to %s", r.ID, owner), Wanted: "a new id for new work"}
}

// compare sets the Comparison of a receipt that was just decoded. InDoubt is true if an earlier request of the call may
// have made the job. A job with the same body then counts as the call's own, and one with another body cannot be.
func (r *Receipt) compare(inDoubt bool) {
	switch {
	case !r.Known && r.State != job.Confirmed: // before v0.3.0, only this state shows an earlier job
	case r.SameBody == nil:
		r.Comparison = NotCompared
	case !*r.SameBody:
		r.Comparison = Different
	case !inDoubt:
		r.Comparison = Same
	}
	r.Known = r.Known && (!inDoubt || r.Comparison == Different)
}
