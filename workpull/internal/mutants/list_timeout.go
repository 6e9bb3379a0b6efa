package main

// timeoutMutants are those of options and time-outs.
var timeoutMutants = []mutant{
	{"time-outs", "options are not stored", "h.payload, Options: h.receipt.options(),", "h.payload,"},
	{"time-outs", "options are not loaded", "p.lanes.setOptions(j, s.Options)", "p.lanes.setOptions(j, nil)"},
	{"time-outs", "the producer's time-out replaces the job's", "o.Timeout >", "c.JobTimeout =="},
	{"time-outs", "a job without options has no time-out", "return c.JobTimeout", "return 0"},
	{"time-outs", "the time-out of an announced job begins at 0", "c.begin(now)\n\t}", "c.emitDeliver()\n\t}"},
	{"time-outs", "a rejection before the deadline is a time-out", "r.timedOut(now)", "r.delivery.Timeout > 0"},
	{"time-outs", "a snooze after the deadline is a time-out", "nil && x.Kind == Rejected", "nil"},
	{"time-outs", "a time-out without an answer spends no attempt", "x.Broken\n\t\tif remarked", "x.Unanswered\n\t\tif remarked"},
	{"time-outs", "a panic begins the time-out again", "c.emitDeliver()\n\tdefault:", "c.begin(now)\n\tdefault:"},
}
