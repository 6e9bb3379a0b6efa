package crash

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Workers that outlive their producers.
const (
	// Processes of workers, and the endpoints in each.
	Processes = 2
	Endpoints = 3
	// Settle is for how long a producer holds back the jobs that it loaded, so that
	// workers can say which of them they have begun or done.
	Settle = time.Second
)

// Restarts is the verdict about producers that came and went beside workers that
// lived on.
type Restarts struct {
	Acknowledged, Runs int
	// Orphaned runs ended while there was no producer.
	Orphaned int
	// Repeated counts the runs of jobs that had run before, and Late those among
	// them that are allowed.
	Repeated, Late int
	// Breaches are what must not have happened.
	Breaches []Breach
}

// Breach is something that must not have happened to a job.
type Breach struct{ Job, What string }

// JudgeRestarts finds what must not happen. The lines are those of all producers and
// all workers. The last producer did all that was left, and no worker ended.
//
//   - A job that was acknowledged is done.
//   - A job runs once, whenever and however its producer ends. The worker that has the
//     job goes on, and tells the next producer what it runs and what it has done. No
//     exception is made for a run that ends in the instant of a kill.
//
// A second run is allowed in one case, in which the next producer cannot know better:
// the settling time is over, and no worker that has begun the job came back within it.
// A busy machine makes no breach of that. The settling time counts from before the
// queue is loaded, and a worker is noted as back after the producer has heard from it
// what it has done.
func JudgeRestarts(lines []Line) Restarts {
	var v Restarts
	h := collect(lines)
	for _, id := range slices.Sorted(maps.Keys(h.jobs)) {
		j := h.jobs[id]
		breach := func(format string, args ...any) {
			v.Breaches = append(v.Breaches, Breach{id, fmt.Sprintf(format, args...)})
		}
		if j.failed {
			breach("was reported as a failure")
		}
		if j.acknowledged {
			v.Acknowledged++
			if !j.ran {
				breach("was acknowledged, and never done")
			}
		}
		v.Runs += len(j.runs)
		v.Orphaned += j.orphaned
		for n := 1; n < len(j.runs); n++ {
			v.Repeated++
			if why := h.whyBreach(j, n); why != "" {
				breach("runs again at %s, %s", j.runs[n].Worker, why)
			} else {
				v.Late++
			}
		}
	}
	return v
}

// history is what the log tells.
type history struct {
	jobs   map[string]*jobHistory
	lives  map[int]*producer
	loaded map[uint64]*producer // by epoch
}

// jobHistory is what happened to a job under all its producers.
type jobHistory struct {
	acknowledged, ran, failed bool
	orphaned                  int
	confirmed                 int    // the life in which that was told first, 0 for none
	runs                      []Line // by epoch
}

// producer is one life.
type producer struct {
	number int
	begins time.Time
	back   map[string]time.Time // workers
}

func collect(lines []Line) *history {
	h := &history{map[string]*jobHistory{}, map[int]*producer{}, map[uint64]*producer{}}
	gone := false
	for _, line := range lines {
		switch line.Event {
		case Begins:
			gone = false
			h.life(line.Life).begins = line.At
		case Loaded:
			h.loaded[line.Epoch] = h.life(line.Life)
		case Back:
			h.life(line.Life).back[line.Job] = line.At
		case Gone:
			gone = true
		case Acknowledged:
			h.job(line.Job).acknowledged = true
		case Run:
			j := h.job(line.Job)
			j.runs = append(j.runs, line)
		case Ran:
			j := h.job(line.Job)
			j.ran = true
			if gone {
				j.orphaned++
			}
		case Confirmed:
			if j := h.job(line.Job); j.confirmed == 0 {
				j.confirmed = line.Life
			}
		case Failed:
			h.job(line.Job).failed = true
		}
	}
	for _, j := range h.jobs {
		slices.SortStableFunc(j.runs, func(a, b Line) int { return cmp.Compare(a.Epoch, b.Epoch) })
	}
	return h
}

func (h *history) job(id string) *jobHistory {
	if h.jobs[id] == nil {
		h.jobs[id] = &jobHistory{}
	}
	return h.jobs[id]
}

func (h *history) life(number int) *producer {
	if h.lives[number] == nil {
		h.lives[number] = &producer{number: number, back: map[string]time.Time{}}
	}
	return h.lives[number]
}

// whyBreach returns why the n-th run of a job must not have happened, or "" where it may.
func (h *history) whyBreach(j *jobHistory, n int) string {
	again := j.runs[n]
	if again.Epoch == j.runs[n-1].Epoch {
		return "given out twice by one producer"
	}
	life := h.loaded[again.Epoch]
	if life == nil { // killed before it could say that it had loaded: nothing is known of its times
		return ""
	}
	if j.confirmed > 0 && j.confirmed < life.number {
		return fmt.Sprintf("given out in life %d, and was confirmed in life %d", life.number, j.confirmed)
	}
	if again.At.Sub(life.begins) < Settle {
		return fmt.Sprintf("given out in life %d before the settling time was over", life.number)
	}
	for _, before := range j.runs[:n] {
		if at, back := life.back[before.Worker]; back && at.Sub(life.begins) < Settle {
			return fmt.Sprintf("given out in life %d, and %s, which had it, was back", life.number, before.Worker)
		}
	}
	return ""
}

// Story is what happened to a job, and to its producers meanwhile.
func Story(lines []Line, job string) string {
	var story strings.Builder
	last := 0
	for n, line := range lines {
		if line.Job == job {
			last = n
		}
	}
	begun := false
	for _, line := range lines[:last+1] {
		begun = begun || line.Job == job
		switch line.Event {
		case Begins, Loaded, Back, Gone:
			if !begun {
				continue
			}
		default:
			if line.Job != job {
				continue
			}
		}
		fmt.Fprintf(&story, "%s  life %d  %s %s", line.At.Format("15:04:05.000000"), line.Life, line.Event, line.Job)
		if line.Epoch > 0 {
			fmt.Fprintf(&story, "  epoch %d %s", line.Epoch, line.Worker)
		}
		story.WriteByte('\n')
	}
	return story.String()
}
