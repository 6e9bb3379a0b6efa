package main

// progressMutants are those of the progress that handlers report.
var progressMutants = []mutant{
	{"progress", "a new attempt shows the progress of the last", "r.token != j.token {\n\t\treturn nil", "r.token == 0 {\n\t\treturn nil"},
	{"progress", "the report of an earlier job counts", " || r.delivery.Sequence != sequence {", " {"},
	{"progress", "reports are sent more than once a second", "max(0, s.sentAt+ProgressInterval-now)", "0"},
	{"progress", "a registration does not repeat the report", "c.repeatProgress(now)", ""},
}
