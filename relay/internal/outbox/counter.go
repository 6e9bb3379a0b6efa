package outbox

import (
	"context"
	"sync"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/relay/internal/relay"
)

// countSettings bound the work of a count. A bitmap scan would read a whole index, whatever the query's limit.
const countSettings = `{"statement_timeout": "10s", "lock_timeout": "1s", "enable_bitmapscan": "off", "max_parallel_workers_per_gather": "0"}`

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
	for {
		counts, changed, err := c.count(ctx, s.config.Table, &s.ledger)
		switch {
		case err != nil:
			c.disconnect(ctx)
			return relay.Counts{}, err
		case !changed:
			return counts, nil
		}
		c.table = nil
	}
}

func (c *counter) count(ctx context.Context, name string, l *ledger) (_ relay.Counts, changed bool, err error) {
	if c.table == nil {
		if c.table, err = findTable(ctx, c.session, name); err != nil {
			return relay.Counts{}, false, err
		}
	}
	var unmarked, marked, skipped int64
	rows := l.skippedRows()
	b := c.session.begin()
	b.Queue(applySettings, countSettings)
	b.Queue(c.table.count(), placesOf(rows), keysOf(rows)).QueryRow(func(row pgx.Row) error { return row.Scan(&unmarked, &marked, &skipped) })
	c.table.compare(b, &changed)
	if err := c.session.commit(ctx, b); err != nil {
		return relay.Counts{}, false, c.table.explain(err, c.session)
	}
	return relay.Counts{Waiting: new(unmarked - skipped), SetAside: new(marked + skipped)}, changed, nil
}

// release closes the connection, unless a count is using it. The relay may need its place among the role's connections,
// or the URL may lead to another server by now.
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
