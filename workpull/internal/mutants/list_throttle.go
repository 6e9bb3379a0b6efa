package main

// throttleMutants are those of groups and the rate limit.
var throttleMutants = []mutant{
	{"groups", "a group keeps its turn", "s.among.lists.move(s, false)\n\t\ts.line.turns", "s.line.turns"},
	{"groups", "a source keeps its turn", "s.line.turns.sources.move(s.among, false)", ""},
	{"groups", "one source gets every place of a group", " && !s.yields", ""},
	{"groups", "a group that joins goes first", "s.among.lists.put(s, false)", "s.among.lists.put(s, true)"},
	{"groups", "a new group has no limit", "g.limit = all.limit", ""},
	{"groups", "jobs without a group have a limit", "if joboption.IsGroup(g.name) {", "if true {"},
	{"groups", "a source has the limit of a group", "= g; joboption.IsGroup(g.name) {", "= g; true {"},
	{"groups", "a full group stays closed", "g.limit > 0:", "g.limit > 0 && to == jobDispatched:"},
	{"groups", "a loaded job takes no place", "l == &bl.loaded[i]", "i < 0"},
	{"groups", "an isolated job takes no place", "g, usesGroupLimit: l == &bl.isolated}", "g}"},
	{"groups", "an empty group stays", "all.end(g)", ""},
	{"groups", "jobs with a place are blocked", "g.waiting-max(0, g.limit-g.dispatched))", "g.waiting)"},
	{"rate", "an isolated job ignores the rate limit", "if p.parkIfLimited(now, l) {\n\t\t\tcontinue", "if false {\n\t\t\tcontinue"},
	{"rate", "one more job starts", "- limit.Jobs", "- limit.Jobs - 1"},
	{"rate", "a job counts from its dispatch", " && (b.held == 0 || b.started >= b.dispatched)", ""},
	{"rate", "a restart forgets the starts", "p.rates.restart()", "p.rates = rates{}"},
	{"rate", "jobs are buffered under a rate limit", "return l.cfg.rateLimited() || ", "return "},
	{"rate", "a frozen worker holds the rate limit", "now-b.progressedAt >= StartReportTimeout", "false"},
	{"rate", "a pod that snoozes gets all jobs", "b.process.demote()\n\t\t\tp.snooze(now,", "\n\t\t\tp.snooze(now,"},
	{"rate", "a frozen pod gets all jobs", "b.process.demote()\n\t}", "\n\t}"},
	{"rate", "a successor does not pause", "s.tookOver, s.tookOverAt = true, now", ""},
}
