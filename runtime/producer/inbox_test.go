package producer

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// inboxOf returns an inbox of a memory queue with queued submissions, in session 1.
func inboxOf(ids ...string) (*inbox, []*submission) {
	b := newInbox(workpull.NewHistory(0, 0))
	b.enter(1)
	var all []*submission
	for _, id := range ids {
		all = append(all, b.submit(&submission{id: id}))
	}
	return b, all
}

// Rule 9: an answered credit gets no other job, whenever its request is
// repeated; rule 5: until it is stored it gets the same one again.
func TestCreditIsAnsweredOnce(t *testing.T) {
	b, jobs := inboxOf("first", "second")
	require.Same(t, jobs[0], b.offer(7))
	again, answered := b.repeated(7)
	require.True(t, answered)
	require.Same(t, jobs[0], again)
	b.accept(7, nil)
	again, answered = b.repeated(7)
	require.True(t, answered)
	require.Nil(t, again)

	require.Same(t, jobs[1], b.offer(8))
	b.refuse(8, errors.New("too large"))
	_, answered = b.repeated(8)
	require.False(t, answered, "a job that cannot be encoded uses no credit")
	require.Zero(t, b.size())
}

func TestRestartOfTheControllerLosesWhatItAccepted(t *testing.T) {
	b, _ := inboxOf("stored", "known", "offered", "queued")
	for token := range uint64(3) {
		b.offer(token + 1)
	}
	b.accept(1, nil)
	b.accept(1, nil)
	b.accept(2, &job.Info{})
	require.EqualValues(t, 1, b.enter(2))
	lost, unfinished := b.losses()
	require.Equal(t, []uint64{1, 0}, []uint64{lost, unfinished})
	require.Equal(t, "offered", b.offer(1).id, "what was not stored is offered again, first")
	require.Equal(t, "queued", b.offer(2).id)

	b.accept(1, nil)
	b.history = nil
	require.Zero(t, b.enter(3), "a durable queue loses nothing")
}

// A job whose clients have gone before it was offered was never promised.
func TestJobOfAClientThatLeft(t *testing.T) {
	b, jobs := inboxOf("left", "twice", "twice")
	require.Same(t, jobs[1], jobs[2])
	require.True(t, b.withdraw(jobs[0]))
	require.True(t, b.withdraw(jobs[1]))
	require.Same(t, jobs[2], b.offer(1), "one client still waits")
	require.False(t, b.withdraw(jobs[2]), "it is on its way")
	require.Nil(t, b.offer(2))
}

func TestAFullBacklogIsOfferedNothing(t *testing.T) {
	b, jobs := inboxOf("a")
	full := b.whenFull()
	require.False(t, b.setFull(true))
	<-full
	require.Nil(t, b.offer(1))
	require.True(t, b.setFull(false), "the dispatcher has to look again")
	require.NotEqual(t, full, b.whenFull())
	require.Same(t, jobs[0], b.offer(1))
}

func TestAnAbandonedInboxAnswersWhoWaits(t *testing.T) {
	b, jobs := inboxOf("stored", "offered", "queued")
	b.offer(1)
	b.offer(2)
	b.accept(1, nil)
	b.abandon()
	for n, want := range []error{nil, errAbandoned, errAbandoned} {
		<-jobs[n].settled
		require.ErrorIs(t, jobs[n].err, want)
	}
	require.Nil(t, b.offer(3))
}

func TestOffersKeepTheirOrderInANewSession(t *testing.T) {
	b, _ := inboxOf()
	for token := range uint64(credits) {
		b.submit(&submission{id: fmt.Sprint("job-", token)})
		b.offer(token + 1)
	}
	b.enter(2)
	for token := range uint64(credits) {
		require.Equal(t, fmt.Sprint("job-", token), b.offer(token+1).id)
	}
}
