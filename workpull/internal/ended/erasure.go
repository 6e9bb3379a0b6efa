package ended

import (
	"cmp"
	"context"
	"slices"

	"github.com/klauspost/compress/s2"
)

// One commit rewrites at most so many blocks, and begins none after so many bytes.
const erasedBlocks, erasedBytes = 32, 2 << 20

// Erasure removes some jobs from a journal. Of a summary, only the id and the end stay.
type Erasure struct {
	jobs   map[string][]*Trace
	blocks []stamp // that are left
}

// Done reports whether all blocks are rewritten.
func (e Erasure) Done() bool { return len(e.blocks) == 0 }

func (e Erasure) has(id []byte, sequence uint64) bool {
	return slices.ContainsFunc(e.jobs[string(id)], func(t *Trace) bool { return t.is(sequence) })
}

// Locate returns the erasure of some jobs. It may run beside commits.
func (j *Journal) Locate(ctx context.Context, jobs []Trace) (e Erasure, err error) {
	s, _ := j.view()
	e.jobs = map[string][]*Trace{}
	note := func(at stamp) (bool, error) {
		e.blocks = append(e.blocks, at)
		return true, nil
	}
	for i := 0; i < len(jobs) && err == nil; i++ {
		t := &jobs[i]
		if e.jobs[t.ID] = append(e.jobs[t.ID], t); t.Position != 0 {
			e.blocks = append(e.blocks, t.Position>>placeBits)
		} else if t.Finished {
			err = j.blocks(ctx, &s, t.ID, t, note)
		}
		if t.HasRuns && err == nil {
			err = j.blocks(ctx, &s, runsOf(t.ID), t, note)
		}
	}
	slices.Sort(e.blocks)
	e.blocks = slices.Compact(e.blocks)
	return e, err
}

// Erase adds a part of an erasure to the changes of a commit, and returns the rest.
func (j *Journal) Erase(ctx context.Context, c *Changes, e Erasure) (rest Erasure, _ error) {
	touched := map[stamp]bool{}
	for n, bytes := 0, 0; n < erasedBlocks && bytes < erasedBytes && !e.Done(); n, e.blocks = n+1, e.blocks[1:] {
		b := rewrite{Erasure: e, at: e.blocks[0], other: map[string]bool{}}
		for _, of := range []part{summaries, bodies, results, runs} { // the summaries say whose the others are
			if b.at < c.next.swept[of] {
				continue
			}
			value, err := j.read.value(ctx, of.key(b.at))
			changed, changes, damaged := b.row(of, value)
			if err = cmp.Or(err, damaged); err != nil {
				return e, err
			}
			if bytes += len(value); changes {
				c.Rows, c.Replaces = append(c.Rows, Row{of.key(b.at), changed}), true
				touched[b.at] = touched[b.at] || of == summaries
			}
		}
	}
	for at, hasSummaries := range touched {
		if hasSummaries {
			c.outdateCatalog(at)
		}
	}
	return e, nil
}

// rewrite is the erasure of one block.
type rewrite struct {
	Erasure
	at    stamp
	other map[string]bool // the ids that belong to other jobs here
}

// row returns the new value of one of the block's rows.
func (b *rewrite) row(of part, value []byte) (_ []byte, changes bool, err error) {
	var head block
	var all [][]byte
	switch of {
	case summaries:
		if head, err = decodeBlock(value); err == nil {
			all, err = compressedItems(head.summaries)
		}
	case results:
		all, err = items(value)
	default:
		all, err = compressedItems(value)
	}
	var kept fields
	for _, item := range all {
		left := item
		if b.jobs[string(idOf(item))] != nil {
			left = b.item(of, item)
		}
		changes = changes || !slices.Equal(left, item)
		kept.bytes(1, &left)
	}
	if of != results && len(kept.data) > 0 {
		kept.data = s2.Encode(nil, kept.data)
	}
	if of == summaries {
		head.summaries, kept.data = kept.data, nil
		head.fields(&kept)
	}
	return kept.data, changes, err
}

// item returns what is left of an item whose id is one of the erasure.
func (b *rewrite) item(of part, item []byte) []byte {
	id := idOf(item)
	switch of {
	case summaries:
		var r Record
		if r.DecodeSummary(item) != nil || !b.has(id, r.Sequence) {
			b.other[string(id)] = true
			return item
		}
		return r.Erased().AppendSummary(nil) // the others keep their positions
	case runs:
		var r Run
		if r.fields(reader(item)); !b.has(id, r.Sequence) {
			return item
		}
	default:
		if b.other[string(id)] {
			return item
		}
		var f fields
		f.bytes(1, &id) // a read must not go on to an earlier job with the id
		return f.data
	}
	return nil
}

// outdateCatalog has the catalog of a block's segment made again, because its totals count the erased jobs.
func (c *Changes) outdateCatalog(block stamp) {
	s := &c.next
	i := slices.IndexFunc(s.closed, func(seg segment) bool { return seg.first <= block && block <= seg.last })
	if i < 0 {
		return
	}
	s.closed = slices.Clone(s.closed)
	seg := &s.closed[i]
	if seg.erasures++; seg.catalog == nil || seg.catalog.outdated {
		return
	}
	seg.catalog = new(*seg.catalog)
	seg.catalog.hasTotals, seg.catalog.outdated = false, true
	var f fields
	seg.catalog.fields(&f)
	key := withNumber(catalogRow, seg.first)
	c.Rows = append(slices.DeleteFunc(c.Rows, func(r Row) bool { return r.Key == key }), Row{key, f.data})
}
