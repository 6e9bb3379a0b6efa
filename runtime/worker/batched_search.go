package worker

import (
	"context"
	"fmt"
	"log/slog"
	"math/bits"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/runtime/internal/attempt"
)

// splitPause is the time without splitting, after a search has found no job that succeeds.
const splitPause = 5 * time.Second

type batchMember struct {
	job     *Job
	since   time.Time
	once    bool             // its job has only one attempt
	outcome chan BatchResult // gets one value at most

	// batchSearch.mu guards these.
	done bool
	in   *batchCall
}

// batchCall is a call of the function that is under way.
type batchCall struct {
	members int // whose jobs go on
	stop    context.CancelFunc
	ended   chan struct{}
}

// batchSearch runs one batch at a time, and splits a failed batch until its bad jobs are alone.
// docs/reference/handlers.md has the rules, which the packages for Python and TypeScript share.
type batchSearch struct {
	call        BatchFunc
	splits      bool
	failedCalls int // in a row, in one search
	splitAgain  time.Time
	mu          sync.Mutex
}

func (s *batchSearch) run(batch []*batchMember) {
	s.failedCalls = 0
	s.search(2*bits.Len(uint(len(batch)-1))+4, batch)
}

// search calls the function with each part, and then splits those that have failed. Many failures in a row suggest an outage.
func (s *batchSearch) search(patience int, parts ...[]*batchMember) {
	errs := make([]error, len(parts))
	for i := range parts {
		parts[i], errs[i] = s.try(parts[i])
	}
	for i, part := range parts {
		if errs[i] == nil {
			continue
		}
		if len(part) == 1 || !s.splits {
			s.fail(part, errs[i])
			continue
		}
		if s.failedCalls >= patience {
			s.splitAgain = time.Now().Add(splitPause)
		}
		// Even Dead only fails the attempt here, because it may be about another job.
		shared, paused := fmt.Errorf("its batch of %d jobs has failed: %s", len(part), errs[i].Error()), time.Now().Before(s.splitAgain)
		rest := slices.DeleteFunc(part, func(m *batchMember) bool {
			if paused || m.once {
				s.answer(m, BatchResult{Err: shared})
			}
			return paused || m.once
		})
		half := (len(rest) + 1) / 2
		s.search(patience, rest[:half], rest[half:])
	}
}

// try calls the function with the members whose jobs go on, and answers them. It returns them with an error that one of
// them may have caused.
func (s *batchSearch) try(part []*batchMember) ([]*batchMember, error) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	c := &batchCall{stop: stop, ended: make(chan struct{})}
	defer close(c.ended)
	part, jobs := s.begin(c, part)
	if len(part) == 0 {
		return nil, nil
	}
	results, err := s.callSafely(ctx, jobs)
	switch outcome := attempt.OutcomeOf(err, attempt.Stops{}).Name; {
	case outcome == attempt.Failed || outcome == attempt.Dead:
		s.failedCalls++
		return part, err
	case err != nil:
		s.fail(part, err)
		return nil, nil
	case results == nil:
		results = make([]BatchResult, len(part))
	case len(results) != len(part):
		s.fail(part, fmt.Errorf("the function has returned %d results for a batch of %d jobs; wanted one for each", len(results), len(part)))
		return nil, nil
	}
	s.failedCalls, s.splitAgain = 0, time.Time{}
	for i, m := range part {
		s.answer(m, results[i])
	}
	return nil, nil
}

func (s *batchSearch) begin(c *batchCall, part []*batchMember) (left []*batchMember, jobs []*Job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range part {
		if !m.done {
			m.in, left, jobs = c, append(left, m), append(jobs, m.job)
		}
	}
	c.members = len(left)
	return left, jobs
}

func (s *batchSearch) callSafely(ctx context.Context, jobs []*Job) (_ []BatchResult, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
			slog.Error("the function of a batch has panicked", "jobs", len(jobs), "stack", string(debug.Stack()))
		}
	}()
	return s.call(ctx, jobs)
}

func (s *batchSearch) fail(part []*batchMember, err error) {
	for _, m := range part {
		s.answer(m, BatchResult{Err: err})
	}
}

func (s *batchSearch) answer(m *batchMember, r BatchResult) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !m.done {
		m.done = true
		m.outcome <- r
	}
}

// leave takes out a member whose job must stop. The last one of a call stops that, and gets the channel of its end. It
// keeps its slot until then, so a function that hangs counts as a hung handler.
func (s *batchSearch) leave(m *batchMember) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if m.done = true; m.in == nil {
		return nil
	}
	if m.in.members--; m.in.members > 0 {
		return nil
	}
	m.in.stop()
	return m.in.ended
}
