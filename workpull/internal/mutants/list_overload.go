package main

// overloadMutants are those of admission, and of deadlines under overload.
var overloadMutants = []mutant{
	{"overload", "no job is passed over", "bl.passOver(now, clock, &bl.waiting[priority])", ""},
	{"overload", "a run that is cut off teaches nothing", "took < lifetime-lifetime/4", "false"},
	{"overload", "a job with a near deadline is buffered", "bl.overload.nearDeadline || bl.overflow.children.length", "bl.overflow.children.length"},
	{"overload", "a group loses its turn to jobs without deadlines", "s == first || s.first().deadline() != 0", "true"},
	{"overload", "a retry waits until its deadline", "p.clock.timeLeft(now, j) > waited", "true"},
	{"overload", "a retry with a deadline joins the end", "j.expires() || !t.snoozed", "!t.snoozed"},
	{"overload", "low jobs take the turns of normal ones", "bl.turns.normal >= lowerTurn:", "true:"},
	{"admission", "a long delay counts against the limit", "j.runs.due-now > LongDelay", "false"},
	{"admission", "the backlog never overflows", "gate.Starved(now, bl.admissions.lane) >= overflowAfter", "false"},
	{"admission", "every job counts as a parent", "&& j.priority() != highLine", "|| true"},
	{"admission", "parents with groups of their own fill the memory", "j.priority() != highLine", "false"},
	{"admission", "children wait behind all parents", "j.editRuns().overflow = true", ""},
}
