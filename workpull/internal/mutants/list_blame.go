package main

// blameMutants are those of retries, paused pods, and jobs that harm their server or pod.
var blameMutants = []mutant{
	{"retries", "a retry returns to the pod that failed it", "retries.go", "\t\tpods = append(pods, o)\n", ""},
	{"retries", "a retry waits although no other pod is left", "retries.go", "rest == 0 {", "rest < 0 {"},
	{"retries", "a last attempt returns to its pod", "retries.go", "patient := p.lastAttempt(j) || ", "patient := "},
	{"retries", "a retry waits without a limit", "retries.go", "!j.trouble.overdue(now) && !p.retriesFull()", "!p.retriesFull()"},
	{"retries", "a full list keeps a working pod idle", "retries.go", "!j.trouble.overdue(now) && !p.retriesFull()", "!j.trouble.overdue(now)"},
	{"retries", "a retry returns to a pod that fails everything", "retries.go", "!patient && !p.failing(now, o)", "!patient"},
	{"retries", "a failing pod gets no second chance", "retries.go", " && now < o.failed+p.cfg.LastBackoff", ""},
	{"retries", "the wait of one attempt counts for the next", "attempts.go", "\tt.waitsUntil = 0\n", ""},
	{"retries", "a last attempt blocks the list", "producer.go", "\tp.rotateRetries(now)\n", ""},
	{"retries", "the list has no bound", "dispatch.go", "b != nil || p.retriesFull()", "b != nil"},
	{"retries", "the backlog takes every place before a retry", "dispatch.go", "case retry != nil && !p.avoids(now, retry, b):", "case false:"},
	{"retries", "a recalled retry goes to the pod that failed it", "recall.go", "if !p.avoids(now, j, target) {", "if true {"},
	{"retries", "a suspect returns to the pod that failed it", "attempts.go", "!slices.Contains(avoided, b.pod)", "len(avoided) >= 0"},
	{"retries", "an unready pod is chosen first", "pod.go", " - 1<<32", ""},
	{"retries", "a retry waits for an unready pod", "pod.go", " && !b.unready", ""},

	{"pauses", "a paused pod gets jobs", "binding.go", " || b.pod.paused()", ""},
	{"pauses", "a pod is paused without evidence", "blame.go", "o.evidence < longStreak ||", "o.streak < longStreak ||"},
	{"pauses", "the jobs of an outage pause a pod", "blame.go", "\t\t\t\tother.after = p.tokens\n", ""},
	{"pauses", "every confirmation is evidence", "blame.go", "if trusted && other.has(f) {", "if other.has(f) {"},
	{"pauses", "pauses do not grow", "blame.go", "firstPause<<min(o.pauses, 16)", "firstPause"},
	{"pauses", "a pause never ends", "producer.go", "\t\tp.endPause(now, b.pod)\n", ""},
	{"pauses", "the evidence waits behind the backlog", "producer.go", "p.sample(j) {", "false {"},

	{"harm", "a job without an answer is charged", "attempts.go", "x.Unanswered && b.company(j)", "false"},
	{"harm", "a job without an answer is never charged", "attempts.go", "x.Unanswered && b.company(j)", "x.Unanswered"},
	{"harm", "the last job without an answer is charged", "attempts.go", "if b.othersHold() {", "if false {"},
	{"harm", "an eviction is only an interruption", "attempts.go", "killed := vanished && b.draining || ", "killed := "},
	{"harm", "interruptions have no limit", "attempts.go", " && j.Interruptions() < maxInterruptions", ""},
	{"harm", "the first eviction is charged", "attempts.go", "case !alone || !j.solo:", "case !alone:"},
}
