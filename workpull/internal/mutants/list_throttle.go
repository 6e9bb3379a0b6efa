package main

// throttleMutants are those of groups and the rate limit.
var throttleMutants = []mutant{
	{"groups", "a group keeps its turn", "line.go", "if s.beside.below != nil {", "if false {"},
	{"groups", "a group that joins goes first", "line.go", "l.turns.put(s, false)", "l.turns.put(s, true)"},
	{"groups", "a new group has no limit", "group.go", "limit: p.cfg.GroupConcurrency, ", ""},
	{"groups", "jobs without a group have a limit", "group.go", "if g.name != \"\" {", "if true {"},
	{"groups", "a full group stays closed", "group.go", "case g.limit > 0:", "case g.limit > 0 && to == jobDispatched:"},
	{"groups", "a loaded job takes no place", "group.go", "s.reserves || l == &p.loaded[i]", "s.reserves || i < 0"},
	{"groups", "a suspect takes no place", "group.go", ", reserves: l == &p.solos", ""},
	{"groups", "an empty group stays", "group.go", "\t\tall.end(g)\n", ""},
	{"groups", "jobs with a place are blocked", "group.go", "g.waiting-max(0, g.limit-g.dispatched)", "g.waiting"},
	{"rate", "a suspect ignores the rate limit", "suspects.go", " && p.rateWait(now) == 0", ""},
	{"rate", "one more job starts", "rate.go", "s.own() - limit.Jobs", "s.own() - limit.Jobs - 1"},
	{"rate", "a job counts from its dispatch", "producer.go", " && (b.held == 0 || b.started >= b.dispatched)", ""},
	{"rate", "a restart forgets the starts", "rate.go", "\treturn s\n", "\treturn starts{}\n"},
	{"rate", "jobs are buffered under a rate limit", "priority.go", "p.rateLimited() || ", ""},
	{"rate", "a frozen worker holds the rate limit", "producer.go", "now-b.progressed >= StartPatience", "false"},
	{"rate", "a pod that snoozes gets all jobs", "flow.go", "b.process.demote()", ""},
	{"rate", "a frozen pod gets all jobs", "producer.go", "b.process.demote()", ""},
	{"rate", "a successor does not pause", "rate.go", "s.tookOver, s.tookOverAt = true, now", ""},
}
