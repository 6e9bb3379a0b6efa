package main

var roomMutants = []mutant{
	{"room", "a refused result holds up all confirmations", "s.deferrals.refused = need", "s.room.blocked = true"},
	{"room", "jobs start beside deferred results", "p.expiring || p.storage.defers() ||", "p.expiring ||"},
	{"room", "no join starts beside deferred results", "joins = p.dispatchJoins(now)", "joins = nil"},
	{"room", "the result of a join waits like any other", `all.few || j.after() != "" ||`, "all.few ||"},
	{"room", "a confirmation passes a deferred one of its key", "!d.keys[j.uniqueKey()]", "true"},
	{"room", "a set takes all room", "if p.holdForRoom(j) {", "if false {"},
	{"room", "the running members of a set take no room", "least) - s.started", "least)"},
	{"room", "a new set expects no results", "if s.untried() {", "if false {"},
	{"room", "the first member of a set waits", "least = 1", "least = 0"},
	{"room", "a member that makes room waits for room", "each == 0 || !grows", "each == 0"},
	{"room", "members never get room", "p.releaseForRoom(now)\n", "\n"},
	{"room", "a set in memory loses results that no join has read", " && (c.Shelf != recent || c.Joined || c.ResultBytes == 0)", ""},
}
