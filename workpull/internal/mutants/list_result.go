package main

// resultMutants are those of results.
var resultMutants = []mutant{
	{"results", "a result is not acknowledged", "flow.go", " || len(m.Results) > 0 {", " {"},
	{"results", "any acknowledgement releases a result", "result.go", "r.control != 0 && r.control <= control ||", "control > 0 ||"},
	{"results", "a tick does not repeat a result", "contact.go", " || len(c.results.list) > 0 ||", " ||"},
	{"results", "a worker goes on after a large result", "consumer.go", " || c.results.full() {", " {"},
	{"results", "each Ack repeats a large result", "consumer_control.go", "case !c.results.postpones(postponedAck):", "default:"},
	{"results", "a tick does not ask for a large result", "contact.go", "case c.results.inTransit() && (", "case false && ("},
	{"results", "a large result silences its worker", "contact.go", "case c.results.inTransit(): //", "case false: //"},
	{"results", "a postponed Ack is forgotten", "consumer_control.go", "case c.results.postponed != 0:", "case false:"},
	{"results", "an older producer stops the worker", "result.go", "u.release(0, g.Confirmed)", ""},
	{"results", "a new binding gets the results of the last", "consumer.go", "\tc.results = unacknowledged{}\n", ""},
	{"results", "a late confirmation lacks its result", "outcomes.go", " Result: result,", ""},
	{"results", "a confirmation outlives its result", "outcomes.go", "*x = outcome{}", "x.result = nil"},
	{"results", "an adopted job lacks its result", "adopt.go", "c.results.add(sequence, o.Result)", ""},
	{"results", "an ended binding confirms without results", "late.go", "resultOf(m.Results, h.sequence)", "nil"},
	{"results", "the producer keeps a result above its limit", "cancel.go", "result = result.Within(p.cfg.Results.MaxBytes); ", ""},
	{"results", "unstored results are not bounded", "producer.go", "!p.resultsFull() && ", ""},
	{"results", "the results of buffered jobs are not bounded", "refusals.go", "p.results.bytes <= refusedResults*p.Budget.Results", "true"},
	{"results", "a canceled job is confirmed without its result after a restart", "keep.go", "k.Done && p.cfg.Results.MaxBytes > 0", "false"},
	{"results", "the history is not bounded in bytes", "history.go", "h.bytes <= MaxHistoryBytes && ", ""},
}
