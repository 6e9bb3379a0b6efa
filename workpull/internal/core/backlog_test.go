package core

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// shelf is the parts backlog and heldJobs without a Producer.
type shelf struct {
	*backlog
	lanes lanes
	held  heldJobs
	last  uint64
	token uint64
}

func newShelf() *shelf {
	s := &shelf{held: heldJobs{out: &effects{}}}
	s.lanes.restart(&ProducerConfig{Lanes: table.None()}, &rates{})
	s.backlog = &s.lanes.plain.lane.backlog
	return s
}

func (s *shelf) set(j *Job, to jobState) {
	s.follow(j, to, s.token, 0)
	s.held.setState(j, to)
}

func (s *shelf) put(options job.Options, loaded bool) *Job {
	s.last++
	j := &Job{ID: fmt.Sprint(s.last), StoreSequence: s.last, loaded: loaded, receipt: &Receipt{}}
	s.lanes.setOptions(j, &options)
	s.held.add(j)
	s.set(j, jobWaiting)
	s.pushBack(0, j)
	return j
}

func (s *shelf) finish(j *Job) {
	s.follow(j, jobFinished, s.token, 0)
	s.held.finish(j)
}

// drain returns the ids of the jobs that may start, in the order of their turns.
func (s *shelf) drain() (ids []string) {
	for {
		due, lower := s.duePriorities()
		if due == noLine {
			return ids
		}
		_, j := s.candidates(0, 0, due)
		if j == nil {
			return ids
		}
		if lower != noLine {
			s.countTurn(due, lower)
		}
		s.token++
		s.takeTurn(j, s.token)
		s.finish(j)
		ids = append(ids, j.ID)
	}
}

func TestTheBacklogOrdersByPriorityThenByGroupThenByAge(t *testing.T) {
	s := newShelf()
	for _, o := range []job.Options{{Priority: job.Low}, {Group: "a"}, {Group: "a"}, {Group: "b"}, {Priority: job.High}} {
		s.put(o, false)
	}
	require.Equal(t, []string{"5", "2", "4", "3", "1"}, s.drain())
}

func TestLoadedJobsAreHeldBackAndThenComeFirst(t *testing.T) {
	s := newShelf()
	s.holdBack(time.Second)
	s.put(job.Options{}, true)
	s.put(job.Options{}, false)
	require.False(t, s.endHoldBack(time.Second-1))
	require.Equal(t, []string{"2"}, s.drain())
	s.put(job.Options{}, false)
	require.True(t, s.endHoldBack(time.Second))
	s.releaseLoaded()
	require.Equal(t, []string{"1", "3"}, s.drain())
}

func TestTheListsOfTheBacklogFollowEveryChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	s := newShelf()
	var jobs [20]*Job
	for step := range 3000 {
		now, place := time.Duration(step)*time.Millisecond, &jobs[random.IntN(len(jobs))]
		j := *place
		if j != nil {
			s.remove(j)
		}
		switch choice := random.IntN(4); {
		case j == nil:
			*place = s.put(job.Options{Group: []string{"", "a", "b"}[random.IntN(3)], Priority: []job.Priority{job.High, "", job.Low}[random.IntN(3)]}, false)
		case choice == 0:
			s.finish(j)
			*place = nil
		case j.state != jobWaiting:
			s.set(j, jobWaiting)
			s.pushFront(now, j)
		case choice == 1:
			s.set(j, jobDead)
			s.dead.pushBack(j)
		default:
			j.editRuns().due = now
			s.set(j, jobDelayed)
			s.addDelayed(j)
		}
		require.NoError(t, s.held.check())
		require.NoError(t, s.check(&s.held, s.held.jobs.All()))
	}
}
