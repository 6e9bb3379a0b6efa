package postgres

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

func ownedBy(t *testing.T, url, flow, owner string) *writer {
	w := &writer{Queue: New(url, flow, WithOwner(func(context.Context) (string, error) { return owner, nil })), t: t}
	t.Cleanup(func() { _ = w.Close() })
	return w
}

func (w *writer) requireRefused() {
	w.t.Helper()
	_, _, err := w.Load(w.t.Context())
	require.ErrorIs(w.t, err, ErrOtherOwner)
}

// The statements are those of docs/operate/queues.md.
func TestAFlowHasOneOwnerUntilItIsGivenAway(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	as, _ := restricted(t, url, knownVersions())
	admin := &program{Conn: connect(t, as)}
	newWriter(t, as, "shop/mails").must(batchOf(t, "", []string{"a"}, nil, nil))
	production, staging := ownedBy(t, as, "shop/mails", "production"), ownedBy(t, as, "shop/mails", "staging")
	require.Equal(t, []string{"a"}, production.loadIDs(), "a stored flow gets its first owner")
	require.Empty(t, ownedBy(t, as, "shop/exports", "staging").loadIDs())

	require.Empty(t, production.recordKeys(), "the owner is no record")
	production.must(workpull.WorkBatch{}.WithRecords([]workpull.Sweep{{From: "", To: "\xff", Limit: 10}}, nil))
	staging.requireRefused()
	production.must(batchOf(t, "", []string{"b"}, nil, nil)) // it was not fenced
	require.Equal(t, []string{"a", "b"}, ownedBy(t, as, "shop/mails", "production").loadIDs())
	newWriter(t, as, "shop/mails")
	staging.requireRefused()

	admin.must(t, "DELETE FROM workpull.records WHERE key = '' AND flow IN (SELECT number FROM workpull.flows WHERE flow = 'shop/mails')")
	require.Equal(t, []string{"a", "b"}, staging.loadIDs())
	production.requireRefused()
	ownedBy(t, as, "shop/exports", "production").requireRefused()

	admin.must(t, "UPDATE workpull.flows SET flow = 'shop/newsletters' WHERE flow = 'shop/mails'")
	require.Equal(t, []string{"a", "b"}, ownedBy(t, as, "shop/newsletters", "third").loadIDs())
	ownedBy(t, as, "shop/newsletters", "staging").requireRefused()
}

func TestOneOfTwoWritersThatStartTogetherBecomesTheOwner(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	require.NoError(t, Migrate(t.Context(), url))
	for _, flow := range []string{"a", "b", "c", "d"} {
		results := make(chan error)
		for _, owner := range []string{"production", "staging"} {
			w := ownedBy(t, url, flow, owner)
			go func() {
				_, _, err := w.Load(t.Context())
				results <- err
			}()
		}
		first, second := <-results, <-results
		require.ErrorIs(t, errors.Join(first, second), ErrOtherOwner)
		require.True(t, first == nil || second == nil, "%v, %v", first, second)
	}
}

func TestAWriterThatDoesNotKnowItsOwnerLoadsNothing(t *testing.T) {
	unknown := errors.New("the API server is down")
	q := New(pgtest.Shared(t).Database(t), "f", WithOwner(func(context.Context) (string, error) { return "", unknown }))
	defer q.Close()
	_, _, err := q.Load(t.Context())
	require.ErrorIs(t, err, unknown)
}
