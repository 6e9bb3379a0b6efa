package main

var laneMutants = []mutant{
	{"lanes", "a lane keeps its turn", "if ls.index(l); l.counted.competing > 0 {", "if ls.index(l); false {"},
	{"lanes", "a lane with long jobs takes every slot", "l.counted.competingJobs*s.sums.competing > s.sums.competingJobs", "false"},
	{"lanes", "a lane exceeds its concurrency", "taken >= l.slots()", "taken > l.slots()"},
	{"lanes", "a paused lane dispatches", "bl.length() == 0 || l.paused", "bl.length() == 0"},
	{"lanes", "a lane has the producer's attempts", "cmp.Or(own.MaxAttempts, c.MaxAttempts)", "c.MaxAttempts"},
	{"lanes", "a lane has the producer's time-out", "cmp.Or(time.Duration(own.JobTimeout), c.JobTimeout)", "c.JobTimeout"},
	{"lanes", "a lane has the producer's rate limit", "own.RateLimit.Jobs > 0 {", "false {"},
	{"lanes", "jobs stay in their lanes when the kinds move", "!next.RoutesLike(before)", "before == nil"},
	{"lanes", "a restart forgets the earlier lanes", "len(stored.Lanes) > 0 {", "false {"},
	{"lanes", "a removed lane is forgotten with its jobs", "l.held == 0 && p.lanes.table.Dispensable(i)", "p.lanes.table.Dispensable(i)"},
	{"lanes", "a removed lane is forgotten with its entries", "&& !p.hasEntries(l)", ""},
	{"lanes", "a renamed lane forgets its starts", "p.rates.of(lane.To).inherit(now, p.rates.of(lane.From))", "_ = lane"},
	{"lanes", "a stored job's kind is never read", "j.loaded && p.Classify != nil", "false && p.Classify != nil"},
	{"lanes", "slow jobs are buffered before those of other lanes", "l.set.crew.shared && l.jobTime > slowJob", "false"},
	{"lanes", "lanes that share a rate limit resume in any order", "return cmp.Compare(a.lastTurn, b.lastTurn)", "return cmp.Compare(b.lastTurn, a.lastTurn)"},
	{"lanes", "a harmful lane does not rest", "wait := l.resting(now)", "var wait time.Duration"},
	{"lanes", "a harmful lane runs many jobs", "if l.harmful() {\n\t\treturn 1", "if false {\n\t\treturn 1"},
	{"lanes", "a success does not end a rest", "ls.endHarm(now, l)", ""},
	{"lanes", "a parked lane waits for the next tick", "if len(p.lanes.parked) > 0 {", "if false {"},
}
