package main

// outcomeMutants are those of failures, snoozes and dead jobs whose binding has ended.
var outcomeMutants = []mutant{
	{"late outcomes", "a worker tells only confirmations", "outcomes.go", "if !o.void {", "if o.Declined == nil {"},
	{"late outcomes", "a canceled run is charged", "outcomes.go", " || r.canceled)", ")"},
	{"late outcomes", "a drain waits only to tell confirmations", "outcomes.go", "return !o.void &&", "return o.Declined == nil &&"},
	{"late outcomes", "a stalled queue is taken to store", "outcomes.go", " - c.stalled", ""},
	{"late outcomes", "reasons have no bound", "outcomes.go", " || o.reasons.bytes > maxReasons", ""},
	{"late outcomes", "the revision is ignored", "revision.go", "return h.Revision >= j.Revision() && ", "return "},
	{"late outcomes", "an attempt is charged twice", "revision.go", " && h.Attempt >= j.Attempt", ""},
	{"late outcomes", "a redrive is undone", "requeue.go", "\tp.revise(j, now)\n", ""},
	{"late outcomes", "the revision is not loaded", "keep.go", "t.revision = k.Revision", "_ = k.Revision"},
	{"late outcomes", "a dispatch lacks the revision", "dispatch.go", "Revision: j.Revision(), ", ""},
	{"late outcomes", "lost charges are not restored", "late.go", "\tp.catchUp(j, &o.HeldAttempt)\n", ""},
	{"late outcomes", "an adopted attempt loses its number", "adopt.go", "\t\tp.catchUp(j, h)\n", ""},
	{"late outcomes", "a snooze counts from its arrival", "late.go", "p.snooze(o.Ended,", "p.snooze(now,"},
	{"late outcomes", "a backoff counts from its arrival", "late.go", "p.retry(o.Ended,", "p.retry(now,"},
	{"late outcomes", "the outcome of the next run is ignored", "late.go", "\t\tj.runs.revision = o.Revision + 1\n", "\t\tp.revise(j, now)\n"},
	{"late outcomes", "a queue without progress takes them", "late.go", "o.Session != p.session && !p.cfg.Keeps:", "false:"},
	{"late outcomes", "a job without an answer is charged", "late.go", " || x.Unanswered {", " {"},
}
