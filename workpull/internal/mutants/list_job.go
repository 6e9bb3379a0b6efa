package main

// jobMutants are those of states, lists, the history, the limit and redrives.
var jobMutants = []mutant{
	{"states", "a recalled job may not change its worker", "transitions[j.state]&(1<<to) == 0", "transitions[j.state]&(1<<to) == 0 || j.state == jobDispatched && to == jobDispatched"},
	{"listing", "a page repeats the last job of the one before", "> in.After", ">= in.After"},
	{"listing", "a list has jobs that were stored after it began", "j.StoreSequence > in.Last", "false"},
	{"listing", "a job that is ending is selected", "< ended &&", "< max(ended, jobFinished) &&"},
	{"listing", "a list of all jobs lacks one that is ending", "ended = jobFinished", ""},
	{"listing", "one turn examines every job", "i == MaxExamined", "i < 0"},
	{"listing", "finished jobs stay in the sequence index", "len(x.jobs)/2", "len(x.jobs)"},
	{"describing", "a dead job shows an attempt that never ran", "info.Attempt--", "info.Attempt += 0"},
	{"describing", "a job is dropped before the queue has that", "job.Waiting, job.Confirming", "job.Dropped, job.Confirming"},
	{"history", "a new session forgets the history", "return p.History", "if p.History == nil {\n\t\treturn nil\n\t}\n\treturn ended.NewMemory(0, 0)"},
	{"history", "a job that only the queue remembers is not known", "s.Dropped, false), true)", "s.Dropped, false), false)"},
	{"history", "a job that ends during its resubmission is confirmed twice", "a.repeats {", "a.job.state == jobFinished && !a.job.dropped {"},
	{"limit", "demand opens credits beyond the limit", "max(1, p.cfg.StoreAhead-counted)", "max(1, p.cfg.StoreAhead-counted+p.workers.demand)"},
	{"limit", "delayed jobs do not fill the backlog", "backlog.counted() >=", "backlog.length() >="},
	{"redriving", "a delayed job gets its attempts again", "if j.state == jobDead {\n\t\tj.Attempt,", "if true {\n\t\tj.Attempt,"},
	{"redriving", "the queue keeps the delay of a redriven job", "p.revise(j, now)\n\tp.storage.markUnsaved(j)", "p.revise(j, now)\n\tif j.state == jobDead { p.storage.markUnsaved(j) }"},
}
