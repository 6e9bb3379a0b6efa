package outbox

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/relay/internal/relay"
)

// countSettings bound the work of a count. A bitmap scan would read a whole index, whatever the query's limit.
const countSettings = `{"statement_timeout": "10s", "lock_timeout": "1s", "enable_bitmapscan": "off", "max_parallel_workers_per_gather": "0"}`

var errSlowCount = errors.New("the count takes too long")

// counter counts the rows on a connection of its own, because the other one exists only while the producer answers.
type counter struct {
	mu      sync.Mutex
	session *session // nil until the next count
	table   *table   // nil until the next count
}

// Count implements relay.Source.
func (s *Source) Count(ctx context.Context) (_ relay.Counts, err error) {
	c := &s.counter
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.session == nil {
		if c.session, err = s.connect(ctx); err != nil {
			return relay.Counts{}, err
		}
	}
	start := time.Now()
	counts, err := c.count(ctx, s.config.Table, &s.ledger)
	if errors.Is(err, errChanged) {
		c.table = nil
		counts, err = c.count(ctx, s.config.Table, &s.ledger)
	}
	if err == nil || errors.Is(err, errSlowCount) { // other failures spend their time waiting
		counts.Cost = time.Since(start)
	}
	if err != nil {
		c.disconnect(ctx)
	}
	return counts, err
}

// count counts the waiting rows first. Without an index, the count of the rows that are set aside reads the whole table, and can time out.
func (c *counter) count(ctx context.Context, name string, l *ledger) (counts relay.Counts, err error) {
	if c.table == nil {
		if c.table, err = findTable(ctx, c.session, name); err != nil {
			return counts, err
		}
	}
	var changed bool
	var skipped int64
	b, remembered := c.session.begin(), l.skippedRows()
	b.Queue(applySettings, countSettings)
	c.table.compare(b, &changed)
	b.Queue(c.table.countUnmarked(), placesOf(remembered), keysOf(remembered)).QueryRow(func(row pgx.Row) (err error) {
		var rows int64
		if err = row.Scan(&rows, &skipped); err == nil {
			counts.Waiting = new(rows - skipped)
		}
		return err
	})
	c.table.estimateLater(b, &counts)
	b.Queue(c.table.countMarked()).QueryRow(func(row pgx.Row) (err error) {
		var rows int64
		if err = row.Scan(&rows); err == nil {
			counts.SetAside = new(rows + skipped)
		}
		return err
	})
	err = c.session.commit(ctx, b)
	failure, _ := errors.AsType[*pgconn.PgError](err)
	switch {
	case failure != nil && failure.Code == "57014": // query_canceled
		return counts, fmt.Errorf("%w: give %s the indexes that 'workpull-relay table' prints (%w)", errSlowCount, c.table.name, err)
	case err != nil:
		return counts, c.table.explain(err, c.session)
	case changed:
		return relay.Counts{}, errChanged
	}
	return counts, nil
}

// release closes the counter's connection, unless a count is using it. When the relay connects again, the role may be at its
// connection limit, and the URL may lead to another server by then.
func (c *counter) release(ctx context.Context) {
	if c.mu.TryLock() {
		defer c.mu.Unlock()
		c.disconnect(ctx)
	}
}

func (c *counter) disconnect(ctx context.Context) {
	if c.session != nil {
		c.session.close(ctx)
	}
	c.session, c.table = nil, nil
}
