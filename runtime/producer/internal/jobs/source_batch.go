package jobs

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/workpull/operator/internal/joboption"
)

const (
	// MaxIDLength bounds a job's id in characters, which are Unicode code points.
	MaxIDLength = 256
	// sourceHeader is the job's header that tells the handler the name of its source.
	sourceHeader = "relay-source"
	// A SourceBatch submits its messages when it has stagedJobs of them, or stagedBytes.
	stagedJobs, stagedBytes = credits, 512 << 10
)

// SourceBatch submits the messages of a source to a Batch, whose methods it shares. A message's job has the message's
// id, unless that belongs to a job from elsewhere. The job then has a scoped id, which includes the source.
//
// The producer may have forgotten the other job when the message comes again, so the scoped id of every message must
// be looked up first. The batch collects messages, to look up many with one query.
type SourceBatch struct {
	batch        *Batch
	source, name string

	staged   []*message
	bytes    int        // of the staged messages
	answered []*message // those whose outcomes were not taken yet
}

// message is a job of a SourceBatch.
type message struct {
	request Request
	job     Job
	size    int
	scoped  string // "" if the message has no id
	outcome Outcome
}

// From returns the batch as one whose jobs all come from a source.
func (b *Batch) From(source string) *SourceBatch {
	b.fromSource = true
	b.markContended() // there can be more relays than slots
	return &SourceBatch{batch: b, source: source, name: joboption.SourceName(source)}
}

// scopedID returns the id of a message's job if the message's own id is taken. Queues store it, so it must never change.
func scopedID(id, source string) string {
	scoped := id + "@" + source
	if utf8.RuneCountInString(scoped) <= MaxIDLength {
		return scoped
	}
	sum := sha256.Sum256([]byte(scoped))
	return fmt.Sprintf("%.200s@%x", id, sum[:16])
}

// Add adds a message, and reports whether its job could be read.
func (s *SourceBatch) Add(_ context.Context, r Request, size int, read func() (Job, error)) bool {
	j, err := read()
	if err != nil {
		s.AddRefused(err, "")
		return false
	}
	if j.Payload.Header == nil {
		j.Payload.Header = map[string]string{}
	}
	j.Payload.Header[sourceHeader], j.Options.Source = s.name, s.source
	j.defaultGroup = j.Payload.Header[joboption.SQSGroupHeader]
	m := &message{request: r, job: j, size: size}
	if r.ID != "" {
		m.scoped = scopedID(r.ID, s.source)
	}
	s.staged, s.bytes = append(s.staged, m), s.bytes+size
	return true
}

// AddRefused is like [Batch.AddRefused], but the messages of a source do not depend on each other.
func (s *SourceBatch) AddRefused(err error, _ string) {
	s.staged = append(s.staged, &message{outcome: Outcome{Err: err}})
}

// Due is like [Batch.Due].
func (s *SourceBatch) Due() bool {
	return len(s.answered) > 0 || len(s.staged) >= stagedJobs || s.bytes >= stagedBytes
}

// Next is like [Batch.Next].
func (s *SourceBatch) Next(ctx context.Context) Outcome {
	if len(s.answered) == 0 {
		s.decide(ctx, slices.DeleteFunc(slices.Clone(s.staged), func(m *message) bool { return m.outcome.Err != nil }))
		s.answered, s.staged, s.bytes = s.staged, nil, 0
	}
	m := s.answered[0]
	s.answered[0], s.answered = nil, s.answered[1:]
	return m.outcome
}

// decide sets the outcomes of messages. A message is submitted a second time if its first outcome shows that it needs
// its scoped id, as when two sources send one id at the same moment.
func (s *SourceBatch) decide(ctx context.Context, open []*message) {
	if err := s.chooseIDs(ctx, open); err != nil {
		s.batch.state.haltAfter(err)
		for _, m := range open {
			m.outcome.Err = err
		}
		return
	}
	for len(open) > 0 {
		s.submit(ctx, open)
		open = slices.DeleteFunc(open, s.settle)
	}
}

// chooseIDs gives a message its scoped id if that has a job of this source, or if another source has the plain id.
func (s *SourceBatch) chooseIDs(ctx context.Context, messages []*message) error {
	ids := make([]string, 0, 2*len(messages))
	for _, m := range messages {
		if m.scoped != "" {
			ids = append(ids, m.request.ID, m.scoped)
		}
	}
	a := s.batch.acceptor
	if err := cmp.Or(s.batch.state.halted, a.availability.Check()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, a.timeouts.Accept)
	defer cancel()
	defer context.AfterFunc(a.availability.Context(), cancel)()
	known, err := a.config.Controller.LookupAll(ctx, ids)
	if err != nil {
		a.config.Logger.Debug("failed to look up the ids of a source's messages", "source", s.source, "error", err)
		return unavailable("the job's id could not be looked up: " + a.availability.ReasonOr("the queue did not answer"))
	}
	for _, m := range messages {
		if known[m.scoped].Source == s.source || s.isOther(known[m.request.ID].Source) {
			m.request.ID = m.scoped
		}
	}
	return nil
}

func (s *SourceBatch) isOther(source string) bool { return source != "" && source != s.source }

func (s *SourceBatch) submit(ctx context.Context, messages []*message) {
	taken := 0
	for _, m := range messages {
		for s.batch.Add(ctx, m.request, m.size, func() (Job, error) { return m.job, nil }); s.batch.Due(); taken++ {
			messages[taken].outcome = s.batch.Next(ctx)
		}
	}
	for _, m := range messages[taken:] {
		m.outcome = s.batch.Next(ctx)
	}
}

// settle corrects the outcome of a message whose id is known. It returns false if the message must be submitted again.
//
// A message repeats only a job of its own source. A job without a digest may have lost its source too, so the message
// stays refused.
func (s *SourceBatch) settle(m *message) bool {
	d := m.outcome.Receipt.Duplicate
	if refusal, ok := errors.AsType[*Error](m.outcome.Err); ok {
		d = refusal.Duplicate
	}
	if d == nil {
		return true
	}
	foreign := s.isOther(d.options.Source) || d.options.Source == "" && d.SameBody != nil
	switch {
	case foreign && m.request.ID != m.scoped:
		m.request.ID = m.scoped
		return false
	case foreign:
		m.outcome = Outcome{Err: refuse(IDTaken, fmt.Sprintf("the id and %q both belong to jobs from elsewhere", m.scoped), "another id")}
	}
	return true
}
