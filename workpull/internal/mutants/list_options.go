package main

// optionMutants are those of run-at times, deadlines, attempts and priorities.
var optionMutants = []mutant{
	{"options", "a loaded job runs early", "s.Progress == nil && p.schedule(now, j)", "false"},
	{"options", "a load undoes the redrive of a scheduled job", "s.Progress == nil && ", ""},
	{"options", "all scheduled jobs are due with the first", "nil || j.runAt() > now", "nil"},
	{"options", "a scheduled job keeps its payload", "c.cached || state", "state"},
	{"options", "a canceled job stays scheduled", "bl.scheduled.remove(j)\n\tcase", "\n\tcase"},
	{"options", "a finished job counts towards the schedule's limit", "held.count(j, -1)\n\theld.setState", "held.memory.count(j, !held.payloads.cached, -1)\n\theld.setState"},
	{"options", "a job gets its neighbour's options", "nil || rest != shared.Options.Options", "nil"},
	{"options", "a full backlog takes no scheduled job", "max(1, p.cfg.StoreAhead-counted)", "p.cfg.StoreAhead - counted"},
	{"options", "a loaded job never expires", "p.lanes.deadlines.watch(j)\n\t\tif s.Progress", "if s.Progress"},
	{"options", "a dead job expires", "return j.state != jobDead", "return true"},
	{"options", "a job expires while it is held back", "j.mayBeAdopted() && c.holdsBack() {", "false {"},
	{"options", "a job that was held back never expires", "c.deadlines.resume()", ""},
	{"options", "a due job counts as older than a buffered one", "j.token == 0 && j.runAt() != 0", "false"},
	{"options", "a job is redriven after its deadline", "|| p.clock.pastDeadline(now, j) {", "{"},
	{"options", "a job is passed on after its deadline", "0 || p.clock.pastDeadline(now, j):", "0:"},
	{"options", "a job is sent again after its deadline", "case p.clock.pastDeadline(now, j):", "case false:"},
	{"options", "a job's own limit of attempts is ignored", "o != nil && o.MaxAttempts > 0", "false"},
	{"options", "lower priorities always have their turn", "bl.turns.higher >= lowerTurn:", "true:"},
	{"options", "buffered jobs stay before a high one", "misplaced && b.hasRecallable();", "misplaced && false;"},
	{"options", "jobs are buffered while priorities differ", "if !buffers {\n\t\treturn", "if false {\n\t\treturn"},
	{"options", "a lost recall keeps a job before a high one", " || misplaced {", " {"},
}
