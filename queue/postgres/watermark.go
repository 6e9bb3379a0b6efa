package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/workpull"
)

// ErrWentBack means that the database was restored, or lacks writes that it has acknowledged, as after the promotion of an
// asynchronous standby. It is no fence: the writer can load the flow again.
var ErrWentBack = errors.New("the database went back in time")

// Gap is what a database lacks of a writer's acknowledged writes.
type Gap struct {
	// Jobs is the number of missing jobs. Commits is the number of missing transactions, which also
	// held outcomes and cancellations.
	Jobs, Commits int64
	// Since is a time of the server's clock up to which nothing is missing, or zero if none is known.
	Since time.Time
}

// Watermark remembers how far a writer has come in a flow. A queue compares it with the database in each write,
// in each load and in Verify. It is safe for concurrent use.
type Watermark struct {
	broken   func(*Gap)
	restore  restoreGuard
	restored atomic.Bool // the flow comes from a dump, and this writer has not loaded it since

	mu    sync.Mutex
	own   position // zero before the first load
	queue *Queue   // that loaded last
	seen  position // the furthest that a probe has found, which may be another writer's
}

// NewWatermark returns a watermark for the queues that one writer opens for one flow, one after another.
//
// A load calls broken before it returns, if the flow is not as this writer left it. The writer must then forget
// what it remembers of the flow's jobs. The gap is nil if another writer has loaded the flow and no loss is evident.
func NewWatermark(broken func(gap *Gap)) *Watermark { return &Watermark{broken: broken} }

// WithWatermark replaces the queue's own watermark by another, which outlives the queue. It does not travel with MarshalBinary.
func WithWatermark(w *Watermark) Option {
	return func(q *Queue) { q.mark.Store(w) }
}

func (q *Queue) watermark() *Watermark {
	if q.mark.Load() == nil {
		q.mark.CompareAndSwap(nil, &Watermark{})
	}
	return q.mark.Load()
}

// position is a point in the history of a flow. No number falls as long as the database loses nothing.
type position struct {
	epoch int64
	// loaded is when the epoch began, in microseconds since 1970. It tells two loads apart that got the
	// same epoch because the database went back between them. It is zero before version 5 of the schema.
	loaded  int64
	cursor  int64
	written int64 // counts the commits of writers that have loaded
	// table is the OID of the table flows. It shows the restore of a dump even if that has all of the queue's writes.
	table int64
}

// supersedes reports whether the position belongs to a later load than own.
func (p position) supersedes(own position) bool { return p.epoch > own.epoch || p.loaded > own.loaded }

// reaches reports whether the position is own, or a later one of the same load.
func (p position) reaches(own position) bool {
	return p.epoch == own.epoch && p.loaded == own.loaded && p.table == own.table && p.cursor >= own.cursor && p.written >= own.written
}

// argument returns the setting workpull.writer, which commit_2 compares with the flow. It begins with the epoch.
func (p position) argument() string {
	if p.loaded == 0 {
		return fmt.Sprintf("{%d}", p.epoch)
	}
	return fmt.Sprintf("{%d,%d,%d,%d}", p.epoch, p.loaded, p.written, p.table)
}

// writerSQL is the epoch as an argument of a function, made of position.argument in $2. The setting carries the
// rest, so that the functions keep their signatures and their grants. In a restored table it is 0, which is fenced.
// The join reads nothing. Its lock makes the statement wait for a restore before it looks up the table.
const writerSQL = `(
	SELECT CASE WHEN own[4] <> 'workpull.flows'::regclass::oid::bigint THEN 0 ELSE own[1] END
	FROM (SELECT pg_catalog.set_config('workpull.writer', $2, true)::bigint[] OFFSET 0) writer (own) LEFT JOIN workpull.flows ON false)`

func (w *Watermark) latest() position {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.own
}

// see notes what a probe has found. So a standby can report a gap in the writes of the writer that it replaces.
func (w *Watermark) see(found position) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if found.supersedes(w.seen) || found.reaches(w.seen) {
		w.seen = found
	}
}

// furthest returns the position that the database must have reached: the writer's own, or that of a later load.
func (w *Watermark) furthest() position {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen.supersedes(w.own) {
		return w.seen
	}
	return w.own
}

// at returns the position of an epoch's writer. If another watermark saw that load, it has only the epoch.
func (w *Watermark) at(epoch workpull.QueueEpoch) position {
	if own := w.latest(); own.epoch == number(epoch) {
		return own
	}
	return position{epoch: number(epoch)}
}

// advance notes an acknowledged write that was sent at a position, and the cursor after it.
func (w *Watermark) advance(from position, cursor int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.own.epoch != from.epoch {
		return
	}
	w.own.cursor = max(w.own.cursor, cursor)
	if from.loaded != 0 {
		w.own.written = max(w.own.written, from.written+1)
	}
}

// begin notes a committed load. The writer forgets first, so that Verify never vouches for its old memory.
func (w *Watermark) begin(q *Queue, s start) {
	if s.broken && w.broken != nil {
		w.broken(s.gap)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.restore.reset()
	w.restored.Store(false)
	if s.position.epoch > w.own.epoch {
		w.own, w.queue = s.position, q
	}
}

// sighting is a flow as the database has it. The zero value is a missing flow.
type sighting struct {
	position
	at     time.Time // of a write that the flow has
	shared bool      // another flow has its number
}

// behind reports whether the flow lacks writes of own, and no other writer has loaded it since.
func (s sighting) behind(own position) bool {
	return own.epoch != 0 && !s.supersedes(own) && !s.reaches(own)
}

func (s sighting) gap(own position) *Gap {
	return &Gap{Jobs: max(0, own.cursor-s.cursor), Commits: max(0, own.written-s.written), Since: s.at}
}

func (s sighting) fence(own position) error {
	return fmt.Errorf("a later load began epoch %d, and this writer has epoch %d: %w", s.epoch, own.epoch, workpull.ErrQueueFenced)
}

// sightSQL reads a flow with any version of the schema. A column that a table lacks is taken from absent.
const sightSQL = `
	SELECT f.epoch, coalesce(f.began, 0), coalesce(c.cursor, f.stored), coalesce(c.written, f.commits, 0), coalesce(f.oid, 0),
		greatest(c.at, to_timestamp(nullif(f.began, 0) / 1000000)), pg_is_in_recovery(),
		EXISTS (SELECT FROM workpull.flows WHERE number = f.number AND flow <> $1)
	FROM (SELECT NULL::bigint AS loaded, NULL::bigint AS written, NULL::bigint AS cursor) absent
	LEFT JOIN LATERAL (SELECT tableoid::bigint AS oid, number, epoch, completed, loaded AS began, cursor AS stored, written AS commits FROM workpull.flows WHERE flow = $1) f ON true
	LEFT JOIN LATERAL (SELECT cursor, written, at FROM workpull.completed WHERE flow = f.number AND last > f.completed ORDER BY last DESC LIMIT 1) c ON true`

func sight(ctx context.Context, conn querier, flow string) (sighting, error) {
	return scanSighting(conn.QueryRow(ctx, sightSQL, flow))
}

func scanSighting(row pgx.Row) (s sighting, err error) {
	var epoch, cursor *int64
	var at *time.Time
	var standby bool
	switch err := row.Scan(&epoch, &s.loaded, &cursor, &s.written, &s.table, &at, &standby, &s.shared); {
	case err != nil:
		return sighting{}, err
	case standby: // it may only lag
		return sighting{}, &pgconn.PgError{Severity: "ERROR", Code: codeReadOnly, Message: "the server is a standby"}
	case epoch == nil:
		return sighting{}, nil
	case at != nil:
		s.at = *at
	}
	s.epoch, s.cursor = *epoch, *cursor
	return s, nil
}

// Verify returns nil if the database has all writes that it has acknowledged to this writer, and the epoch that it
// checked. The error is ErrWentBack if some are missing, and workpull.ErrQueueFenced if the flow was loaded again.
// It is ErrSharedNumber if an older program has given the flow's number to another.
// Verify is one round trip, and neither writes nor migrates. It uses the queue that loaded last, and does
// nothing before the first load.
func (w *Watermark) Verify(ctx context.Context) (workpull.QueueEpoch, error) {
	w.mu.Lock()
	own, q := w.own, w.queue
	w.mu.Unlock()
	if own.epoch == 0 {
		return workpull.QueueEpoch{}, nil
	}
	epoch, err := workpull.NewQueueEpoch(uint64(own.epoch))
	if err == nil {
		err = q.verify(ctx, own)
	}
	return epoch, q.failed("verify", err)
}

func (q *Queue) verify(ctx context.Context, own position) error {
	p, err := q.connections()
	if err != nil {
		return err
	}
	var found sighting
	var ended bool
	look := func(ctx context.Context, conn *pgx.Conn) (err error) {
		found, err = sight(ctx, alone{conn}, q.address.flow)
		if found.shared {
			err = checkNumber(ctx, alone{conn}, q.address.flow)
		}
		ended = conn.IsClosed()
		return err
	}
	if err = p.with(ctx, look); ended && ctx.Err() == nil { // the other connections may have ended with their server too
		p.Reset()
		err = p.with(ctx, look)
	}
	switch {
	case err != nil && code(err) != codeNoTable:
		return err
	case found.supersedes(own):
		return found.fence(own)
	case found.reaches(own):
		return nil
	}
	return wentBack(found.gap(own))
}

func wentBack(gap *Gap) error {
	return fmt.Errorf("%w: it lacks %d jobs and %d commits that it had acknowledged", ErrWentBack, gap.Jobs, gap.Commits)
}

// diagnose returns the error of an operation under an epoch. A database that went back answers with a fence or a
// conflict, which would end the writer. Such an error is therefore final only if the database has lost nothing.
func (q *Queue) diagnose(ctx context.Context, epoch workpull.QueueEpoch, err error) error {
	if !errors.Is(err, workpull.ErrQueueFenced) && !errors.Is(err, workpull.ErrQueueConflict) {
		return err
	}
	if own := q.watermark().latest(); own.epoch != 0 && own.epoch == number(epoch) {
		if cause := q.verify(ctx, own); cause != nil {
			return cause
		}
	}
	return err
}

// start is the beginning of an epoch.
type start struct {
	flow     int32 // its number
	position position
	broken   bool // the flow was not as the writer had left it
	gap      *Gap
}

// beginEpoch locks the flow and begins an epoch, for the writer only if there is one. Own is the watermark, and
// furthest is the same or a later writer's.
//
// After a gap or a restore, a new era begins. Its epoch and the cursor are beyond the watermark, so workers accept the
// producer at once, and no sequence is given twice.
func beginEpoch(ctx context.Context, tx pgx.Tx, flow string, writer *int64, own, furthest position, restored bool) (s start, err error) {
	if furthest.epoch != 0 {
		if _, err := tx.Exec(ctx, "SELECT FROM workpull.flows WHERE flow = $1 FOR NO KEY UPDATE", flow); err != nil {
			return s, err
		}
		found, err := sight(ctx, tx, flow)
		if err != nil {
			return s, err
		}
		if found.behind(furthest) || found.cursor < furthest.cursor {
			s.gap = found.gap(furthest)
		}
		s.broken = s.gap != nil || own.epoch != 0 && !found.reaches(own)
		switch {
		case writer == nil || *writer != own.epoch:
		case found.behind(own):
			writer = nil
		case s.broken: // load_1 compares only the epochs
			return s, found.fence(own)
		}
	}
	if writer == nil {
		if err := createFlow(ctx, tx, flow); err != nil {
			return s, err
		}
	}
	if err := tx.QueryRow(ctx, "SELECT which FROM workpull.load_1($1, $2)", flow, writer).Scan(&s.flow); err != nil {
		return s, err
	}
	if newEra := restored || s.gap != nil; s.broken || newEra {
		if _, err := tx.Exec(ctx, raiseSQL, flow, furthest.epoch+1, furthest.cursor, newEra, eraLength); err != nil {
			return s, err
		}
	}
	found, err := sight(ctx, tx, flow)
	s.position = found.position
	return s, err
}
