package core

import "cmp"

// Only dispatches cause payloads to be fetched, so an idle producer fetches nothing. After some dispatches from a line,
// the controller looks ahead at the line's next jobs. It fetches one page of the payloads that they lack.

// firstPage is the number of payloads in a line's first fetch, and maxPage is the most in any fetch.
const firstPage, maxPage = 16, 1024

// readAhead is what the controller knows of the next payloads of a line.
type readAhead struct {
	page      int // payloads in a page, estimated from the last fetch; 0 before the first fetch
	untilLook int // dispatches until the next look-ahead, which is due when this is negative
}

func (r *readAhead) pageLength() int { return cmp.Or(r.page, firstPage) }

// lookNow makes the next look due, because the line's first job lacks its payload.
func (r *readAhead) lookNow() { r.untilLook = -1 }

// fetched adapts the length of a page to the payloads that a fetch has returned.
func (r *readAhead) fetched(payloads, bytes, pageBytes int) {
	r.page = max(1, min(maxPage, pageBytes/(bytes/payloads)))
	r.untilLook += (payloads - 1) / 2
}

// nextPage returns the jobs whose payloads should be fetched now, and the state of their line. It may return no jobs.
func (bl *backlog) nextPage(pageBytes int) ([]*Job, *readAhead) {
	for _, l := range [...]*line{
		&bl.isolated, &bl.overflow.children, &bl.retries[highLine], &bl.waiting[highLine],
		&bl.retries[normalLine], &bl.waiting[normalLine], &bl.retries[lowLine], &bl.waiting[lowLine],
	} {
		if l.untilLook >= 0 || l.open == 0 {
			continue
		}
		if lacking := l.lookAhead(pageBytes); len(lacking) > 0 {
			return lacking, &l.readAhead
		}
	}
	return nil, nil
}

// lookAhead returns a page of the line's next jobs that lack their payloads. It looks no further than a page of payloads in memory.
func (l *line) lookAhead(pageBytes int) (lacking []*Job) {
	page, present, bytes := l.pageLength(), 0, 0
	for j := range l.upcoming(2 * page) {
		if j.payload == nil {
			lacking = append(lacking, j)
		} else {
			present, bytes = present+1, bytes+j.payload.weight()
		}
		if len(lacking) == page || present == page || bytes >= pageBytes {
			break
		}
	}
	l.untilLook = (present - 1) / 2
	return lacking
}
