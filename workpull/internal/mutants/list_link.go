package main

// linkMutants are those of slow links.
var linkMutants = []mutant{
	{"link", "a payload on its way is sent again", "sending.go", ", j.binding.transit.mayArrive(j.sequence):", ":"},
	{"link", "a lost payload is never sent again", "registration.go", "b.transit.registered()", ""},
	{"link", "a repeated registration lets a payload be sent again", "registration.go", "if r.Nonce > b.reg.Nonce {", "if true {"},
	{"link", "a payload on its way is recalled", "recall.go", " && !b.transit.underWay(s)", ""},
	{"link", "a worker that was reached loses its lease", "producer.go", " && !b.reached", ""},
	{"link", "a request repeats a result on its way", "consumer_control.go", "if c.results.postpones(kind) {", "if false {"},
	{"link", "a farewell repeats a result on its way", "consumer_control.go", "if c.results.postpones(postponedAck) {", "if false {"},
	{"link", "refused results are repeated at each registration", "refusals.go", "r.withheld = !r.invited", "r.withheld = false"},
	{"link", "all refused results are invited at once", "refusals.go", "s.invited+r.bytes", "s.invited"},
	{"link", "a silent worker keeps its invitation", "producer.go", "p.results.refusals.expire()", ""},
}
