package main

// timeoutMutants are those of options and time-outs.
var timeoutMutants = []mutant{
	{"time-outs", "options are not stored", "lane.go", ", Options: h.receipt.options()}", "}"},
	{"time-outs", "options are not loaded", "lane.go", "p.setOptions(j, s.Options)", ""},
	{"time-outs", "the producer's time-out replaces the job's", "timeout.go", "o != nil && o.Timeout > 0 {", "o != nil && p.cfg.JobTimeout == 0 {"},
	{"time-outs", "a job without options has no time-out", "timeout.go", "return p.cfg.JobTimeout", "return 0"},
	{"time-outs", "the time-out of an announced job begins at 0", "consumer_control.go", "c.begin(now)", "c.tell()"},
	{"time-outs", "a rejection before the deadline is a time-out", "timeout.go", " && r.timedOut(now) {", " && r.delivery.Timeout > 0 {"},
	{"time-outs", "a snooze after the deadline is a time-out", "timeout.go", " && x.Kind == Rejected", ""},
	{"time-outs", "a time-out without an answer spends no attempt", "timeout.go", ".String(), false", ".String(), x.Unanswered"},
	{"time-outs", "a panic begins the time-out again", "consumer.go", "case !c.running.stale:\n\t\tc.tell()", "case !c.running.stale:\n\t\tc.begin(now)"},
}
