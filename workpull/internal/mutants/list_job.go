package main

// jobMutants are those of states, lists, the history, the limit and redrives.
var jobMutants = []mutant{
	{"states", "a recalled job may not change its worker", "job.go", "jobDispatched: 1<<jobDispatched | ", "jobDispatched: "},
	{"listing", "a page repeats the last job of the one before", "list.go", "StoreSequence > in.After", "StoreSequence >= in.After"},
	{"listing", "a list has jobs that were stored after it began", "list.go", "if j.StoreSequence > in.Last {", "if false {"},
	{"listing", "a job that is ending is selected", "list.go", "j.state < ended", "j.state < max(ended, jobFinished)"},
	{"listing", "a list of all jobs lacks one that is ending", "list.go", "ended = jobFinished", ""},
	{"listing", "one turn examines every job", "list.go", "i == MaxExamined", "i < 0"},
	{"listing", "finished jobs stay in the catalog", "list.go", "c.finished <= len(c.jobs)/2", "c.finished <= len(c.jobs)"},
	{"listing", "one turn examines the whole history", "history.go", "len(part)-MaxExamined", "0"},
	{"describing", "a dead job shows an attempt that never ran", "describe.go", "info.Attempt--", "info.Attempt += 0"},
	{"describing", "a job is dropped before the queue has that", "describe.go", "return job.Waiting, job.Confirming", "return job.Dropped, job.Confirming"},
	{"history", "a history has no size limit", "history.go", "len(h.order) <= h.size", "h.size > 0"},
	{"history", "a new session forgets the history", "history.go", "\treturn p.History\n", "\tif p.History == nil {\n\t\treturn nil\n\t}\n\treturn NewHistory(p.History.size, p.History.age)\n"},
	{"history", "a job that only the queue remembers is not known", "lane.go", "jobFinished)\n\t\tp.answer(h, job, true)", "jobFinished)\n\t\tp.answer(h, job, false)"},
	{"history", "a job that ends during its resubmission is confirmed twice", "lane.go", "if a.repeats {", "if a.job.state == jobFinished && !a.job.dropped {"},
	{"limit", "demand opens credits beyond the limit", "handshake.go", "max(1, p.cfg.StoreAhead-p.counted())", "max(1, p.cfg.StoreAhead-p.counted()+p.demand)"},
	{"limit", "delayed jobs do not fill the backlog", "admission.go", "return p.counted() >=", "return p.backlog() >="},
	{"redriving", "a delayed job gets its attempts again", "requeue.go", "if j.state == jobDead {", "if true {"},
	{"redriving", "the queue keeps the delay of a redriven job", "requeue.go", "\tp.unsaved(j)\n", "\tif j.state == jobDead {\n\t\tp.unsaved(j)\n\t}\n"},
}
