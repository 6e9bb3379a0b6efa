package main

// cancelMutants are those of canceled jobs.
var cancelMutants = []mutant{
	{"canceling", "a job that is not accepted is canceled", "cancel.go", " || j.state == jobStored {", " {"},
	{"canceling", "a confirmed job is canceled", "cancel.go", "j.state >= jobEnding", "j.state >= jobEnding && j.state != jobConfirming"},
	{"canceling", "a canceled job is requeued when its binding ends", "requeue.go", "if j.canceled {", "if j.canceled && b.draining {"},
	{"canceling", "a canceled job is requeued by a farewell", "requeue.go", "if j.canceled {", "if j.canceled && !b.draining {"},
	{"canceling", "a canceled job is retried", "flow.go", "if j.canceled {\n\t\t\tp.dropReturned", "if j.canceled && x.Kind == Recalled {\n\t\t\tp.dropReturned"},
	{"canceling", "a canceled job is sent again", "flow.go", "case j.canceled:", "case false:"},
	{"canceling", "a lost cancellation is not repeated", "producer.go", "\t\tp.repeatCancels(b)\n", ""},
	{"canceling", "a suspended worker is sent cancellations", "cancel.go", "if !b.suspended {", "if true {"},
	{"canceling", "a canceled job that completes stays canceled", "cancel.go", "\tj.canceled = false\n", ""},
	{"canceling", "a late confirmation leaves a job stored as dropped", "late.go", "p.succeed(now, j, result)", "j.canceled = false\n\tp.complete(now, j)"},
	{"canceling", "the cancellation of a running job is not stored", "cancel.go", "\t\tp.unsaved(j)\n\t\tp.sendCancel", "\t\tp.sendCancel"},
	{"canceling", "a cancellation counts as stored during the write", "keep.go", " && !slices.Contains(p.lane.under.saves, j)", " && !slices.Contains(p.lane.saves, j)"},
	{"canceling", "a canceled job that completed runs again after a restart", "keep.go", ", Done: j.state == jobEnding && !j.dropped,", ","},
	{"canceling", "a job that is loaded as canceled is dropped in silence", "keep.go", "j.dropped, j.canceled = true, k.Canceled", "j.dropped = true"},
	{"canceling", "a handler is told each time", "cancel.go", "case !r.canceled:", "default:"},
	{"canceling", "any cancellation stops the running job", "cancel.go", " && r.named() == sequence {", " {"},
	{"canceling", "an adopted job is stopped under its old sequence", "cancel.go", "\treturn r.sequence\n", "\treturn r.delivery.Sequence\n"},
	{"canceling", "an announced job starts after its cancellation", "cancel.go", "\t\t\tc.running = nil\n", ""},
	{"canceling", "a worker that comes back with a canceled job is not told", "cancel.go", "if b.occupied && p.wasCanceled(b.reg.RunningID) {", "if false {"},
	{"canceling", "any job of an earlier binding is stopped", "cancel.go", "if b.occupied && p.wasCanceled(b.reg.RunningID) {", "if b.occupied {"},
	{"canceling", "a restarted handler gets a canceled job again", "consumer.go", "case c.holds() && c.running.canceled:", "case false:"},
	{"canceling", "a worker that gives back its last job asks for none", "consumer.go", "if c.confirmed == c.requested {", "if false {"},
}
