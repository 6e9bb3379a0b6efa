package main

// cancelMutants are those of canceled jobs.
var cancelMutants = []mutant{
	{"canceling", "a job that is not accepted is canceled", "|| j.state == jobStored {", "{"},
	{"canceling", "a confirmed job is canceled", "j.canceled || j.state >= jobEnding", "j.canceled || j.state >= jobEnding && j.state != jobConfirming"},
	{"canceling", "a canceled job is requeued when its binding ends", "if j.canceled {\n\t\tp.drop(now,", "if j.canceled && b.draining {\n\t\tp.drop(now,"},
	{"canceling", "a canceled job is requeued by a drain", "if j.canceled {\n\t\tp.drop(now,", "if j.canceled && !b.draining {\n\t\tp.drop(now,"},
	{"canceling", "a canceled job is retried", "case j.canceled || x.Drop == job.Canceled:", "case j.canceled && x.Kind == Recalled || x.Drop == job.Canceled:"},
	{"canceling", "a canceled job is sent again", "true}\n\t\tcase j.canceled:", "true}\n\t\tcase false:"},
	{"canceling", "a lost cancellation is not repeated", "w.repeatCancels(b, stale)", ""},
	{"canceling", "a suspended worker is sent cancellations", "!b.reach.suspended {", "true {"},
	{"canceling", "a canceled job that completes stays canceled", "j.canceled = false", ""},
	{"canceling", "a late confirmation leaves a job stored as dropped", "p.succeed(now, j, result)\n\tp.pump", "j.canceled = false\n\tp.complete(now, j)\n\tp.pump"},
	{"canceling", "the cancellation of a running job is not stored", "p.storage.markUnsaved(j)\n\t\tp.workers.cancel(j)", "p.workers.cancel(j)"},
	{"canceling", "a cancellation counts as stored during the write", "!slices.Contains(s.underWay.saves,", "!slices.Contains(s.pending.saves,"},
	{"canceling", "a canceled job that completed runs again after a restart", " Done: j.state == jobEnding && !j.dropped,", ""},
	{"canceling", "a job that is loaded as canceled is dropped in silence", "j.dropped, j.canceled = true, k.Canceled", "j.dropped = true"},
	{"canceling", "a handler is interrupted at each cancellation", "case !r.canceled:", "default:"},
	{"canceling", "any cancellation stops the running job", "&& r.cancelSequence() == sequence {", "{"},
	{"canceling", "an adopted job is stopped under its old sequence", "}\n\treturn r.sequence", "}\n\treturn r.delivery.Sequence"},
	{"canceling", "an announced job starts after its cancellation", "c.running = nil\n\t\tcase", "\n\t\tcase"},
	{"canceling", "a worker that comes back with a canceled job is not told", "if stale {", "if false {"},
	{"canceling", "any job of an earlier binding is stopped", "if stale {", "if b.occupied {"},
	{"canceling", "a restarted handler gets a canceled job again", "c.holds() && c.running.canceled:", "false:"},
	{"canceling", "a worker that gives back its last job asks for none", "c.confirmed == c.requested", "false"},
}
