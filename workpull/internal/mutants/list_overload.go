package main

// overloadMutants are those of admission, and of deadlines under overload.
var overloadMutants = []mutant{
	{"overload", "no job is passed over", "dispatch.go", "p.passOver(now, &p.waiting[priority])", ""},
	{"overload", "a run that is cut off teaches nothing", "overload.go", "if took < lifetime-lifetime/4 {", "if false {"},
	{"overload", "a job with a near deadline is buffered", "priority.go", "p.overload.tight || ", ""},
	{"overload", "a group loses its turn to jobs without deadlines", "overload.go", "looked == 0 || s.first().deadline() != 0", "true"},
	{"overload", "a retry waits until its deadline", "retries.go", "return p.timeLeft(now, j) > waited", "return true"},
	{"overload", "a retry with a deadline joins the end", "requeue.go", "j.deadline() != 0 || ", ""},
	{"overload", "low jobs take the turns of normal ones", "priority.go", "p.preferred.normal >= lowerTurn", "true"},
	{"admission", "a long delay counts against the limit", "attempts.go", "j.runs.due-now > LongDelay", "false"},
	{"admission", "the backlog never overflows", "overflow.go", "gate.Starved(now) >= overflowAfter", "false"},
	{"admission", "every job counts as a parent", "overflow.go", "large && j.priority() != highLine", "large || true"},
	{"admission", "parents with groups of their own fill the memory", "overflow.go", "large && j.priority() != highLine", "large && false"},
	{"admission", "children wait behind all parents", "admission.go", "j.editRuns().overflow = true", ""},
}
