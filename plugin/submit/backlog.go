package submit

import (
	"iter"
	"slices"

	"github.com/workpull/operator/internal/httpapi"
)

// backlog has the rows that are still to be submitted. It passes over the spool again for those that were put back.
// A row that waits for a tag comes only after all earlier rows with that tag have their last answers.
type backlog struct {
	spool          *Spool
	taken, renamed []bool
	again          bool // another pass is needed
	next           func() (spooled, error, bool)
	stop           func()
	held           *spooled // it did not fit the last batch

	refused map[int]bool // see Results
	// refusedTags has the tags of the refused rows so far. lateTags has those of the rows that wait for the next pass.
	refusedTags, lateTags map[string]bool
}

func (b *backlog) putBack(index int) { b.taken[index], b.again = false, true }

// retry puts back a row that this run has submitted, and with it the rows that wait for its tag.
func (b *backlog) retry(index int, tag string) {
	if b.putBack(index); tag != "" {
		b.lateTags[tag] = true
	}
}

// take returns up to so many rows, as far as one batch holds them.
func (b *backlog) take(most int) (part []spooled, _ error) {
	for size := 0; len(part) < most; b.held = nil {
		if err := b.advance(); err != nil || b.held == nil {
			return part, err
		}
		after := b.held.Ties.After
		if b.lateTags[after] {
			b.retry(b.held.index, b.held.Ties.Tag)
			continue
		}
		follows := after != "" && slices.ContainsFunc(part, func(j spooled) bool { return j.Ties.Tag == after })
		if size += b.held.size(); follows || !httpapi.FitsBatch(len(part)+1, size) {
			break
		}
		part, b.taken[b.held.index] = append(part, *b.held), true
	}
	return part, nil
}

// advance holds the next row, if there is one.
func (b *backlog) advance() error {
	for b.held == nil && (b.next != nil || b.again) {
		if b.next == nil {
			b.next, b.stop = iter.Pull2(b.spool.all())
			b.again = false
			clear(b.lateTags)
		}
		switch j, err, ok := b.next(); {
		case err != nil:
			return err
		case !ok:
			b.next = nil
		case b.refused[j.index] && j.Ties.Tag != "":
			b.refusedTags[j.Ties.Tag] = true
		case !b.taken[j.index]:
			if b.held = &j; b.renamed[j.index] {
				j.rename(b.spool.group)
			}
		}
	}
	return nil
}

func (b *backlog) close() {
	if b.stop != nil {
		b.stop()
	}
}
