package postgres

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/workpull"
)

// Codes of what the functions of the schema raise.
const (
	codeFenced   = "WP001"
	codeConflict = "WP002"
)

// Codes of PostgreSQL that tell that nothing was done.
const (
	codeSerialization = "40001"
	codeDeadlock      = "40P01"
	// codeReadOnly: this server is a standby now.
	codeReadOnly = "25006"
	// codeDiskFull: there is no room for a table.
	codeDiskFull = "53100"
	// codeNoRight: the role may not do that.
	codeNoRight = "42501"
	// codeLocked: lock_timeout has passed.
	codeLocked = "55P03"

	codeDuplicate  = "23505"
	codeProtocol   = "08P01" // and every error of PgBouncer
	codeNoDatabase = "3D000"
	codeNoTable    = "42P01"
)

// How often an operation is tried that certainly was not carried out. The
// controller goes on with a policy of its own.
const (
	// triesOfConnecting: a server that restarts takes longer than all of them.
	triesOfConnecting = 3
	triesOfConflict   = 20
	firstPause        = 5 * time.Millisecond // doubles
	longestPause      = 200 * time.Millisecond
)

// unsent is an error before anything was sent.
type unsent struct{ error }

func (e unsent) Unwrap() error { return e.error }

// run does an operation of a writer. It waits for the flow's lock as long as another
// writer's load may take, to find out whether it is fenced.
func (q *Queue) run(ctx context.Context, do func(context.Context, *pgx.Conn) error) error {
	return q.repeat(ctx, longestLoad, do)
}

// repeat runs an operation on a connection. It retries only if the operation certainly
// had no effect, and may succeed now. After a write that may have succeeded, a retry
// would report a new job as known. After lock_timeout, it waits again until
// patience has passed.
func (q *Queue) repeat(ctx context.Context, patience time.Duration, do func(context.Context, *pgx.Conn) error) error {
	pause, began := firstPause, time.Now()
	for try := 1; ; try++ {
		err := q.once(ctx, do)
		waits := code(err) == codeLocked && time.Since(began) < patience
		if err == nil || ctx.Err() != nil || !waits && try >= tries(err) {
			return judged(err)
		}
		select {
		case <-time.After(pause + rand.N(pause)):
		case <-ctx.Done():
			return judged(err)
		}
		pause = min(2*pause, longestPause)
	}
}

func (q *Queue) once(ctx context.Context, do func(context.Context, *pgx.Conn) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	p, err := q.connections()
	if err != nil {
		return err
	}
	if err := p.prepare(ctx, false, q.checkRestore); err != nil {
		return err
	}
	return p.with(ctx, do)
}

// tries is how often an operation may be tried that ended so.
func tries(err error) int {
	var before unsent
	switch c := code(err); {
	case c == codeSerialization, c == codeDeadlock:
		return triesOfConflict
	case c == codeReadOnly:
		return triesOfConnecting
	// pgx calls ErrConnClosed safe to retry, also where the connection ended after a COMMIT was sent.
	case !errors.As(err, &before) && (!pgconn.SafeToRetry(err) || errors.Is(err, pgconn.ErrConnClosed)):
		return 1
	case strings.HasPrefix(c, "28"), c == codeNoDatabase, c == codeNoRight: // password, database, rights
		return 1
	case c == codeProtocol: // PgBouncer lets the next try wait, and a time-out would hide the cause
		return 1
	}
	return triesOfConnecting
}

// code of an error of the server, "" for another.
func code(err error) string {
	var e *pgconn.PgError
	if errors.As(err, &e) {
		return e.Code
	}
	return ""
}

// judged is the error as the contract has it.
func judged(err error) error {
	var e *pgconn.PgError
	if !errors.As(err, &e) {
		return err
	}
	switch e.Code {
	case codeFenced:
		return fmt.Errorf("%s: %w", e.Message, workpull.ErrQueueFenced)
	case codeConflict:
		return fmt.Errorf("%s: %w", e.Message, workpull.ErrQueueConflict)
	case codeDiskFull: // the transaction was rolled back
		return fmt.Errorf("%w: %w", workpull.ErrQueueFull, err)
	}
	return err
}
