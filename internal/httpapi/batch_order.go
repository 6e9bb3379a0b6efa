package httpapi

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
)

// order returns the unique key, the tag and the awaited tag of a line, as the producer reads them.
func (b *Batch) order(i int) (key, tag, after string) {
	line, o := &b.Lines[i], &b.Options
	return strings.TrimSpace(cmp.Or(line.UniqueKey, o.UniqueKey)), strings.TrimSpace(cmp.Or(line.Tag, o.Tag)), strings.TrimSpace(cmp.Or(line.After, o.After))
}

// nextRequest takes lines from the first one on, up to one that depends on another of them. It returns those to send, the
// refusals of those that wait for a refused tag, and the index of the next line.
func (b *Batch) nextRequest(first int) (open []int, withheld []Outcome, end int) {
	keys, tags := map[string]bool{}, map[string]bool{}
	for end = first; end < len(b.Lines); end++ {
		key, tag, after := b.order(end)
		if keys[key] || tags[after] {
			break
		}
		if key != "" {
			keys[key] = true
		}
		if tag != "" {
			tags[tag] = true
		}
		if !b.RefusedTags[after] {
			open = append(open, end)
			continue
		}
		withheld = append(withheld, Outcome{Index: end, Receipt: Receipt{ID: b.Lines[end].ID}, Refusal: Refusal{
			Status: http.StatusBadRequest, Problem: fmt.Sprintf("the job waits for the tag %q, and an earlier job with that tag was refused", after),
			Wanted: "this job again, after all jobs with that tag are accepted",
		}})
	}
	return open, withheld, end
}

// decide passes final outcomes on. A refusal that shows a job holds no line back, because that job exists and has ended.
func (b *Batch) decide(outcomes []Outcome) error {
	if len(outcomes) == 0 {
		return nil
	}
	for i := range outcomes {
		if o := &outcomes[i]; o.Problem != "" && o.Job == nil {
			b.noteRefused(o.Index)
		}
	}
	if err := b.Decided(outcomes); err != nil {
		return Final{err}
	}
	return nil
}

func (b *Batch) noteRefused(i int) {
	if _, tag, _ := b.order(i); tag != "" {
		b.RefusedTags[tag] = true
	}
}
