package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/workpull/operator/internal/pgurl"
)

// pools are those that are open, by their URL and login. They are global because queues
// that know nothing of each other share them: a process has few connections,
// however many flows there are in its database.
var pools = struct {
	sync.Mutex
	open map[poolKey]*pool
}{open: map[poolKey]*pool{}}

type poolKey struct {
	url   string
	login *Login // may be nil
}

// pool is what the queues of one URL share.
type pool struct {
	*pgxpool.Pool
	key   poolKey
	users int // guarded by pools

	// migrating lets one goroutine at a time check or migrate the schema. ready is set when the
	// schema is usable.
	migrating chan struct{}
	ready     atomic.Bool

	sound   atomic.Bool  // the last probe has passed, and found its flow
	running atomic.Int32 // operations in progress
	calm    atomic.Int64 // probes since two operations were last in progress at once
}

// use returns the pool of the URL, which is opened if need be. It connects to
// nothing yet.
func use(key poolKey) (*pool, error) {
	pools.Lock()
	defer pools.Unlock()
	p := pools.open[key]
	if p == nil {
		c, err := configure(key.url)
		if err != nil {
			return nil, err
		}
		if key.login != nil {
			key.login.configure(c)
		}
		opened, err := pgxpool.NewWithConfig(context.Background(), c)
		if err != nil {
			return nil, fmt.Errorf("open the connection pool: %w", err)
		}
		p = &pool{Pool: opened, key: key, migrating: make(chan struct{}, 1)}
		pools.open[key] = p
	}
	p.users++
	return p, nil
}

// closeWait bounds the wait for a pool to close. pgx waits 15 s for a silent server, which would delay a failover.
const closeWait = time.Second

// release gives the pool up, and closes it after its last user.
func (p *pool) release() {
	pools.Lock()
	p.users--
	last := p.users == 0
	if last {
		delete(pools.open, p.key)
	}
	pools.Unlock()
	if !last {
		return
	}
	closed := make(chan struct{})
	go func() {
		p.Close()
		close(closed)
	}()
	select {
	case <-closed:
	case <-time.After(closeWait):
	}
}

// prepare migrates the schema, once. If again is set, it does so once more, and the
// pool's other queues do not wait for that. An error of allowed prevents the migration.
func (p *pool) prepare(ctx context.Context, again bool, allowed func(context.Context, *pgx.Conn) error) error {
	settled := func() bool { return p.ready.Load() && !again }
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
		if err := allowed(ctx, conn); err != nil {
			return err
		}
		err := migrate(ctx, conn, migrations())
		if code(err) == codeDuplicate {
			return cmp.Or(checkNumber(ctx, alone{conn}, anyFlow), err)
		}
		return err
	})
	if err == nil {
		p.ready.Store(true)
	}
	return err
}

// acquire returns a connection. Its error is explained.
func (p *pool) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	if p.key.login != nil {
		return p.key.login.acquire(ctx, p.Pool)
	}
	conn, err := p.Acquire(ctx)
	if err != nil {
		return nil, pgurl.Explain(err, p.Config().ConnConfig)
	}
	return conn, nil
}

// with does an operation on a connection of the pool.
func (p *pool) with(ctx context.Context, do func(context.Context, *pgx.Conn) error) error {
	if p.running.Add(1) > 1 {
		p.calm.Store(0)
	}
	defer p.running.Add(-1)
	pooled, err := p.acquire(ctx)
	if errors.Is(err, context.DeadlineExceeded) && p.Stat().AcquiredConns() >= p.Config().MaxConns {
		return unsent{pgurl.Advise("all connections to the database are busy: look in pg_stat_activity for what they wait for, or raise pool_max_conns in the URL", err)}
	}
	if err != nil {
		return unsent{err}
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
	p, err := use(poolKey{q.address.url(), q.login})
	q.pool = p
	return p, err
}
