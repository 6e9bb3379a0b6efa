package main

// quotaMutants are those of the stored count of the rate limit.
var quotaMutants = []mutant{
	{"quota", "a job starts without a reservation", "dispatch.go", " || !p.starts.reserved(now, p.cfg.RateLimit)", ""},
	{"quota", "a reservation holds before it is stored", "rate_store.go", "!r.granted || ", ""},
	{"quota", "a reservation is never used up", "rate.go", "p.starts.reservation.used++", ""},
	{"quota", "loaded starts do not count", "rate.go", "s.loadedJobs + s.own()", "s.own()"},
	{"quota", "a write leaves out the loaded starts", "rate_store.go", "all := slices.Clone(s.loaded)", "var all []Tally"},
	{"quota", "an unused reservation is kept", "rate_store.go", " || now > r.until && r.used < r.jobs", ""},
	{"quota", "a changed limit is not stored", "rate_store.go", " || r.limit != limit && s.own() > 0", ""},
	{"quota", "a successor with a count pauses", "rate.go", " && !stored.CompleteAt(epoch)", ""},
}
