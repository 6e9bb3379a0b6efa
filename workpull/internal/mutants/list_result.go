package main

// resultMutants are those of results.
var resultMutants = []mutant{
	{"results", "a record lacks the paged failures", "t.paged, t.pagedAtEnd = false, true", "t.paged = false"},
	{"results", "a result is not acknowledged", "|| len(m.Results) > 0 {", "{"},
	{"results", "any acknowledgement releases a result", "r.control != 0 && r.control <= control", "control > 0"},
	{"results", "a tick does not repeat a result", "|| len(c.results.list) > 0 ||", "||"},
	{"results", "a worker goes on after a large result", "|| c.results.full() {", "{"},
	{"results", "each Ack repeats a large result", "case !c.results.postpones(postponedAck):", "default:"},
	{"results", "a tick does not ask for a large result", "c.results.inTransit() &&", "false &&"},
	{"results", "a large result silences its worker", "c.results.inTransit():", "false:"},
	{"results", "a postponed Ack is forgotten", "c.results.postponed != 0:", "false:"},
	{"results", "an older producer stops the worker", "u.release(0, g.Confirmed)", ""},
	{"results", "a new binding gets the results of the last", "c.results, c.stored = unacknowledged{}, 0", "c.stored = 0"},
	{"results", "a late confirmation lacks its result", " Result: result,", ""},
	{"results", "a confirmation outlives its result", "*x = outcome{}", "x.Result = nil"},
	{"results", "an adopted job lacks its result", "c.results.add(sequence, o.Result)", ""},
	{"results", "an ended binding confirms without results", "resultOf(m.Results, h.sequence),", "nil,"},
	{"results", "the producer keeps a result above its limit", "result = result.Within(p.cfg.Results.MaxBytes); result", "result"},
	{"results", "unstored results are not bounded", "p.storage.results.full(p.resultsBudget()) || p.Unstored", "p.Unstored"},
	{"results", "the results of buffered jobs are not bounded", "all.bytes <= refusedResults*budget", "true"},
	{"results", "a canceled job is confirmed without its result after a restart", "k.Done && p.cfg.Results.MaxBytes > 0:", "false:"},
}
