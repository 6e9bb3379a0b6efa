package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// erasure describes the jobs that an erasure would reach.
type erasure struct {
	*query
	Total  int
	States []stateCount
}

func confirmErasure(ctx context.Context, p *reading, q *query) (any, error) {
	if err := q.suits("erase"); err != nil {
		return nil, err
	}
	if q.ID != "" {
		_, err := p.Get(ctx, q.ID)
		return erasure{query: q, Total: 1}, ifUnknown(err)
	}
	f := q.Filter
	f.State = cmp.Or(f.State, job.All)
	n, err := p.Count(ctx, f)
	states := append(stateCounts(n), stateCount{job.Confirmed, n.Confirmed}, stateCount{job.Dropped, n.Dropped})
	return erasure{q, n.Total(), slices.DeleteFunc(states, func(s stateCount) bool { return s.Jobs == 0 })}, err
}

// erase makes a confirmed erasure, and sends the browser to what is left. It goes on when the browser leaves.
func (s *server) erase(w http.ResponseWriter, r *http.Request) {
	p, q, ok := s.beginChange(w, r, "erase")
	if !ok {
		return
	}
	if q.ID != "" {
		if _, err := p.Change(s.ctx, httpapi.Erase, q.ID); err != nil {
			s.refuse(w, http.StatusConflict, q, ifUnknown(err))
			return
		}
		seeOther(w, link("job", "producer", q.Producer, "id", q.ID))
		return
	}
	erased, err := p.EraseAll(s.ctx, q.Filter, func(int) {})
	for _, text := range display.Erasure(erased) {
		err = errors.Join(err, errors.New(text))
	}
	if err != nil {
		s.refuse(w, http.StatusConflict, q, fmt.Errorf("%s erased, but that is not all. %w", counted(erased.Changed, "job"), err))
		return
	}
	seeOther(w, q.Link("jobs", "change", httpapi.Erase, "count", erased.Changed, "done", 1))
}
