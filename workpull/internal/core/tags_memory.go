package core

import (
	"cmp"
	"maps"

	"github.com/tidwall/btree"
)

// MemoryTags stores tags as a queue with records does. A controller without such a queue uses it. The zero value is empty.
type MemoryTags struct {
	Bytes ShelfBytes

	tags     map[string]StoredTag
	outcomes map[SetID]*keptOutcomes
	reviews  *btree.BTreeG[Review]
}

type keptOutcomes struct {
	bySequence btree.Map[uint64, keptOutcome]
	byID       map[string]KnownMember
}

type keptOutcome struct {
	id      string
	summary []byte
	result  *Result
}

// Len counts all that is stored.
func (m *MemoryTags) Len() int {
	if m.reviews == nil {
		return 0
	}
	return len(m.tags) + len(m.outcomes) + m.reviews.Len()
}

// Write stores the changes of a commit.
func (m *MemoryTags) Write(changes *TagChanges) {
	if changes.Empty() {
		return
	}
	if m.Bytes = changes.Bytes; m.reviews == nil {
		m.reviews = btree.NewBTreeGOptions(func(a, b Review) bool {
			return cmp.Or(cmp.Compare(a.Shelf, b.Shelf), cmp.Compare(a.Due, b.Due), cmp.Compare(a.Number, b.Number), cmp.Compare(a.Tag, b.Tag)) < 0
		}, btree.Options{NoLocks: true})
	}
	for _, c := range changes.Sets {
		m.writeOutcomes(c)
		m.edit(c.Tag, func(t *StoredTag) { t.Sets = withOrWithout(t.Sets, c.Number, c.SetSummary, c.Gone) })
	}
	for _, c := range changes.Joins {
		m.edit(c.Tag, func(t *StoredTag) { t.Joins = withOrWithout(t.Joins, c.Sequence, c.StoredJoin, c.Gone) })
	}
	for name, readers := range changes.Readers {
		m.edit(name, func(t *StoredTag) { t.Readers = readers })
	}
	for _, r := range changes.Unlisted {
		m.reviews.Delete(r)
	}
	for _, r := range changes.Listed {
		m.reviews.Set(r)
	}
}

func withOrWithout[K comparable, V any](m map[K]V, key K, value V, without bool) map[K]V {
	if without {
		delete(m, key)
		return m
	}
	return with(m, key, value)
}

func (m *MemoryTags) edit(name string, change func(*StoredTag)) {
	t := m.tags[name]
	change(&t)
	m.tags = withOrWithout(m.tags, name, t, len(t.Sets)+len(t.Joins)+len(t.Readers) == 0)
}

func (m *MemoryTags) writeOutcomes(c *SetChange) {
	kept := m.outcomes[c.SetID]
	if kept == nil {
		kept = &keptOutcomes{}
	}
	for range c.Sweep {
		_, o, _ := kept.bySequence.PopMin()
		delete(kept.byID, o.id)
	}
	for _, o := range c.Added {
		kept.bySequence.Set(o.Sequence, keptOutcome{o.ID, o.AppendOutcome(nil), o.Result})
		kept.byID = with(kept.byID, o.ID, c.Known(o))
	}
	m.outcomes = withOrWithout(m.outcomes, c.SetID, kept, kept.bySequence.Len() == 0)
}

func (m *MemoryTags) member(id MemberID) KnownMember {
	if kept := m.outcomes[id.SetID]; kept != nil {
		return kept.byID[id.ID]
	}
	return KnownMember{}
}

// Read answers a read.
func (m *MemoryTags) Read(read *TagRead) (found TagsFound) {
	for _, name := range read.Names {
		t := m.tags[name]
		found.Tags = append(found.Tags, StoredTag{name, maps.Clone(t.Sets), maps.Clone(t.Joins), maps.Clone(t.Readers)})
	}
	for _, id := range read.Members {
		found.Members = append(found.Members, m.member(id))
	}
	for shelf := range Shelves {
		if asked, to := read.Reviews[shelf], &found.Reviews[shelf]; asked.Until != 0 {
			m.reviews.Ascend(Review{Shelf: shelf, Due: asked.From}, func(r Review) bool {
				if r.Shelf == shelf {
					*to = append(*to, r)
				}
				return r.Shelf == shelf && r.Due <= asked.Until && len(*to) <= MaxReviews
			})
		}
	}
	return found
}

// Outcomes returns the first MaxExamined outcomes of a set within a span.
func (m *MemoryTags) Outcomes(of SetID, in Span) (found []Ended) {
	if kept := m.outcomes[of]; kept != nil {
		kept.bySequence.Ascend(in.After+1, func(sequence uint64, o keptOutcome) bool {
			if sequence <= in.Last {
				found = append(found, Ended{Result: o.result})
				_ = found[len(found)-1].DecodeSummary(o.summary) // writeOutcomes has encoded it
			}
			return sequence < in.Last && len(found) < MaxExamined
		})
	}
	return found
}
