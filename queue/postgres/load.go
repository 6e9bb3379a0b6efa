package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/workpull/operator/queue/internal/failpoint"
	"github.com/workpull/operator/workpull"
)

// Bounds of a load.
const (
	// longestLoad is how long the server works on one whose context has no
	// deadline.
	longestLoad = 10 * time.Minute
	// pageJobs is how many payloads one statement reads.
	pageJobs = 4096
	// forgetJobs is how many completed jobs one transaction forgets before a load:
	// some tenths of a second, for which an older writer waits.
	forgetJobs = 10_000
	// remembered is how many of the latest completed jobs stay known until an epoch
	// begins: as many as a commit leaves.
	remembered = 8192
)

// Load implements workpull.DurableWorkQueue. The row of the flow stays locked
// until all is read: an older writer waits so long, and is fenced then.
func (q *Queue) Load(ctx context.Context) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	state, epoch, err := q.load(ctx, nil)
	return state, epoch, q.failed("load", err)
}

// Reload implements workpull.ConditionalWorkQueue.
func (q *Queue) Reload(ctx context.Context, epoch workpull.QueueEpoch) (workpull.WorkQueueState, workpull.QueueEpoch, error) {
	writer := number(epoch)
	state, epoch, err := q.load(ctx, &writer)
	return state, epoch, q.failed("reload", err)
}

// load begins an epoch, for the writer only if there is one.
func (q *Queue) load(ctx context.Context, writer *int64) (state workpull.WorkQueueState, epoch workpull.QueueEpoch, err error) {
	owner, err := q.ownerID(ctx)
	if err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	own := q.watermark().latest()
	// A database that went back may have an older schema, or none.
	if p, err := q.connections(); err == nil && p.ready.Load() && q.watermark().furthest().epoch != 0 {
		// Errors of the connection are left to the load, which retries them.
		err := p.prepare(ctx, true, q.checkRestore)
		if c := code(err); errors.Is(err, ErrRestoring) || errors.Is(err, ErrSharedNumber) || c == codeNoRight || c == codeLocked {
			return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
		}
	}
	patience := longestLoad
	if writer == nil {
		patience = 0 // the error shows why a producer does not start, and the controller retries
	}
	for more := true; more; {
		err = q.repeat(ctx, patience, func(ctx context.Context, conn *pgx.Conn) error {
			return transact(ctx, conn, readCommitted, func(tx pgx.Tx) error {
				if err := checkNumber(ctx, tx, q.address.flow); err != nil {
					return err
				}
				if _, err := checkOwner(ctx, tx, q.address.flow, owner); err != nil { // so a stranger's retries never lock the flow
					return err
				}
				if err := q.watermark().noteRestore(ctx, tx, q.address.flow); err != nil { // before forget removes the signs
					return err
				}
				if more, err = forget(ctx, tx, q.address.flow, writer); err != nil {
					return fmt.Errorf("delete expired completed jobs: %w", err)
				}
				return nil
			})
		})
		if err != nil {
			return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
		}
		failpoint.Hit("postgres-load-forgot")
	}
	var begun start
	err = q.repeat(ctx, patience, func(ctx context.Context, conn *pgx.Conn) error {
		// What a repeatable read sees is older than the lock.
		return transact(ctx, conn, readCommitted, func(tx pgx.Tx) error {
			state, begun, err = q.read(ctx, tx, writer, own, owner)
			failpoint.Hit("postgres-load-before-commit")
			return err
		})
	})
	failpoint.Hit("postgres-load-after-commit")
	if err != nil {
		return workpull.WorkQueueState{}, workpull.QueueEpoch{}, err
	}
	q.watermark().begin(q, begun)
	epoch, err = workpull.NewQueueEpoch(uint64(begun.position.epoch))
	return state, epoch, err
}

// forget deletes completed jobs that no window keeps, forgetJobs at most unless one
// commit completed more, and reports whether there may be others. There can be
// millions. Each transaction deletes some of them for good, so that a load which is
// given up leaves less to the next one. It deletes what a commit of the current writer
// would; the rest is left to load_1, which ends that writer's epoch.
func forget(ctx context.Context, tx pgx.Tx, flow string, writer *int64) (more bool, err error) {
	var number int32
	var forgotten, due, kept int64
	err = tx.QueryRow(ctx, `
		SELECT number, forgotten, newest.last - $3, kept FROM workpull.flows f,
			LATERAL (SELECT max(c.last) AS last FROM workpull.completed c WHERE c.flow = f.number) newest
		WHERE flow = $1 AND epoch = coalesce($2, epoch) AND newest.last - $3 > forgotten FOR NO KEY UPDATE OF f`, flow, writer, remembered).Scan(&number, &forgotten, &due, &kept)
	if errors.Is(err, pgx.ErrNoRows) {
		return false, nil // there is nothing to forget, or load_1 refuses the writer
	}
	if err != nil {
		return false, err
	}
	upTo := func(last int64, commits int32) (reached int64, err error) {
		err = tx.QueryRow(ctx, "SELECT workpull.forget_1($1, $2, $3, clock_timestamp() - $4::bigint * interval '1 microsecond', $5)",
			number, forgotten, last, kept, commits).Scan(&reached)
		return reached, err
	}
	reached, err := upTo(min(due, forgotten+forgetJobs), math.MaxInt32)
	if err == nil && reached == forgotten {
		reached, err = upTo(due, 1)
	}
	if err != nil || reached == forgotten {
		return false, err
	}
	_, err = tx.Exec(ctx, "UPDATE workpull.flows SET forgotten = $2 WHERE flow = $1", flow, reached)
	return true, err
}

// read does a load within its transaction.
func (q *Queue) read(ctx context.Context, tx pgx.Tx, writer *int64, own position, owner string) (state workpull.WorkQueueState, begun start, err error) {
	patience := longestLoad
	if deadline, ok := ctx.Deadline(); ok {
		patience = min(patience, max(time.Until(deadline), time.Second))
	}
	// Below level 1 of workpull.reads_options, load_1 refuses a flow whose unfinished jobs have options.
	// The session is idle while the client sorts the index, so a load gets three times the usual limit for that.
	const settings = `SELECT set_config('statement_timeout', $1, true), set_config('workpull.reads_options', '1', true),
		set_config('idle_in_transaction_session_timeout', least(3 * extract(epoch FROM current_setting('idle_in_transaction_session_timeout')::interval), 2e6)::bigint || 's', true)`
	if _, err := tx.Exec(ctx, settings, fmt.Sprint(patience.Milliseconds())); err != nil {
		return state, begun, err
	}
	if _, err := checkAccess(ctx, tx); err != nil { // or jobs would run whose outcomes cannot be stored
		return state, begun, err
	}
	if begun, err = beginEpoch(ctx, tx, q.address.flow, writer, own, q.watermark().furthest(), q.watermark().restored.Load()); err != nil {
		return state, begun, err
	}
	if err := claim(ctx, tx, q.address.flow, owner); err != nil {
		return state, begun, err
	}
	failpoint.Hit("postgres-load-locked")
	jobs, err := index(ctx, tx, begun.flow)
	if err != nil {
		return state, begun, fmt.Errorf("read the index: %w", err)
	}
	messages, err := q.fill(ctx, tx, begun.flow, jobs)
	if err != nil {
		return state, begun, err
	}
	state, err = workpull.NewWorkQueueState(uint64(begun.position.cursor), messages)
	return state.WithFirstEpoch(firstOfEra(begun.position.epoch)), begun, err
}

// indexed is a stored job without its payload.
type indexed struct {
	workpull.UnconfirmedMessage
	size int64 // of the payload, in bytes
}

// index reads what is not confirmed, in order. The server does not sort it,
// which could take room on its disk that a load must do without.
func index(ctx context.Context, tx pgx.Tx, flow int32) ([]indexed, error) {
	rows, err := tx.Query(ctx, `
		SELECT sequence, state, key, message_id, progress, octet_length(payload)::bigint, options
		FROM workpull.jobs WHERE flow = $1 AND state & 2 = 0`, flow)
	if err != nil {
		return nil, err
	}
	var jobs []indexed
	var sequence, size int64
	var state int16
	var key, long, progress, encodedOptions pgtype.DriverBytes // not copied
	_, err = pgx.ForEachRow(rows, []any{&sequence, &state, &key, &long, &progress, &size, &encodedOptions}, func() error {
		id := string(long)
		if len(long) == 0 {
			id = string(key)
		}
		m, err := workpull.NewPagedMessage(id, uint64(sequence), state&stateAccepted != 0)
		if err == nil && len(progress) > 0 {
			m, err = m.WithStoredProgress(ctx, progress)
		}
		if err == nil && len(encodedOptions) > 0 {
			m, err = m.WithOptions(encodedOptions)
		}
		if err != nil {
			return fmt.Errorf("job %q: %w: %w", id, workpull.ErrQueueConflict, err)
		}
		jobs = append(jobs, indexed{m, size})
		return nil
	})
	slices.SortFunc(jobs, func(a, b indexed) int { return cmp.Compare(a.Sequence(), b.Sequence()) })
	return jobs, err
}

// fill makes messages of the jobs: with payloads, as long as the budget
// reaches, and then without.
func (q *Queue) fill(ctx context.Context, tx pgx.Tx, flow int32, jobs []indexed) ([]workpull.UnconfirmedMessage, error) {
	whole := 0
	for left := q.budget; whole < len(jobs) && jobs[whole].size <= left; whole++ {
		left -= jobs[whole].size
	}
	messages := make([]workpull.UnconfirmedMessage, 0, len(jobs))
	for from := 0; from < whole; from += pageJobs {
		page := jobs[from:min(from+pageJobs, whole)]
		keys := make([][]byte, len(page))
		for i, j := range page {
			keys[i], _ = keyOf(j.MessageID())
		}
		rows, err := tx.Query(ctx, "SELECT place, type_url, payload FROM workpull.page_1($1, $2)", flow, keys)
		if err != nil {
			return nil, fmt.Errorf("read payloads: %w", err)
		}
		payloads, err := collect(rows, len(page))
		if err != nil {
			return nil, fmt.Errorf("read payloads: %w", err)
		}
		for i, j := range page {
			m, err := j.withPayload(payloads[i])
			if err != nil {
				return nil, fmt.Errorf("job %q: %w: %w", j.MessageID(), workpull.ErrQueueConflict, err)
			}
			messages = append(messages, m)
		}
	}
	for _, j := range jobs[whole:] {
		messages = append(messages, j.UnconfirmedMessage)
	}
	return messages, nil
}

// withPayload returns the job's message with its payload.
func (j indexed) withPayload(payload workpull.ReliablePayload) (workpull.UnconfirmedMessage, error) {
	m, err := workpull.NewUnconfirmedMessage(j.MessageID(), j.Sequence(), payload, j.Accepted())
	if err == nil {
		m, err = m.WithOptions(j.Options())
	}
	if progress, ok := j.Progress(); ok && err == nil {
		return m.WithProgress(progress)
	}
	return m, err
}

// collect reads a page of n payloads. One that is missing is the zero value.
func collect(rows pgx.Rows, n int) ([]workpull.ReliablePayload, error) {
	payloads := make([]workpull.ReliablePayload, n)
	var place int64
	var typeURL, value pgtype.DriverBytes
	_, err := pgx.ForEachRow(rows, []any{&place, &typeURL, &value}, func() error {
		p, err := workpull.NewReliablePayload(string(typeURL), value) // it copies
		if err != nil {
			return fmt.Errorf("payload: %w: %w", workpull.ErrQueueConflict, err)
		}
		payloads[place-1] = p
		return nil
	})
	return payloads, err
}
