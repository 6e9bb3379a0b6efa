package main

// optionMutants are those of run-at times, deadlines, attempts and priorities.
var optionMutants = []mutant{
	{"options", "a loaded job runs early", "lane.go", "s.Progress == nil && p.schedule(now, j)", "false"},
	{"options", "a load undoes the redrive of a scheduled job", "lane.go", "s.Progress == nil && p.schedule", "p.schedule"},
	{"options", "all scheduled jobs are due with the first", "schedule.go", "j == nil || j.runAt() > p.wall(now)", "j == nil"},
	{"options", "a scheduled job keeps its payload", "payloads.go", "else if c.cached || state", "else if state"},
	{"options", "a canceled job stays scheduled", "cancel.go", "p.scheduled.remove(j)", ""},
	{"options", "a finished job counts towards the schedule's limit", "flow.go", "p.book(j, -1)", ""},
	{"options", "a job gets its neighbour's options", "options.go", " || rest != *shared.Options", ""},
	{"options", "a full backlog takes no scheduled job", "handshake.go", "max(1, p.cfg.StoreAhead-p.counted())", "p.cfg.StoreAhead-p.counted()"},
	{"options", "a loaded job never expires", "lane.go", "p.hold(j)\n\t\tp.deadlines.watch(j)", "p.hold(j)"},
	{"options", "a dead job expires", "deadline.go", "case j.state != jobDead:", "default:"},
	{"options", "a job expires while it is held back", "deadline.go", "j.loaded && p.settles():", "false:"},
	{"options", "a job that was held back never expires", "adopt.go", "p.deadlines.resume()", ""},
	{"options", "a due job counts as older than a buffered one", "schedule.go", "j.token == 0 && ", "false && "},
	{"options", "a job is redriven after its deadline", "requeue.go", " || p.pastDeadline(now, j) {", " {"},
	{"options", "a job is passed on after its deadline", "requeue.go", " || p.pastDeadline(now, j):", ":"},
	{"options", "a job is sent again after its deadline", "flow.go", "case p.pastDeadline(now, j):", "case false:"},
	{"options", "a job's own limit of attempts is ignored", "attempts.go", "o != nil && o.MaxAttempts > 0", "false"},
	{"options", "lower priorities always have their turn", "priority.go", "p.preferred.higher >= lowerTurn", "true"},
	{"options", "buffered jobs stay before a high one", "priority.go", "for b.loaded() {", "for false {"},
	{"options", "jobs are buffered while priorities differ", "dispatch.go", "if p.unbuffered > 0 {", "if false {"},
	{"options", "a lost recall keeps a job before a high one", "producer.go", " || p.unbuffered > 0", ""},
}
