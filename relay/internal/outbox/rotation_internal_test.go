package outbox

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/relay/internal/relay"
)

// modelGroup has the rows of a group, and the room for them in the producer.
type modelGroup struct {
	name       string
	rows, room int
	rowBytes   int64
}

// model stands for the table and the producer in a rotation's turn. Its groups are in the order of their names.
type model struct {
	groups               []*modelGroup
	batches, sent, taken int
}

func (m *model) move(from string, limit int) (batchResult, error) {
	var c claimed
	var outcomes []relay.Outcome
	for _, g := range m.groups {
		for range g.rows {
			if g.name < from || len(c.rows) == limit || c.bytes >= maxBytes {
				break
			}
			var outcome relay.Outcome
			if g.room > 0 {
				outcome.Verdict, g.room, g.rows, m.taken = relay.Remove, g.room-1, g.rows-1, m.taken+1
			}
			c.rows, c.bytes, outcomes = append(c.rows, row{group: g.name}), c.bytes+g.rowBytes, append(outcomes, outcome)
		}
	}
	m.batches, m.sent = m.batches+1, m.sent+len(c.rows)
	return c.result(outcomes), nil
}

func (m *model) movable() (rows int) {
	for _, g := range m.groups {
		rows += min(g.rows, g.room)
	}
	return rows
}

// randomModel has groups of which at most so many run out of room.
func randomModel(random *rand.Rand, fullGroups int) *model {
	m := new(model)
	for i := range 1 + random.IntN(30) {
		g := &modelGroup{name: fmt.Sprintf("%02d", i), rows: random.IntN(1 << random.IntN(9)), rowBytes: 1 << random.IntN(21), room: 1 << 20}
		if i == 0 {
			g.name = "" // the rows without a group
		}
		if fullGroups > 0 && random.IntN(2) == 0 {
			g.room, fullGroups = random.IntN(2)*random.IntN(100), fullGroups-1
		}
		m.groups = append(m.groups, g)
	}
	return m
}

func TestATurnMovesARowIfAGroupHasRoom(t *testing.T) {
	for seed := range uint64(100) {
		m, l := randomModel(rand.New(rand.NewPCG(seed, 0)), maxFullGroups), newRotations(1)[0]
		for m.movable() > 0 {
			settled, _, _ := l.turn(m.move)
			require.True(t, settled, "seed %d", seed)
		}
		assert.LessOrEqual(t, m.sent, 9*m.taken+minRows*m.batches, "seed %d: the rows that are sent in vain are bounded", seed)
	}
}

func TestTurnsReachEachGroupBehindAnyNumberOfFullOnes(t *testing.T) {
	for seed := range uint64(100) {
		m, l := randomModel(rand.New(rand.NewPCG(seed, 0)), 30), newRotations(1)[0]
		for idle := 0; m.movable() > 0; idle++ {
			require.Less(t, idle, 3, "seed %d", seed)
			if settled, _, _ := l.turn(m.move); settled {
				idle = -1
			}
		}
	}
}

func TestAFloodDelaysAnotherGroupByOneBatch(t *testing.T) {
	flood, before, after := &modelGroup{name: "b", rows: 1 << 20, room: 1 << 20}, &modelGroup{name: "a", room: 9}, &modelGroup{name: "c", room: 9}
	m, l := &model{groups: []*modelGroup{before, flood, after}}, newRotations(1)[0]
	for range 10 {
		_, _, _ = l.turn(m.move)
	}
	assert.Equal(t, maxRows, l.limit)
	before.rows, after.rows = 1, 1
	for range 2 {
		_, _, _ = l.turn(m.move)
	}
	assert.Zero(t, before.rows+after.rows)
}

func TestAFullProducerGetsOneSmallBatchForEachGroup(t *testing.T) {
	m, l := &model{groups: []*modelGroup{{name: "a", rows: 1 << 20, room: 5000}, {name: "b", rows: 1 << 20}}}, newRotations(1)[0]
	for range 200 {
		_, _, _ = l.turn(m.move)
	}
	m.sent = 0
	settled, full, err := l.turn(m.move)
	require.NoError(t, err)
	assert.False(t, settled)
	assert.True(t, full)
	assert.Equal(t, 2*minRows, m.sent)
}

func TestAFailureEndsATurn(t *testing.T) {
	failure := errors.New("no answer")
	_, _, err := newRotations(1)[0].turn(func(string, int) (batchResult, error) { return batchResult{}, failure })
	assert.ErrorIs(t, err, failure)
}
