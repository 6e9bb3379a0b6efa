package admission

import (
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// fill reserves places until a job is refused, and returns their number.
func fill(g *Gate, k Kind, child bool) (n int) {
	for g.Reserve(strconv.Itoa(len(g.reserved)), k, child) == nil {
		n++
	}
	return n
}

func TestLowerPrioritiesTakeNoRoomFromAJob(t *testing.T) {
	g := New(100)
	for _, priority := range []job.Priority{job.Low, job.Normal, job.High} {
		require.Equal(t, 100, fill(g, Kind{Priority: priority}, false), priority)
	}
}

func TestAFloodLeavesTheLastMemoryToOthers(t *testing.T) {
	g := New(1_000_000)
	flood := Kind{Group: "flood"}
	g.Count(flood, 1000)
	g.SetState(State{Memory: MemoryTight})
	require.ErrorIs(t, g.Reserve("more", flood, false), ErrNoMemory)
	require.NoError(t, g.Reserve("child", flood, true))
	require.NoError(t, g.Reserve("urgent", Kind{Group: "flood", Priority: job.High}, false))
	require.NoError(t, g.Reserve("plain", Kind{}, false))
	require.Greater(t, fill(g, Kind{Group: "other"}, false), 100)
	g.SetState(State{Memory: MemoryHalf})
	require.NoError(t, g.Reserve("more", flood, false))
}

func TestHigherPrioritiesDo(t *testing.T) {
	g := New(100)
	fill(g, Kind{Priority: job.High}, false)
	require.Zero(t, fill(g, Kind{}, false))
	require.Equal(t, 10, fill(g, Kind{Group: "other", Priority: job.Low}, false), "another group keeps its tenth")
}

func TestSmallGroupsHaveRoomUntilTheirTenthsFillTheLimit(t *testing.T) {
	g := New(100)
	require.Equal(t, 100, fill(g, Kind{Group: "flood"}, false))
	require.Equal(t, []string{"flood"}, g.LargeGroups())
	for n := range 9 {
		require.Equal(t, 10, fill(g, Kind{Group: strconv.Itoa(n)}, false))
	}
	require.Zero(t, fill(g, Kind{Group: "last"}, false))
	require.Nil(t, g.LargeGroups())
}

func TestChildrenHaveRoomOfTheirOwn(t *testing.T) {
	g := New(100)
	require.Equal(t, 100+ChildRoom, fill(g, Kind{}, true))
	require.False(t, g.Enter("0", Kind{}))

	g.SetState(State{})
	g.SetLane("", LaneState{Overflow: true})
	require.ErrorIs(t, g.Reserve("other", Kind{}, false), ErrNoRoom)
	require.NoError(t, g.Reserve("child", Kind{}, true))
	require.True(t, g.Enter("child", Kind{}))
	g.SetState(State{Memory: MemoryTight})
	require.ErrorIs(t, g.Reserve("next", Kind{}, true), ErrNoRoom)
}

func TestTheLastMemoryIsForHighJobs(t *testing.T) {
	for memory, want := range map[Memory][3]error{ // for a high job, a child, and a child beyond the limit
		MemoryAmple:    {},
		MemoryHalf:     {nil, nil, ErrNoRoom},
		MemoryFull:     {nil, ErrNoMemory, ErrNoMemory},
		MemoryExceeded: {ErrNoMemory, ErrNoMemory, ErrNoMemory},
	} {
		g := New(2)
		g.SetState(State{Memory: memory})
		require.Equal(t, want, [3]error{g.Reserve("a", Kind{Priority: job.High}, false), g.Reserve("b", Kind{}, true), g.Reserve("c", Kind{}, true)})
	}
}

func TestChildrenStarveUntilAJobOfTheirKindLeaves(t *testing.T) {
	g, other := New(1), Kind{Group: "other"}
	g.SetState(State{Memory: MemoryHalf})
	g.Enter("a", Kind{})
	g.Enter("b", other)
	starved := func(from, to time.Duration) time.Duration {
		require.Error(t, g.Reserve("child", Kind{Priority: job.Normal}, true))
		g.Starved(from, "")
		return g.Starved(to, "")
	}
	require.Equal(t, time.Second, starved(0, time.Second))
	g.Count(other, -1)
	require.Equal(t, 3*time.Second, starved(2*time.Second, 3*time.Second))
	require.Zero(t, starved(4*time.Second, 5*time.Second+refusalMemory), "the client has given up")
	starved(time.Hour, time.Hour)
	g.Count(Kind{}, -1)
	require.Zero(t, g.Starved(time.Hour+time.Second, ""))
}

func TestAWaiterIsWokenWhenAJobLeaves(t *testing.T) {
	g := New(1)
	g.Enter("a", Kind{})
	has, changed := g.HasRoom(Kind{}, false)
	require.False(t, has)
	g.Count(Kind{}, -1)
	<-changed
	has, _ = g.HasRoom(Kind{}, false)
	require.True(t, has)
}

func TestTheBacklogIsBoundedAndForgetsWhatHasLeft(t *testing.T) {
	const limit = 30
	random, g := rand.New(rand.NewPCG(1, 2)), New(limit)
	var entered []Kind
	byPriority := map[job.Priority]int{}
	for n := range 20_000 {
		id := strconv.Itoa(n)
		k := Kind{Group: [...]string{"", "a", "a", id}[random.IntN(4)], Priority: [...]job.Priority{job.High, "", job.Low}[random.IntN(3)]}
		switch i := random.IntN(4 * max(1, len(entered))); {
		case i < len(entered):
			g.Count(entered[i], -1)
			byPriority[entered[i].Priority]--
			entered[i], entered = entered[len(entered)-1], entered[:len(entered)-1]
		case g.Reserve(id, k, false) != nil:
		case n%5 == 0:
			g.Release(id)
		default:
			g.Enter(id, k)
			entered = append(entered, k)
			byPriority[k.Priority]++
			require.LessOrEqual(t, byPriority[k.Priority], 2*limit)
		}
		if n%1000 == 0 {
			g.SetLimit(limit)
		}
	}
	for _, k := range entered {
		g.Count(k, -1)
	}
	require.Equal(t, newBacklog(limit), g.of(""))
	require.Empty(t, g.reserved)
}

func TestEachLaneHasItsOwnRoom(t *testing.T) {
	g := New(100)
	require.Equal(t, 100, fill(g, Kind{Lane: "imports"}, false))
	require.NoError(t, g.Reserve("mail", Kind{Lane: "mails"}, false))

	g.SetLimit(200)
	g.SetLane("imports", LaneState{Dominates: true})
	g.SetState(State{Memory: MemoryTight})
	require.ErrorIs(t, g.Reserve("import", Kind{Lane: "imports"}, false), ErrNoMemory)
	require.NoError(t, g.Reserve("another mail", Kind{Lane: "mails"}, false))

	g.Enter("mail", Kind{Lane: "letters"}) // the lanes have changed since the reservation
	require.Equal(t, [2]int{0, 1}, [2]int{g.Jobs("mails"), g.Jobs("letters")})
}
