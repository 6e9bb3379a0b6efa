package outbox

const (
	// A batch has from minRows to maxRows rows, and no further row once it has maxBytes.
	minRows, maxRows = 4, 1000
	maxBytes         = 4 << 20
	// maxFullGroups is how many groups can be without room while another one has room. A producer keeps a tenth of its
	// backlog for each group.
	maxFullGroups = 9
)

// rotation chooses the next batch of one priority. It goes round the groups in the order of their names, and takes at most one
// batch from each. So a group with many rows, or one for which the producer has no room, holds up no other.
type rotation struct {
	from  string // the next batch begins with the first group at or after this name; empty at the start of a round
	limit int    // of the next batch's rows; it follows how many the producer takes
}

func newRotations(n int) []rotation {
	rotations := make([]rotation, n)
	for i := range rotations {
		rotations[i].limit = minRows
	}
	return rotations
}

// batchResult is what a rotation needs to know about a batch.
type batchResult struct {
	rows    int
	settled int  // the rows that were removed or set aside
	cut     bool // the batch has reached maxBytes
	full    bool // a row has found no room
	// group is that of the first row without room, or else that of the last row.
	group string
}

// turn moves batches until one has settled a row, or until no group is likely to have room. The result full is that of
// the batch which has settled rows, and otherwise says whether any row has found no room.
func (r *rotation) turn(move func(from string, limit int) (batchResult, error)) (settled, full bool, err error) {
	wholeRound := false
	for range maxFullGroups + 2 { // one more for the end of a round
		wholeRound = wholeRound || r.from == ""
		b, err := move(r.from, r.limit)
		if err != nil {
			return false, false, err
		}
		if r.advance(b); b.settled > 0 {
			return true, b.full, nil
		}
		if full = full || b.full; wholeRound && r.from == "" {
			break
		}
	}
	return false, full, nil
}

func (r *rotation) advance(b batchResult) {
	r.from = ""
	if b.full || b.cut || b.rows == r.limit {
		r.from = b.group + "\x01" // the least text after the group's name, because PostgreSQL's text has no zero byte
	}
	switch {
	case b.cut:
		r.limit = 2 * b.rows
	case b.rows > 0: // it falls slowly, so that one full group does not slow down the others
		r.limit = max(2*b.settled, r.limit*3/4)
	}
	r.limit = min(max(r.limit, minRows), maxRows)
}
