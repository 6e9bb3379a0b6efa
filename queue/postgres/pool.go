package postgres

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// pools are those that are open, by their URL. They are global because queues
// that know nothing of each other share them: a process has few connections,
// however many flows there are in its database.
var pools = struct {
	sync.Mutex
	open map[string]*pool
}{open: map[string]*pool{}}

// pool is what the queues of one URL share.
type pool struct {
	*pgxpool.Pool
	url   string
	users int // guarded by pools

	// migrating lets one goroutine at a time check or migrate the schema. ready is set when the
	// schema is usable. postponed is set when a migration did not get its locks.
	migrating        chan struct{}
	ready, postponed atomic.Bool
}

// use returns the pool of the URL, which is opened if need be. It connects to
// nothing yet.
func use(url string) (*pool, error) {
	pools.Lock()
	defer pools.Unlock()
	p := pools.open[url]
	if p == nil {
		c, err := configure(url)
		if err != nil {
			return nil, err
		}
		opened, err := pgxpool.NewWithConfig(context.Background(), c)
		if err != nil {
			return nil, fmt.Errorf("open the connection pool: %w", err)
		}
		p = &pool{Pool: opened, url: url, migrating: make(chan struct{}, 1)}
		pools.open[url] = p
	}
	p.users++
	return p, nil
}

// release gives the pool up, and closes it after its last user.
func (p *pool) release() {
	pools.Lock()
	p.users--
	last := p.users == 0
	if last {
		delete(pools.open, p.url)
	}
	pools.Unlock()
	if last {
		p.Close()
	}
}

// prepare migrates the schema, once. If again is set, it repeats a postponed migration, and the
// pool's other queues do not wait for that.
func (p *pool) prepare(ctx context.Context, again bool) error {
	settled := func() bool { return p.ready.Load() && (!again || !p.postponed.Load()) }
	if settled() {
		return nil
	}
	select {
	case p.migrating <- struct{}{}:
		defer func() { <-p.migrating }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if settled() {
		return nil
	}
	err := p.with(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		err := migrate(ctx, conn, migrations())
		if err == nil {
			p.postponed.Store(false)
		}
		if c := code(err); c == codeNoRight || c == codeLocked {
			p.postponed.Store(c == codeLocked)
			// A producer that cannot migrate uses the present schema, unless that is too old.
			if there, failed := currentVersion(ctx, conn); failed == nil && there >= oldestUsable {
				return nil
			}
		}
		return err
	})
	if err == nil {
		p.ready.Store(true)
	}
	return err
}

// with does an operation on a connection of the pool.
func (p *pool) with(ctx context.Context, do func(context.Context, *pgx.Conn) error) error {
	pooled, err := p.Acquire(ctx)
	if errors.Is(err, context.DeadlineExceeded) && p.Stat().AcquiredConns() >= p.Config().MaxConns {
		return unsent{explained{"all connections to the database are busy: look in pg_stat_activity for what they wait for, or raise pool_max_conns in the URL", err}}
	}
	if err != nil {
		return unsent{explainConnecting(err, p.Config().ConnConfig)}
	}
	defer pooled.Release()
	conn := pooled.Conn()
	err = explainRunning(replicated(conn, do(ctx, conn)), conn)
	if code(err) == codeReadOnly {
		// The server went from primary to standby under the connection: another
		// host of the URL may be the primary.
		_ = conn.Close(ctx)
	}
	return err
}

// connections of the queue, opened when they are first asked for.
func (q *Queue) connections() (*pool, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.closed:
		return nil, ErrClosed
	case q.address.bad != nil:
		return nil, q.address.bad
	case q.address.flow == "": // the zero value
		return nil, fmt.Errorf("%w: the flow has no name", ErrAddress)
	case q.pool != nil:
		return q.pool, nil
	}
	p, err := use(q.address.url())
	q.pool = p
	return p, err
}
