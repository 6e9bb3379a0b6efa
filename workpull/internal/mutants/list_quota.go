package main

// quotaMutants are those of the stored count of the rate limit.
var quotaMutants = []mutant{
	{"quota", "a job starts without a reservation", "if !p.sendable(now, j)", "if p.held.payloads.lacks(j) && !p.sendable(now, j) || !w.admitsSend(j)"},
	{"quota", "a reservation holds before it is stored", "!r.granted || r.limit", "r.limit"},
	{"quota", "a reservation is never used up", "s.reservation.used++", ""},
	{"quota", "loaded starts do not count", "s.loadedJobs + s.own()", "s.own()"},
	{"quota", "a write leaves out the loaded starts", "all := slices.Clone(s.loaded)", "var all []Tally"},
	{"quota", "an unused reservation is kept", " || now > r.until && r.used < r.jobs", ""},
	{"quota", "a changed limit is not stored", "r.jobs || r.limit != limit && s.own() > 0)", "r.jobs)"},
	{"quota", "a successor with a count pauses", "own+1 && !stored.CompleteAt(epoch)", "own+1"},
}
