package main

import (
	"cmp"
	"fmt"
	"strings"
)

// A call is what a row times. The drivers know the first four by these names.
const (
	submit      = "submit"
	submitAsync = "async"
	submitMany  = "many"
	result      = "result" // submit, and wait for the result
	clientStart = "client's start"
	work        = "work" // a worker takes a backlog
	workerStart = "worker's start"
)

// These are the handlers beside the plain one, which only counts the job.
const (
	coroutine = "async"
	echo      = "echo"  // returns the payload
	slow      = "slow"  // sleeps for 10 ms
	command   = "exec"  // runs script
	batches   = "batch" // takes 20 ms for up to 256 jobs
)

// script counts a job, as the other handlers do.
const script = `printf . >>"$BENCH_DIR/runs"`

// These are the options of jobs.
const (
	lanes    = "lanes"    // the jobs take turns at laneCount lanes, or at as many queues of a peer
	keys     = "keys"     // each job has its own unique key
	debounce = "debounce" // the jobs are due in an hour, and each replaces the last with its key, of keyCount keys
	tags     = "tags"     // one job of each batch waits for the others
)

const laneCount, keyCount = 10, 1000

// workload is what a driver does. A number that is zero means one.
type workload struct {
	call, handler, option string
	callers, slots        int
	large                 bool // jobs have 100 kB, and not 200 bytes
	django                bool
}

func (w workload) timesStart() bool { return w.call == clientStart || w.call == workerStart }

// batch is the number of jobs in a call.
func (w workload) batch() int {
	switch {
	case w.call != submitMany:
		return 1
	case w.large:
		return 100
	}
	return 1000
}

func (w workload) laneNames() (names []string) {
	for n := 0; w.option == lanes && n < laneCount; n++ {
		names = append(names, fmt.Sprint("lane-", n))
	}
	return names
}

// held is the number of jobs that a queue has after that many submissions.
func (w workload) held(sent int) int {
	if w.option == debounce {
		return min(sent, keyCount)
	}
	return sent
}

// variables describe the workload to a driver.
func (w workload) variables() []string {
	all := []string{
		"BENCH_CALL=" + w.call, "BENCH_HANDLER=" + w.handler, "BENCH_OPTION=" + w.option, "BENCH_SCRIPT=" + script,
		"BENCH_LANES=" + strings.Join(w.laneNames(), " "), fmt.Sprint("BENCH_KEYS=", keyCount), fmt.Sprint("BENCH_BATCH=", w.batch()),
		fmt.Sprint("BENCH_CALLERS=", cmp.Or(w.callers, 1)), fmt.Sprint("BENCH_SLOTS=", cmp.Or(w.slots, 1)),
	}
	if w.django {
		all = append(all, "DJANGO_SETTINGS_MODULE=queues.settings")
	}
	return all
}
