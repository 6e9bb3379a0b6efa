package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/workpull/operator/internal/pgurl"
)

// Login is a user and a password that can change while a program runs. It is safe for concurrent use.
//
// Each new connection reads the current URL, and takes its user and password. If the database refuses them, the
// connection uses the last ones that it accepted. So the URL and the database can be changed in either order.
// A URL that cannot be read or used is ignored. So is a URL that differs in more than its user and password, because a
// queue must not be in two databases at once, and a password must not reach another server.
type Login struct {
	place  string // of the first URL
	read   func() (string, error)
	logger *slog.Logger

	mu       sync.Mutex
	accepted string // the URL of the last connection, or else the first one
	trouble  string // with the current URL, as it was logged
}

// NewLogin returns a login that begins with a URL. Read returns the current one. The logger gets each change, and
// each reason why the current URL is not used. It gets no password.
func NewLogin(url string, read func() (string, error), logger *slog.Logger) *Login {
	whole, public, _ := pgurl.Find(url) // New reports a bad one
	return &Login{place: pgurl.Place(public), read: read, logger: logger, accepted: whole}
}

// WithLogin makes a queue use a login that was made of the queue's URL. The queue then shares its connections only
// with queues of that login. The login does not travel with MarshalBinary.
func WithLogin(l *Login) Option {
	return func(q *Queue) { q.login = l }
}

// URL returns the current URL, or the last accepted one if the current one is ignored.
func (l *Login) URL() string {
	url, err := l.current()
	switch {
	case err != nil:
		l.note(err.Error())
		return l.last()
	case url == l.last():
		l.note("")
	}
	return url
}

func (l *Login) current() (string, error) {
	text, err := l.read()
	if err == nil {
		err = CheckURL(text)
	}
	if err != nil {
		return "", err
	}
	whole, public, _ := pgurl.Find(text)
	if pgurl.Place(public) != l.place {
		return "", errors.New("its hosts, database or parameters have changed, which takes a restart")
	}
	return whole, nil
}

func (l *Login) last() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.accepted
}

// note logs a trouble with the current URL, once. An empty one ends it.
func (l *Login) note(trouble string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if trouble != l.trouble && trouble != "" {
		l.logger.Warn("cannot use the current database URL; connecting with the earlier one", "reason", trouble)
	}
	l.trouble = trouble
}

// accept notes that the database has accepted a connection with a URL.
func (l *Login) accept(url string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if url != l.accepted {
		l.accepted, l.trouble = url, ""
		l.logger.Info("the database accepts the changed user or password")
	}
}

// attempt is the login of the connection that one Acquire makes, if it makes one.
type attempt struct {
	earlier bool // it uses the last accepted URL

	mu        sync.Mutex // the connection can outlast Acquire
	url, user string
}

type attemptKey struct{}

func (a *attempt) used() (url, user string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.url, a.user
}

// configure makes the new connections of a pool use the login.
func (l *Login) configure(c *pgxpool.Config) {
	before := c.BeforeConnect
	c.BeforeConnect = func(ctx context.Context, next *pgx.ConnConfig) error {
		a, _ := ctx.Value(attemptKey{}).(*attempt)
		a = cmp.Or(a, &attempt{earlier: true}) // the pool's own, for pool_min_conns
		url := l.last()
		if !a.earlier {
			url = l.URL()
		}
		if fresh, err := configure(url); err == nil { // certificates may be unreadable for a moment
			next.Database = cmp.Or(next.Database, next.User) // the server's default would follow the user
			next.User, next.Password = fresh.ConnConfig.User, fresh.ConnConfig.Password
			a.mu.Lock()
			a.url, a.user = url, next.User
			a.mu.Unlock()
		}
		return before(ctx, next)
	}
}

// acquire returns a connection of a pool. Its error is explained.
func (l *Login) acquire(ctx context.Context, p *pgxpool.Pool) (*pgxpool.Conn, error) {
	a := &attempt{}
	conn, err := p.Acquire(context.WithValue(ctx, attemptKey{}, a))
	url, user := a.used()
	if err == nil {
		if url != "" {
			l.accept(url)
		}
		return conn, nil
	}
	c := p.Config().ConnConfig
	c.User = cmp.Or(user, c.User)
	err = pgurl.Explain(err, c)
	if url == l.last() || !pgurl.RefusesLogin(err) {
		return nil, err
	}
	conn, again := p.Acquire(context.WithValue(ctx, attemptKey{}, &attempt{earlier: true}))
	if again != nil {
		return nil, err
	}
	l.note(fmt.Sprintf("the database refuses the login of role %q", c.User))
	return conn, nil
}
