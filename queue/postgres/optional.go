package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/workpull/operator/workpull"
)

// ErrPage tells that more payloads were asked for than workpull.MaxPage.
var ErrPage = errors.New("too many payloads at once")

// Payloads implements workpull.PagingWorkQueue. A job that is accepted and
// confirmed has none any more, which is ErrQueueConflict; more than
// workpull.MaxPage are ErrPage.
func (q *Queue) Payloads(ctx context.Context, epoch workpull.QueueEpoch, messageIDs []string) ([]workpull.ReliablePayload, error) {
	payloads, err := q.page(ctx, epoch, messageIDs)
	return payloads, q.failed("read payloads of", q.diagnose(ctx, epoch, err))
}

func (q *Queue) page(ctx context.Context, epoch workpull.QueueEpoch, ids []string) ([]workpull.ReliablePayload, error) {
	if len(ids) > workpull.MaxPage {
		return nil, fmt.Errorf("%d requested, the limit is %d: %w", len(ids), workpull.MaxPage, ErrPage)
	}
	keys := make([][]byte, len(ids))
	for i, id := range ids {
		keys[i], _ = keyOf(id)
	}
	// The server knows the length of a payload without reading it.
	const query = `
		SELECT place, type_url, payload FROM (
			SELECT *, sum(octet_length(payload)) OVER (ORDER BY place) - octet_length(payload) AS before
			FROM workpull.payloads_1($1, $2, $3)) page
		WHERE before < $4`
	var payloads []workpull.ReliablePayload
	maxBytes := workpull.PayloadsLimit(ctx)
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return alone{conn}.query(ctx, func(rows pgx.Rows) (err error) {
			payloads, err = collect(rows, len(ids))
			return err
		}, query, q.address.flow, number(epoch), keys, int64(maxBytes))
	})
	if err != nil {
		return nil, err
	}
	for i, p := range payloads {
		if p.TypeURL() == "" {
			return nil, fmt.Errorf("job %q is not stored: %w", ids[i], workpull.ErrQueueConflict)
		}
		if maxBytes -= p.Size(); maxBytes <= 0 {
			return payloads[:i+1], nil
		}
	}
	return payloads, nil
}

// SaveProgress implements workpull.AttemptWorkQueue. Of two of one job the
// later counts.
func (q *Queue) SaveProgress(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	return q.failed("save progress in", q.save(ctx, epoch, progress))
}

func (q *Queue) save(ctx context.Context, epoch workpull.QueueEpoch, progress []workpull.JobProgress) error {
	keys, values, dropped := [][]byte{}, [][]byte{}, []bool{}
	var ids []string
	seen := make(map[string]bool, len(progress))
	for _, p := range slices.Backward(progress) {
		id := p.MessageID()
		switch {
		case id == "": // the zero value
			return fmt.Errorf("progress without a MessageID: %w", workpull.ErrQueueConflict)
		case seen[id]:
			continue
		}
		seen[id] = true
		value, err := p.MarshalJSON()
		if err != nil {
			return fmt.Errorf("encode the progress of job %q: %w", id, err)
		}
		key, _ := keyOf(id)
		keys, values, dropped = append(keys, key), append(values, value), append(dropped, p.Fate() == workpull.FateDropped)
		ids = append(ids, id)
	}
	// The empty commit compares and advances the flow's count of commits.
	const query = "SELECT workpull.progress_1($1, $3, $4, $5, $6) FROM workpull.commit_1($1, " + writerSQL + ", NULL, '{}', '{}', '{}', '{}', '{}', '{}')"
	own := q.watermark().at(epoch)
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return naming(alone{conn}.overwrite(ctx, query, q.address.flow, own.argument(), own.epoch, keys, values, dropped), ids)
	})
	if err == nil {
		q.watermark().advance(own, 0)
	}
	return q.diagnose(ctx, epoch, err)
}

// StoredProgress implements workpull.FailureWorkQueue.
func (q *Queue) StoredProgress(ctx context.Context, messageIDs []string) (map[string][]byte, error) {
	keys := make(byteaArray, len(messageIDs))
	for i, id := range messageIDs {
		keys[i], _ = keyOf(id)
	}
	// With statistics from when the table was small, the server would scan it for each key.
	const settings = "SELECT set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)"
	const query = `
		SELECT k.place, j.progress FROM workpull.flows f, unnest($2::bytea[]) WITH ORDINALITY AS k (key, place),
			LATERAL (SELECT progress FROM workpull.jobs WHERE flow = f.number AND key = k.key AND state & 3 <> 3 OFFSET 0) j
		WHERE f.flow = $1 AND octet_length(j.progress) > 0`
	all := workpull.NewProgressRows(ctx)
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return transact(ctx, conn, readCommitted, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, settings); err != nil {
				return err
			}
			rows, err := tx.Query(ctx, query, q.address.flow, keys)
			if err != nil {
				return err
			}
			var place int64
			var progress pgtype.DriverBytes
			_, err = pgx.ForEachRow(rows, []any{&place, &progress}, func() error {
				all.Add(messageIDs[place-1], progress)
				return nil
			})
			return err
		})
	})
	if err != nil {
		return nil, q.failed("read progress from", err)
	}
	return all.Done(), nil
}

// KeepCompleted implements workpull.DeduplicatingWorkQueue, to the microsecond.
// A window below zero is zero. Time is the clock of the server.
func (q *Queue) KeepCompleted(ctx context.Context, epoch workpull.QueueEpoch, window time.Duration) error {
	kept := (max(0, window) + time.Microsecond - 1) / time.Microsecond
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return alone{conn}.overwrite(ctx, "SELECT workpull.keep_1($1, $2, $3)", q.address.flow, number(epoch), int64(kept))
	})
	return q.failed("set the deduplication window of", q.diagnose(ctx, epoch, err))
}

// Completed implements workpull.DeduplicatingWorkQueue.
func (q *Queue) Completed(ctx context.Context, messageID string) (workpull.CompletedMessage, bool, error) {
	all, err := q.AllCompleted(ctx, []string{messageID})
	return all[messageID], len(all) > 0, err
}

// AllCompleted implements workpull.DigestWorkQueue.
func (q *Queue) AllCompleted(ctx context.Context, messageIDs []string) (map[string]workpull.CompletedMessage, error) {
	keys := make(byteaArray, len(messageIDs))
	for i, id := range messageIDs {
		keys[i], _ = keyOf(id)
	}
	var all map[string]workpull.CompletedMessage
	err := q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		const query = "SELECT place, sequence, state, confirmed_at, digest FROM workpull.completed_2($1, $2)"
		return alone{conn}.query(ctx, func(rows pgx.Rows) (err error) {
			all, err = collectCompleted(rows, messageIDs)
			return err
		}, query, q.address.flow, keys)
	})
	if err != nil {
		return nil, q.failed("look up a completed job in", err)
	}
	return all, nil
}

func collectCompleted(rows pgx.Rows, ids []string) (map[string]workpull.CompletedMessage, error) {
	all := map[string]workpull.CompletedMessage{}
	var place, sequence int64
	var state int16
	var at time.Time
	var digest []byte
	_, err := pgx.ForEachRow(rows, []any{&place, &sequence, &state, &at, &digest}, func() error {
		m, err := workpull.NewCompletedMessage(uint64(sequence), at, state&stateDropped != 0)
		all[ids[place-1]] = m.WithDigest(string(digest))
		return err
	})
	return all, err
}
