package core

import (
	"slices"
	"sync"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/internal/joboption"
)

// Groups take turns in each line, and each has GroupConcurrency places for dispatched jobs. The jobs
// without a group take turns as one more group, which has no limit. Each source has such a group of its own.
//
// Two kinds of waiting jobs also occupy one of these places. A loaded job that is held back does, because it may still
// run at a worker. An isolated job does, because the group's other jobs would otherwise take each free place before it
// finds an empty process.

// sourcesPerGroup bounds the lists of a group. Its jobs from further sources take turns like jobs without a source.
const sourcesPerGroup = 16

// group counts the jobs of one group. A named group exists only while it has waiting, delayed or dispatched jobs.
type group struct {
	name                         string
	limit                        int // 0 is none
	waiting, delayed, dispatched int
	lists                        []*groupList       // if there are sources, the one that had the last turn is at the end
	sources                      []string           // those that have lists of their own
	lastTurn                     [priorities]uint64 // by priority: the token of its last dispatch, or the latest token when it began
	node                         listNode[*group]
}

func (g *group) listNode() *listNode[*group] { return &g.node }

// blocked counts the waiting jobs for which the group has no place.
func (g *group) blocked() int {
	if g.limit == 0 {
		return 0
	}
	return max(0, g.waiting-max(0, g.limit-g.dispatched))
}

// index closes the group's lists whose jobs would exceed its concurrency limit, and opens its other lists. Under a
// limit, only one of its sources takes turns in a line. Otherwise the source with fewer groups would get every free place.
func (g *group) index() {
	taken := g.dispatched
	for _, s := range g.lists {
		if s.usesGroupLimit {
			taken += s.length
		}
	}
	for i, s := range g.lists {
		s.yields = g.limit > 0 && len(g.sources) > 0 &&
			slices.ContainsFunc(g.lists[:i], func(other *groupList) bool { return other.line == s.line && other.length > 0 })
		s.closed = g.limit > 0 && (g.dispatched >= g.limit || !s.usesGroupLimit && taken >= g.limit)
		s.index()
	}
}

// GroupNames is the set of the groups in one lane of a session. The controller is the only writer, so it reads without the lock.
type GroupNames struct {
	mu     sync.Mutex
	byName map[string]*group
	// Lane is the name of that lane.
	Lane string
}

// Has reports whether a group exists. Any goroutine may call it.
func (n *GroupNames) Has(name string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.byName[name] != nil
}

// groups has all groups, and sums over them.
type groups struct {
	*GroupNames
	limit      int                // of the dispatched jobs of each named group; 0 is none
	named      int                // the groups, without those of sources
	none       group              // the jobs without a group or a source
	all        linkedList[*group] // in the order in which they began
	everywhere *int               // the groups of all lanes
	groupSums
}

type groupSums struct {
	blocked, full int // the blocked jobs, and the groups that have blocked jobs
	classes       fullgroups.Classes
}

// add adds a group to the sums if n is 1, and removes it if n is -1.
func (s *groupSums) add(g *group, n int) {
	if blocked := g.blocked(); blocked > 0 {
		s.blocked += n * blocked
		s.full += n
		s.classes.Add(fullgroups.Class{Slots: g.limit, Dispatched: g.dispatched, Blocked: blocked}, n)
	}
}

// of returns the group of a job, or nil if that does not exist now.
func (all *groups) of(j *Job) *group {
	if name := j.turn(); name != "" {
		return all.byName[name]
	}
	return &all.none
}

// mayCompete reports whether there is a group, or a source beside other jobs.
func (all *groups) mayCompete() bool {
	return all.named > 0 || len(all.byName)+min(1, all.none.waiting+all.none.dispatched) > 1
}

// inGroup has a bit for each state that a group counts.
const inGroup = 1<<jobWaiting | 1<<jobDelayed | 1<<jobDispatched

func (g *group) count(state jobState, n int) {
	switch state {
	case jobWaiting:
		g.waiting += n
	case jobDelayed:
		g.delayed += n
	case jobDispatched:
		g.dispatched += n
	}
}

// follow counts a change of a job's state. The job is in no line.
func (all *groups) follow(j *Job, to jobState, lastToken uint64) {
	if (1<<j.state|1<<to)&inGroup == 0 {
		return
	}
	g := all.of(j)
	if g == nil {
		g = &group{name: j.turn(), lastTurn: [...]uint64{lastToken, lastToken, lastToken}}
		all.begin(g)
	}
	all.add(g, -1)
	g.count(j.state, -1)
	g.count(to, 1)
	all.add(g, 1)
	switch {
	case g.name != "" && g.waiting+g.delayed+g.dispatched == 0:
		all.end(g)
	case g.limit > 0:
		g.index()
	}
}

func (all *groups) begin(g *group) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byName[g.name] = g; joboption.IsGroup(g.name) {
		g.limit = all.limit
		all.named++
	}
	all.all.put(g, false)
	*all.everywhere++
}

func (all *groups) end(g *group) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if delete(all.byName, g.name); joboption.IsGroup(g.name) {
		all.named--
	}
	all.all.remove(g)
	*all.everywhere--
}

// start discards all groups.
func (all *groups) start(lane string, everywhere *int, limit int) {
	*all = groups{GroupNames: &GroupNames{byName: map[string]*group{}, Lane: lane}, everywhere: everywhere}
	all.all.put(&all.none, false)
	all.tune(limit)
}

// tune gives every group a limit.
func (all *groups) tune(limit int) {
	all.limit, all.groupSums = limit, groupSums{}
	for g := all.all.head; g != nil; g = g.node.next {
		if joboption.IsGroup(g.name) {
			g.limit = limit
		}
		all.add(g, 1)
		g.index()
	}
}

// groupList returns the part of a line that has a group's jobs from a source.
func (bl *backlog) groupList(g *group, source string, l *line) *groupList {
	switch {
	case source == "" || slices.Contains(g.sources, source):
	case len(g.sources) < sourcesPerGroup:
		g.sources = append(g.sources, source)
	default:
		source = ""
	}
	for _, s := range g.lists {
		if s.line == l && s.source == source {
			return s
		}
	}
	s := &groupList{line: l, source: source, group: g, usesGroupLimit: l == &bl.isolated}
	for i := range bl.loaded {
		s.usesGroupLimit = s.usesGroupLimit || l == &bl.loaded[i]
	}
	g.lists = append(g.lists, s)
	return s
}

// takeTurn removes a job from its line, because the job is about to be dispatched under token. The job's group and source
// then move behind the others of that priority.
func (bl *backlog) takeTurn(j *Job, token uint64) {
	from, priority := bl.listOf(j), j.priority()
	from.line.untilLook--
	if from == from.line.heir {
		from.line.endPassedTurns(true)
	}
	g := from.group
	g.lastTurn[priority] = token
	for _, s := range g.lists {
		if s == from || s.source == from.source && (s.line == &bl.waiting[priority] || s.line == &bl.retries[priority]) {
			s.endTurn()
		}
	}
	if len(g.sources) > 0 {
		i := slices.Index(g.lists, from)
		g.lists = append(slices.Delete(g.lists, i, i+1), from)
	}
	from.remove(j)
}

// hasTurnBefore reports whether the group of j has waited longer for a dispatch than the group of other.
func (bl *backlog) hasTurnBefore(j, other *Job) bool {
	return bl.groups.of(j).lastTurn[j.priority()] < bl.groups.of(other).lastTurn[j.priority()]
}
