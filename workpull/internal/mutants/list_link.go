package main

// linkMutants are those of slow links.
var linkMutants = []mutant{
	{"link", "a payload on its way is sent again", "j.readRuns().awaitsResend, b.transit.mayArrive(s):", "j.readRuns().awaitsResend:"},
	{"link", "a lost payload is never sent again", "b.transit.registered()", ""},
	{"link", "a repeated registration lets a payload be sent again", "r.Nonce > b.reg.Nonce", "true"},
	{"link", "a payload on its way is recalled", " && !b.transit.underWay(s)", ""},
	{"link", "a worker that was reached loses its lease", " && !r.sendArrived", ""},
	{"link", "a request repeats a result on its way", "c.results.postpones(kind)", "false"},
	{"link", "a drain repeats a result on its way", "c.results.postpones(postponedAck) {", "false {"},
	{"link", "refused results are repeated at each registration", "!r.invited", "false"},
	{"link", "all refused results are invited at once", "s.invited+r.bytes", "s.invited"},
	{"link", "a silent worker keeps its invitation", "s.results.refusals.expire()", ""},
}
