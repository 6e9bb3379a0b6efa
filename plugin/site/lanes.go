package site

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

// namedLanes bounds the names in a sentence.
const namedLanes = 5

// Lanes returns the lanes of a producer, or nil if it has only a default lane like that of every producer. The status may be nil.
func Lanes(s *job.Status) []job.LaneStatus {
	if s == nil || len(s.Lanes) == 1 && s.Lanes[0].Pools == nil && !s.Lanes[0].NoPool && !s.Lanes[0].Paused {
		return nil
	}
	return s.Lanes
}

// LaneNames returns the names that a new job may give as its lane. It is empty for a producer that knows no lanes.
func LaneNames(s *job.Status) (names []string) {
	for i := range s.Lanes {
		if l := &s.Lanes[i]; !l.Removed {
			names = append(append(names, l.Name), l.Aliases...)
		}
	}
	return names
}

// Lane returns one of Lanes, or nil. The empty name is that of the default lane, as in job.Info.
func Lane(s *job.Status, name string) *job.LaneStatus {
	all := Lanes(s)
	if i := slices.IndexFunc(all, func(l job.LaneStatus) bool { return l.Name == cmp.Or(name, job.DefaultLane) }); i >= 0 {
		return &all[i]
	}
	return nil
}

// Serves reports whether a pool serves a lane. Every pool serves the nil lane.
func Serves(pool string, l *job.LaneStatus) bool {
	return l == nil || l.Pools == nil && !l.NoPool || slices.Contains(l.Pools, pool)
}

// JobSettings returns the attempts and the time-out that apply to a job without its own. The status may be nil.
func JobSettings(s *job.Status, j *job.Info) map[string]string {
	if s == nil {
		return nil
	}
	if l := Lane(s, j.Lane); l != nil {
		return map[string]string{podenv.MaxAttempts: strconv.Itoa(l.MaxAttempts), podenv.JobTimeout: time.Duration(l.JobTimeout).String()}
	}
	return s.Settings
}

// limited counts the waiting jobs of a lane that its concurrency or their groups hold back.
func limited(l *job.LaneStatus) int { return l.Blocked - l.Dependent }

// full reports whether a lane's concurrency holds back its limited jobs. Otherwise their groups do.
func full(l *job.LaneStatus) bool {
	return !l.Resting && l.Concurrency > 0 && limited(l) > 0 && l.Waiting+l.Running-l.Blocked >= l.Concurrency
}

// The results of LaneStates that can be faults.
const (
	LaneNoPool  = "no pool"
	LaneFailing = "failing"
)

// LaneStates returns a word or two for each thing that is unusual about a lane.
func LaneStates(l *job.LaneStatus) (states []string) {
	add := func(applies bool, state string) {
		if applies {
			states = append(states, state)
		}
	}
	add(l.Removed, "removed")
	add(l.NoPool, LaneNoPool)
	add(l.Paused, "paused")
	add(l.FailingJobs > 0, LaneFailing)
	add(l.Full, "full")
	add(l.Resting, "resting")
	add(l.BreakerOpen, "circuit open")
	add(!l.NoPool && !l.Paused && (full(l) || l.Waiting > l.Dependent && l.RateLimit.WaitSeconds > 0), "at its limit")
	return states
}

// LaneLimit describes the limits of a lane, as in "10 at once, 5 in 1s". It is empty if there are none.
func LaneLimit(l *job.LaneStatus) string {
	var limits []string
	if l.Concurrency > 0 {
		limits = append(limits, fmt.Sprint(l.Concurrency, " at once"))
	}
	if l.RateLimit.Jobs > 0 {
		limits = append(limits, fmt.Sprintf("%d in %s", l.RateLimit.Jobs, l.RateLimit.Interval))
	}
	return strings.Join(limits, ", ")
}

// Unserved says which lanes have waiting jobs and no pool, and what helps, or returns "".
func Unserved(s *job.Status) string {
	var texts []string
	for _, l := range Lanes(s) {
		if l.NoPool && (l.Waiting > 0 || l.Removed) && len(texts) < namedLanes {
			name := display.Cell(l.Name, maxLaneName)
			texts = append(texts, fmt.Sprintf("%s, with %s. %s.", sentence(holdOf(&l).Cause(name)), display.Counted(l.Waiting, "waiting job"), sentence(holdOf(&l).Remedy(name))))
		}
	}
	return strings.Join(texts, " ")
}

const maxLaneName = 63

func holdOf(l *job.LaneStatus) lanes.Hold { return lanes.HoldOf(l.Dedicated, l.Removed, l.Paused) }

// noPool says why no pool serves a lane, unless that is plain, and what helps. The lane may be nil.
func noPool(l *job.LaneStatus, name string) string {
	name = display.Cell(cmp.Or(name, job.DefaultLane), maxLaneName)
	if l == nil || holdOf(l) == lanes.Unnamed {
		return sentence(lanes.Unnamed.Remedy(name)) + "."
	}
	return sentence(holdOf(l).Cause(name)) + ". " + sentence(holdOf(l).Remedy(name)) + "."
}

func sentence(clause string) string { return strings.ToUpper(clause[:1]) + clause[1:] }

// Paused says which lanes are paused, or returns "".
func Paused(s *job.Status) string {
	lanes, jobs := holding(s, func(l *job.LaneStatus) (int, bool) { return l.Waiting, l.Paused && !l.Removed })
	if lanes == "" {
		return ""
	}
	return fmt.Sprintf("A pause holds back %s of %s.", display.Counted(jobs, "job"), lanes)
}

// PausedBy says who has paused a lane, or returns "". The lane may be nil.
func PausedBy(l *job.LaneStatus) string {
	switch {
	case l == nil || !l.Paused:
		return ""
	case !l.PausedByClient:
		return "The lane is in spec.pausedLanes."
	case l.PausedByManifest:
		return "The lane is in spec.pausedLanes, and a client or the dashboard has paused it too."
	}
	return "A client or the dashboard has paused the lane."
}

// PausedLanes says which lanes of a pool are paused, or returns "".
func PausedLanes(s *job.Status, pool string) string {
	lanes, jobs := holding(s, func(l *job.LaneStatus) (int, bool) { return l.Waiting, l.Paused && Serves(pool, l) })
	if lanes == "" {
		return ""
	}
	return fmt.Sprintf("It gets no jobs of %s, where a pause holds back %s.", lanes, display.Counted(jobs, "job"))
}

// EndClientPause ends the pause of a lane that a client has begun. It is no error if the manifest still pauses the lane.
func (p *Producer) EndClientPause(ctx context.Context, lane string) error {
	if err := p.PauseLane(ctx, lane, false); !httpapi.Refused(err, http.StatusConflict) {
		return err
	}
	return nil
}

// holding names the lanes that hold jobs back in some way, as in "the lanes a, b", and adds up those jobs.
func holding(s *job.Status, held func(*job.LaneStatus) (jobs int, holds bool)) (lanes string, jobs int) {
	var names []string
	for _, l := range Lanes(s) {
		if n, holds := held(&l); holds {
			names, jobs = append(names, display.Cell(l.Name, display.IDWidth)), jobs+n
		}
	}
	switch n := len(names); {
	case n == 0:
		return "", 0
	case n == 1:
		return "the lane " + names[0], jobs
	case n > namedLanes:
		return fmt.Sprintf("the lanes %s and %d more", strings.Join(names[:namedLanes], ", "), n-namedLanes), jobs
	}
	return "the lanes " + strings.Join(names, ", "), jobs
}

// Kind counts the jobs of one kind in one lane.
type Kind struct {
	job.KindStatus
	Lane string
}

// BusiestKinds returns the kinds with the most unfinished and dead jobs, and then those with the most accepted jobs.
// Others counts the rest. There are none unless some job had a kind. The status may be nil.
func BusiestKinds(s *job.Status, most int) (kinds []Kind, others int) {
	if s == nil {
		return nil, 0
	}
	for i := range s.Lanes {
		for _, k := range s.Lanes[i].Kinds {
			kinds = append(kinds, Kind{k, s.Lanes[i].Name})
		}
	}
	if !slices.ContainsFunc(kinds, func(k Kind) bool { return k.Kind != "" }) {
		return nil, 0
	}
	slices.SortStableFunc(kinds, func(a, b Kind) int { return cmp.Or(b.Total()-a.Total(), cmp.Compare(b.Accepted, a.Accepted)) })
	most = min(most, len(kinds))
	return kinds[:most], len(kinds) - most
}
