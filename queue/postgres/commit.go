package postgres

import (
	"context"
	"crypto/sha512"
	"errors"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/queue/internal/failpoint"
	"github.com/workpull/operator/workpull"
)

// States of a job, as the column of that name sums them.
const (
	stateAccepted  int16 = 1
	stateConfirmed int16 = 2
	stateDropped   int16 = 4
	stateCompleted       = stateAccepted | stateConfirmed
)

// keyOf is what a job is found by: its MessageID, where that is short, else the
// SHA-512 of it, which no MessageID that is its own key is as long as. That two
// long MessageIDs have the same one is taken for impossible.
func keyOf(messageID string) (key, id []byte) {
	if len(messageID) < sha512.Size {
		return []byte(messageID), []byte{}
	}
	digest := sha512.Sum512([]byte(messageID))
	return digest[:], []byte(messageID)
}

// written is what the server tells of a distinct store.
type written struct {
	sequence          int64
	already           bool
	state             int16
	typeURL, contents []byte
	digest            []byte
}

// number is an epoch as the server has it: zero, which no epoch is, for one that
// it cannot have.
func number(epoch workpull.QueueEpoch) int64 {
	if epoch.Value() >= 1<<63 {
		return 0
	}
	return int64(epoch.Value())
}

// commit carries out all of a batch or nothing. Proposed is the sequence of the
// only store, nil where the queue gives it.
func (q *Queue) commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch, proposed *int64) ([]workpull.StoreResult, error) {
	p, err := plan(batch)
	if err != nil {
		return nil, err
	}
	var done progress
	own := q.watermark().at(epoch)
	err = q.run(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		done = progress{}
		failpoint.Hit("postgres-before-commit")
		defer failpoint.Hit("postgres-after-commit")
		switch s := p.statements[0]; {
		case len(p.statements) > 1:
		case s.records != nil && s.records.replaces:
			return q.execute(ctx, overwriting{conn}, own, s, proposed, &done)
		default:
			return q.execute(ctx, alone{conn}, own, s, proposed, &done)
		}
		return transact(ctx, conn, "", func(tx pgx.Tx) error {
			for _, s := range p.statements {
				if err := q.execute(ctx, tx, own, s, proposed, &done); err != nil {
					return err
				}
				failpoint.Hit("postgres-between-statements")
			}
			return nil
		})
	})
	if err != nil {
		return nil, q.diagnose(ctx, epoch, err)
	}
	q.watermark().advance(own, done.cursor)
	return p.results(done.stores)
}

// progress is what the statements of a commit have done.
type progress struct {
	stores []written
	cursor int64 // after the new jobs
}

// querier is a connection or a transaction.
type querier interface {
	QueryRow(context.Context, string, ...any) pgx.Row
}

const (
	commitSQL = "SELECT before, known, sequences, states, types, payloads, digests FROM workpull.commit_3($1, " + writerSQL + ", $3, $4, $5, $6, $7, $8, $9, $10, $11, NULL, NULL, $12)"
	// The server evaluates the list of a SELECT after its FROM, so the records change under the flow's lock.
	commitRecordsSQL = "SELECT c.*, workpull.change_records_1($1, $13, $14, $15, $16, $17) FROM (" + commitSQL + ") c"
	// This is the same for records that are only added. It saves the function's settings, and its search for rows to delete.
	commitNewRecordsSQL = "WITH c AS MATERIALIZED (" + commitSQL + "), added AS (INSERT INTO workpull.records (flow, key, value) " +
		"SELECT (SELECT w.number FROM workpull.flows w WHERE w.flow = $1), pg_catalog.unnest($13::bytea[]), pg_catalog.unnest($14::bytea[]) FROM c " +
		"ON CONFLICT DO NOTHING) SELECT * FROM c"
)

// execute does one statement, and appends what became of its stores.
func (q *Queue) execute(ctx context.Context, conn querier, own position, s *statement, proposed *int64, done *progress) error {
	var before int64
	var known []int32
	var sequences []int64
	var states []int16
	var types, payloads, digests [][]byte
	query, into := commitSQL, []any{&before, &known, &sequences, &states, &types, &payloads, &digests}
	arguments := []any{q.address.flow, own.argument(), proposed, s.keys, s.ids, s.types, s.payloads, s.marked, s.bits, s.accepted, s.options, s.digests}
	if r := s.records; r != nil && !r.replaces {
		query, arguments = commitNewRecordsSQL, append(arguments, r.keys, r.values)
	} else if r != nil {
		query, into, arguments = commitRecordsSQL, append(into, nil), append(arguments, r.from, r.to, r.limits, r.keys, r.values)
	}
	if err := conn.QueryRow(ctx, query, arguments...).Scan(into...); err != nil {
		return naming(err, s.named)
	}
	if digests == nil {
		digests = make([][]byte, len(known))
	}
	found := make(map[int]int, len(known)) // by place, from 1
	for i, place := range known {
		found[int(place)] = i
	}
	for place := range s.keys {
		if i, ok := found[place+1]; ok {
			done.stores = append(done.stores, written{sequences[i], true, states[i], types[i], payloads[i], digests[i]})
			continue
		}
		before++
		done.stores = append(done.stores, written{sequence: before})
	}
	done.cursor = before
	return nil
}

// naming adds which job a conflict is about, of those of the request.
func naming(err error, ids []string) error {
	var e *pgconn.PgError
	if !errors.As(err, &e) || e.Code != codeConflict {
		return err
	}
	place, bad := strconv.Atoi(e.Detail)
	if bad != nil || place < 1 || place > len(ids) {
		return err
	}
	return fmt.Errorf("job %q %s: %w", ids[place-1], e.Message, workpull.ErrQueueConflict)
}

// results tells of each store what was written first.
func (p *planned) results(all []written) ([]workpull.StoreResult, error) {
	results := make([]workpull.StoreResult, len(p.stores))
	for i := range p.stores {
		w := all[p.place[i]]
		first := p.first[p.place[i]]
		already := w.already || first != i
		payload := p.stores[first].Payload()
		var err error
		switch {
		case w.already && w.state&stateCompleted == stateCompleted:
			payload = p.stores[i].Payload() // what nobody will run is not kept
		case w.already:
			if payload, err = workpull.NewReliablePayload(string(w.typeURL), w.contents); err != nil {
				return nil, fmt.Errorf("job %q: %w: %w", p.stores[i].MessageID(), workpull.ErrQueueConflict, err)
			}
		}
		if results[i], err = workpull.NewStoreResult(uint64(w.sequence), payload, already); err != nil {
			return nil, fmt.Errorf("job %q: %w: %w", p.stores[i].MessageID(), workpull.ErrQueueConflict, err)
		}
		results[i] = results[i].WithDigest(string(w.digest))
		if w.state&stateConfirmed != 0 && w.state&stateDropped != 0 {
			results[i] = results[i].AsDropped()
		}
	}
	return results, nil
}
