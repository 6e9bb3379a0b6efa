// Package outbox is the source for a table in an application's PostgreSQL database. Each committed row becomes a job.
//
// The relay locks rows, submits them, and deletes them in the same transaction. So several relays can share a table.
// It remembers no position in the table, because rows are committed out of order.
package outbox

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/relay/internal/relay"
)

// errLate is the relay's report while it waits too long for the database.
var errLate = errors.New("the database is slow to answer: check the network, and look in pg_stat_activity for a lock on the table")

// Config describes an outbox.
type Config struct {
	// Database is called for each new connection, so that a password can change.
	Database func() (*pgurl.Config, error)
	// Table is a name as SQL writes it, with or without a schema.
	Table string
	// PollInterval is the longest time between two looks at the table.
	PollInterval time.Duration
	// LargestRow is the size above which a row is set aside unread, because of the relay's memory limit. 0 means no limit.
	LargestRow int64
	Logger     *slog.Logger
}

// Source is a relay.Source. Its fields outlast a connection.
type Source struct {
	config     Config
	firstPause time.Duration
	ledger     ledger
	counter    counter
	advice     string // about the table, as it was last logged
	shape      string // of the table's columns, as they were last read
}

// New returns a source. It does not connect yet.
func New(config Config) *Source { return &Source{config: config, firstPause: firstPause} }

// Run implements relay.Source.
func (s *Source) Run(ctx context.Context, to *relay.Producer) error {
	s.counter.release(ctx)
	to.Awaiting(errLate)
	session, err := s.connect(ctx)
	if err != nil {
		return err
	}
	defer session.close(ctx)
	for err = errChanged; errors.Is(err, errChanged); {
		err = s.follow(ctx, session, to)
	}
	return err
}

// Close implements relay.Source.
func (s *Source) Close(ctx context.Context) error {
	s.counter.release(ctx)
	if len(s.ledger.stored) == 0 {
		return nil
	}
	session, err := s.connect(ctx)
	if err != nil {
		return err
	}
	defer session.close(ctx)
	_, err = s.open(ctx, session)
	return err
}

func (s *Source) largestRow() int64 {
	return min(cmp.Or(s.config.LargestRow, relay.MaxMessageBytes), relay.MaxMessageBytes)
}

func (s *Source) connect(ctx context.Context) (*session, error) {
	database, err := s.config.Database()
	if err != nil {
		return nil, err
	}
	return connect(ctx, database)
}

// follow relays rows until something fails, or until the table's columns change.
func (s *Source) follow(ctx context.Context, session *session, to *relay.Producer) error {
	settler, err := s.open(ctx, session)
	if err != nil {
		return err
	}
	if err := identify(ctx, session, settler.table, to); err != nil {
		return err
	}
	m, rotations := &mover{settler: settler, producer: to, largestRow: s.largestRow()}, newRotations(len(settler.table.priorities()))
	p := pace{first: s.firstPause, pause: s.firstPause, poll: s.config.PollInterval}
	for ctx.Err() == nil {
		session.forgetNotifications()
		to.Awaiting(errLate)
		r, err := pass(ctx, m, rotations)
		if err != nil {
			return err
		}
		to.Working()
		rest, wait := p.after(r)
		notified, err := session.wait(ctx, rest, wait)
		if err != nil {
			return err
		}
		if notified {
			p.notified(r)
		}
	}
	return ctx.Err()
}

// open finds the table, checks it, deletes the rows that the last connection has left, and subscribes to notifications.
func (s *Source) open(ctx context.Context, session *session) (*settler, error) {
	t, err := findTable(ctx, session, s.config.Table)
	if err != nil {
		return nil, err
	}
	if t.shape != s.shape {
		s.shape = t.shape
		s.ledger.skipped.Store(nil) // the rows may be valid now, or the table may take their reasons
	}
	missingIndexes, err := t.check(ctx, session)
	if err != nil {
		return nil, err
	}
	if advice := t.advice(missingIndexes); advice != s.advice {
		if s.advice = advice; advice != "" {
			s.config.Logger.Warn("the outbox differs from the usual definition", "table", t.name, "advice", advice)
		}
	}
	settler := &settler{session: session, table: t, ledger: &s.ledger, logger: s.config.Logger}
	if err := settler.finish(ctx, session.begin(), nil); err != nil {
		return nil, err
	}
	return settler, session.listen(ctx, t.channel)
}

// pass gives a turn to each priority that has rows, the highest first.
func pass(ctx context.Context, m *mover, rotations []rotation) (r passResult, err error) {
	m.search = 0
	waiting, err := m.waitingPriorities(ctx)
	if err != nil {
		return r, err
	}
	for _, priority := range waiting {
		next := &rotations[priority]
		midRound := next.from != ""
		settled, full, err := next.turn(func(from string, limit int) (batchResult, error) {
			return m.move(ctx, priority, from, limit)
		})
		if err != nil {
			return r, err
		}
		if r.moved, r.full = r.moved || settled, r.full || full; settled && !full {
			r.flowing, r.behind = true, r.behind || midRound || next.from != ""
		}
	}
	r.search = m.search
	return r, nil
}
