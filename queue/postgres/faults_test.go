package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

// database of a URL.
func database(t testing.TB, address string) string {
	t.Helper()
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	return u.Path[1:]
}

// Statements that hold the row of the flow, so that loads and commits wait.
const (
	// held leaves the row as it is. Whoever waits gets it in turn.
	held = "SELECT FROM workpull.flows FOR UPDATE"
	// changed has the server refuse a transaction that may see no later state.
	changed = "UPDATE workpull.flows SET cursor = cursor"
)

// lock runs one of them in a transaction that lasts until the test calls release.
func lock(t *testing.T, url, statement string) (release func()) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	tx, err := conn.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(t.Context(), statement); err != nil {
		t.Fatal(err)
	}
	return func() {
		t.Helper()
		if err := tx.Commit(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// waiting waits until so many sessions wait for a lock in the database.
func waiting(t *testing.T, server *pgtest.Server, url string, sessions int) {
	t.Helper()
	server.Until(t, "postgres", fmt.Sprintf("SELECT count(*) = %d FROM pg_stat_activity WHERE datname = '%s' AND wait_event_type = 'Lock'", sessions, database(t, url)))
}

// TestS33KilledBackend: the server ends the sessions of the queue in the middle
// of their commits. Each commit is tried again, and was done once.
func TestS33KilledBackend(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	l := begin(t, open(t, url, "killed"))
	ticks, stop := l.background(t)
	kill := func() int {
		return ask[int](t, server.SocketURL("postgres"), `
			SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
			WHERE datname = $1 AND application_name = 'workpull' AND state = 'active'`, database(t, url))
	}
	for killed := 0; killed < 15; {
		killed += kill()
	}
	// Once more, now that a commit is certainly on its way.
	release := lock(t, url, held)
	waiting(t, server, url, 1)
	before := l.errors.Load()
	if kill() == 0 {
		t.Error("no session was ended, wanted that of the commit")
	}
	l.notices(t, before)
	release()
	more(t, ticks, 2)
	stop()
	l.audit(t, open(t, url, "killed"))
}

// TestS33KilledServer: the server is killed under load, and recovers. Whatever
// was acknowledged is there.
func TestS33KilledServer(t *testing.T) {
	server := pgtest.New(t)
	url := server.Database(t)
	l := begin(t, open(t, url, "killed"))
	ticks, stop := l.background(t)
	kills := 3
	if testing.Short() {
		kills = 1
	}
	for range kills {
		more(t, ticks, 20)
		before := l.errors.Load()
		if err := server.Kill(); err != nil {
			t.Fatal(err)
		}
		l.notices(t, before)
		if err := server.Start(); err != nil {
			t.Fatal(err)
		}
	}
	more(t, ticks, 2)
	stop()
	l.audit(t, open(t, url, "killed"))
}

// TestSerializationFailures: where the database serializes by refusing, the
// queue tries again, and nobody notices.
func TestSerializationFailures(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	q := open(t, url+"&default_transaction_isolation=serializable", "serialized")
	epoch := holds(t, q)
	commit := func(id string) error {
		_, err := q.Commit(await.Context(t), epoch, workpull.NewWorkBatch(requests(t, payload(t, id), id), []string{id}, nil))
		return err
	}
	// A commit that waits for a row which another transaction changes is refused.
	refused := len(server.Log())
	release := lock(t, url, changed)
	back := make(chan error, 1)
	go func() { back <- commit("refused once") }()
	waiting(t, server, url, 1)
	release()
	if err := await.Value(t, "the commit is tried again", back); err != nil {
		t.Error(err)
	}
	if !strings.Contains(server.Log()[refused:], "could not serialize access") {
		t.Error("the server refused nothing, so that nothing was tried again")
	}

	const writers, commits = 4, 40
	var all sync.WaitGroup
	for w := range writers {
		all.Go(func() {
			for i := range commits {
				if err := commit(fmt.Sprintf("job %d of %d", i, w)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	state, _, err := q.Load(await.Context(t))
	if err != nil || state.Len() != writers*commits+1 || state.Cursor() != writers*commits+1 {
		t.Errorf("%d jobs, cursor %d: %v, wanted %d", state.Len(), state.Cursor(), err, writers*commits+1)
	}
}

// TestRule65CommitUnderway: a commit that waits when another writer loads is
// fenced, and nothing of it is done.
func TestRule65CommitUnderway(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	old, young := open(t, url, "raced"), open(t, url, "raced")
	epoch := holds(t, old)
	release := lock(t, url, held)
	type begun struct {
		epoch workpull.QueueEpoch
		err   error
	}
	loaded := make(chan begun, 1)
	go func() {
		_, next, err := young.Load(t.Context())
		loaded <- begun{next, err}
	}()
	waiting(t, server, url, 1)
	late := workpull.NewWorkBatch(requests(t, payload(t, "x"), "late"), nil, nil)
	stored := make(chan error, 1)
	go func() {
		_, err := old.Commit(t.Context(), epoch, late)
		stored <- err
	}()
	waiting(t, server, url, 2)
	release()
	if err := await.Value(t, "the commit of the older writer", stored); !errors.Is(err, workpull.ErrQueueFenced) {
		t.Errorf("commit of the older writer: %v", err)
	}
	if next := await.Value(t, "the load", loaded); next.err != nil || next.epoch.Value() <= epoch.Value() {
		t.Errorf("epoch %d after %d: %v", next.epoch.Value(), epoch.Value(), next.err)
	}
	holds(t, open(t, url, "raced"))
}

// TestCancelledCommit: a commit whose context ends comes back at once, and the
// server stops waiting for the lock.
func TestCancelledCommit(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	q := open(t, url, "cancelled")
	epoch := holds(t, q)
	release := lock(t, url, held)
	late := workpull.NewWorkBatch(requests(t, payload(t, "x"), "a"), nil, nil)
	ctx, cancel := context.WithCancel(t.Context())
	back := make(chan error, 1)
	go func() {
		_, err := q.Commit(ctx, epoch, late)
		back <- err
	}()
	waiting(t, server, url, 1)
	cancel()
	err := await.Value(t, "the commit comes back", back)
	if err == nil || errors.Is(err, workpull.ErrQueueFenced) || errors.Is(err, workpull.ErrQueueConflict) {
		t.Errorf("commit that was cancelled: %v", err)
	}
	waiting(t, server, url, 0) // while the lock is still held
	release()
	holds(t, q)
}

// TestFlows: flows of one database have nothing to do with each other, whatever
// their jobs are called.
func TestFlows(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	flows := []string{"a", "A", "a ", "a'--", "ä", "流", strings.Repeat("x", 255)}
	var all sync.WaitGroup
	for n, flow := range flows {
		q := open(t, url, flow)
		all.Go(func() {
			l := begin(t, q)
			l.payload = payload(t, flow)
			for range 5 + n {
				if err := l.commit(t.Context()); err != nil {
					t.Error(err)
				}
			}
			l.audit(t, q)
			if len(l.stored) != (5+n)*l.width || l.sequence["job 0"] != 1 || l.errors.Load() > 0 {
				t.Errorf("flow %q: %d jobs, the first has sequence %d, %d errors", flow, len(l.stored), l.sequence["job 0"], l.errors.Load())
			}
		})
	}
	all.Wait()
	ids := map[string]bool{}
	for _, flow := range flows {
		ids[postgres.New(url, flow).ID()] = true
	}
	if len(ids) != len(flows) {
		t.Errorf("%d flows have %d IDs", len(flows), len(ids))
	}
}
