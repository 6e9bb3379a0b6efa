package core

import (
	"math"
	"slices"

	"github.com/workpull/operator/job"
)

// Queues store these types, most of them as JSON. Their times are nanoseconds since 1970.

// SetID names a set.
type SetID struct {
	Tag    string
	Number uint64
}

// SetSummary is what a queue keeps of a set, beside the outcomes. It has none before a member has ended or the set has closed.
type SetSummary struct {
	// First is the store sequence of the first member. Closed is the highest store sequence at the closing, or 0.
	First  uint64 `json:"first,omitempty"`
	Closed uint64 `json:"closed,omitempty"`
	// Confirmed and Dropped count the finished members.
	Confirmed int `json:"confirmed,omitempty"`
	Dropped   int `json:"dropped,omitempty"`
	// Outcomes counts those that the queue has, and Bytes is about their size. ResultBytes is that of their results.
	Outcomes    int `json:"outcomes,omitempty"`
	Bytes       int `json:"bytes,omitempty"`
	ResultBytes int `json:"resultBytes,omitempty"`
	// Joined is set if a join of the set was confirmed, and Lost if its outcomes are given up.
	Joined bool `json:"joined,omitempty"`
	Lost   bool `json:"lost,omitempty"`
	// Drained is set if a periodic run was released for the set. The later runs would miss a job that joins it, so none does.
	Drained bool `json:"drained,omitempty"`
	// LastJoin is the id of the join that was last released for the set, and Seen what Confirmed was then.
	LastJoin string `json:"lastJoin,omitempty"`
	Seen     int    `json:"seen,omitempty"`
	// Began is when the first outcome was stored. Changed is when a member or a join last ended.
	Began   int64 `json:"began,omitempty"`
	Changed int64 `json:"changed,omitempty"`
	// LastResult is when a member last stored a result. The results stay for their retention, even if the set does not.
	LastResult int64 `json:"lastResult,omitempty"`
	// Shelf and Due are the set's place among the reviews. Due is 0 until the queue has this summary.
	Shelf Shelf `json:"shelf,omitempty"`
	Due   int64 `json:"due,omitempty"`
	// Only the set 0, which v0.6.0 has begun, can have these. The outcomes up to the store sequence Since belong to
	// earlier uses of the tag. Taken is set if that release had confirmed its join, so that no periodic run reads it again.
	Since uint64 `json:"since,omitempty"`
	Taken bool   `json:"taken,omitempty"`
}

// View names some sets of a tag.
type View struct {
	// Ranges have the first and the last number of adjacent sets, in ascending order.
	Ranges [][2]uint64 `json:"ranges,omitempty"`
	// Sets is how many sets with outcomes the ranges must have. If there are fewer, outcomes are lost.
	Sets int `json:"sets,omitempty"`
}

// Valid reports whether the ranges ascend. A view that a client has sent back needs that check.
func (v View) Valid() bool {
	var least uint64
	for _, r := range v.Ranges {
		if r[0] < least || r[1] < r[0] || r[1] == math.MaxUint64 {
			return false
		}
		least = r[1] + 1
	}
	return true
}

func (v View) last() uint64 { return v.Ranges[len(v.Ranges)-1][1] }

func (v View) has(number uint64) bool {
	return slices.ContainsFunc(v.Ranges, func(r [2]uint64) bool { return r[0] <= number && number <= r[1] })
}

func (v View) equal(other View) bool {
	return v.Sets == other.Sets && slices.Equal(v.Ranges, other.Ranges)
}

// StoredJoin is what a queue keeps of an unfinished join, beside the job.
type StoredJoin struct {
	// View has its sets if it is released, and otherwise those of the joins that it has replaced.
	View
	Released bool `json:"released,omitempty"`
}

// Reader says how far the runs of a periodic entry have read the tag that they wait for.
type Reader struct {
	// From is above the numbers of all sets that a run has confirmed.
	From uint64 `json:"from,omitempty"`
	// Missed is set if a later set has lost its outcomes, and no run was told.
	Missed bool `json:"missed,omitempty"`
}

// StoredTag is a tag as a queue has it. The controller may change its maps.
type StoredTag struct {
	Name    string
	Sets    map[uint64]SetSummary // by number
	Joins   map[uint64]StoredJoin // by store sequence
	Readers map[string]Reader
}

// MemberID names a member of a set.
type MemberID struct {
	SetID
	ID string
}

// KnownMember is what a set keeps under the id of a finished member. The zero value is none.
type KnownMember struct {
	Sequence uint64
	Ended    int64
	Digest   uint64
	Dropped  bool
}

// TagRead asks a queue for what it has of some tags and members, and for the reviews of each shelf whose times are within a range.
type TagRead struct {
	Names   []string
	Members []MemberID
	Reviews [Shelves]struct{ From, Until int64 } // an Until of 0 asks for none

	tokens []uint64 // of the handshakes that may repeat Members
}

// MaxReviews is how many reviews of a shelf one TagRead returns.
const MaxReviews = 256

// TagsFound is the answer to a TagRead.
type TagsFound struct {
	// Tags and Members have an element for each one that was asked for. Only Members keeps the order.
	Tags    []StoredTag
	Members []KnownMember
	// Reviews has the first reviews of each shelf that was asked for, from the beginning of the range on and in order. It
	// has at least one beyond the range or beyond MaxReviews, if there is one.
	Reviews [Shelves][]Review
}

// TagChanges is what one commit changes of the tags.
type TagChanges struct {
	Sets  []*SetChange
	Joins []*JoinChange
	// Readers replaces those of some tags. An empty map removes them.
	Readers map[string]map[string]Reader
	// Unlisted are the reviews that are removed, and Listed the new ones.
	Unlisted, Listed []Review
	Bytes            ShelfBytes

	bySet    map[*set]*SetChange
	byJoin   map[*join]*JoinChange
	closing  []*join
	reviewed int
	advances bool // the reviews have made progress, so more are read at once
}

// SetChange is what one commit changes of a set.
type SetChange struct {
	SetID
	SetSummary
	// Added are the new outcomes. Sweep is how many of the stored ones the queue removes, at most.
	Added []*Ended
	Sweep int
	// New is set if the queue has no summary yet, and Gone if it removes the summary.
	New, Gone bool

	set *set
}

// JoinChange is what one commit changes of a join.
type JoinChange struct {
	Tag      string
	Sequence uint64
	StoredJoin
	Gone bool

	join *join
}

// Known returns what the set keeps under the id of a member that the change adds.
func (c *SetChange) Known(o *Ended) KnownMember {
	return KnownMember{o.Sequence, c.Changed, o.Digest, o.State == job.Dropped}
}

// These are about what an outcome takes beside its id and its result, and a summary with its review beside the tag.
const outcomeBytes, summaryBytes = 256, 192
