package main

// outcomeMutants are those of failures, snoozes and dead jobs whose binding has ended.
var outcomeMutants = []mutant{
	{"late outcomes", "a worker repeats only confirmations", "if !o.void", "if o.Declined == nil"},
	{"late outcomes", "a canceled run is charged", " || r.canceled),", "),"},
	{"late outcomes", "a drain waits only to report confirmations", "!o.void &&", "o.Declined == nil &&"},
	{"late outcomes", "a pod with unstored confirmations is empty", "b.holds() == 0 && b.unstored.outcomes > 0", "false"},
	{"unstored", "a worker gets more jobs than it remembers", "b.holds()+b.unstored.outcomes >= Outcomes(b.window) || ", ""},
	{"unstored", "a worker gets more results than it remembers", " || b.unstored.bytes > maxRepeatable\n", "\n"},
	{"unstored", "jobs start while the queue is stalled", " || p.Unstored() > 0", ""},
	{"unstored", "a failure counts as stored", "j.unsaved || j.state == jobEnding", "j.state == jobEnding"},
	{"unstored", "a worker keeps every result", "c.outcomes.keepResults(maxRepeatable + c.results.bytes)", ""},
	{"unstored", "a full worker waits for a shared commit", " && !s.urgent", ""},
	{"late outcomes", "a stalled queue is taken to store", " - c.stalled", ""},
	{"late outcomes", "reasons have no bound", "0 || o.reasons.bytes > maxReasons", "0"},
	{"late outcomes", "the revision is ignored", "h.Revision >= j.Revision() && ", ""},
	{"late outcomes", "an attempt is charged twice", " && h.Attempt >= j.Attempt", ""},
	{"late outcomes", "a redrive is undone", "p.revise(j, now)", ""},
	{"late outcomes", "the revision is not loaded", "t.revision =", "_ ="},
	{"late outcomes", "a dispatch lacks the revision", "Revision: j.Revision(), ", ""},
	{"late outcomes", "lost charges are not restored", "p.catchUp(j, &o.HeldAttempt)", ""},
	{"late outcomes", "an adopted attempt loses its number", "p.catchUp(j, h)", ""},
	{"late outcomes", "a snooze counts from its arrival", "p.snooze(o.Ended,", "p.snooze(now,"},
	{"late outcomes", "a backoff counts from its arrival", "p.retry(o.Ended,", "p.retry(now,"},
	{"late outcomes", "the outcome of the next run is ignored", "j.runs.revision = o.Revision + 1", "p.revise(j, now)"},
	{"late outcomes", "a queue without progress takes them", "o.Session != p.session && !p.cfg.Keeps:", "false:"},
	{"late outcomes", "a job without an answer is charged", "|| x.Unanswered {", "{"},
}
