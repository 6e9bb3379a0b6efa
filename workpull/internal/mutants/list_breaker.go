package main

// breakerMutants are those of the circuit breaker and of the failures that are spared at canaries.
var breakerMutants = []mutant{
	{"breaker", "it opens at once", " && now-br.since >= OpensAfter", ""},
	{"breaker", "one job is evidence repeatedly", "m.streak <= br.ended", "true"},
	{"breaker", "probes are not paced", "return now >= pr.nextAt", "return true"},
	{"breaker", "an open breaker charges bad jobs", "case br.open, br.tripped() && !m.bad:", "case br.tripped() && !m.bad:"},
	{"breaker", "a last attempt is always spared", "m.reprieved = true", ""},
	{"breaker", "a service has no time to recover", "br.recoveredBy = now + recoveryTime", ""},
	{"breaker", "jobs that look bad are never evidence", "m.bad && br.doubt == 0", "m.bad"},
	{"breaker", "a job from before the outage ends it", "j.token < br.firstToken", "false"},
	{"breaker", "the first failure alone dates the outage", "now, max(br.firstToken, j.token)", "now, br.firstToken"},
	{"breaker", "a failure after long work slows the recovery", "r.later, r.longest = true, took", "r.later = true"},
	{"breaker", "no run is promising", "age > br.lengths.promising()", "false"},
	{"breaker", "quick bad jobs stop the growth of pools", " && now >= br.growsUntil", ""},
	{"breaker", "it opens while slow jobs succeed", "!br.open && now-br.began < br.lengths.promising()", "false"},
	{"breaker", "a group never counts as bad", " || g.count >= badGroupAfter", ""},
	{"breaker", "the rest of a bad run opens it again", " || j.StoreSequence <= br.badUpTo", ""},
	{"breaker", "no failed job runs after it closes", "witness = br.witness", ""},
	{"breaker", "retries hide the next job from probes", "p.firstUntried(p.nextHead())", "p.nextHead()"},
	{"breaker", "it has no time limit", "br.open, br.expired = false, true", ""},
	{"breaker", "a restart shortens a spared job's wait", "now+longestSpare", "now"},
	{"breaker, canaries", "a canary kills a job", "(b.pod.canaryIn != nil || unnamed) && !t.canary.Cleared", "false"},
	{"breaker, canaries", "a canary spares a job for ever", " && t.sparedByCanaries < maxSparedByCanaries", ""},
	{"breaker, canaries", "an outage clears a job", "t.canary.Cleared = false", ""},
	{"breaker, canaries", "a job with one attempt runs again", "last && j.Attempt > 1", "last"},
}
