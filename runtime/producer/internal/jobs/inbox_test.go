package jobs

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
)

// inboxOf returns an inbox with unoffered submissions, in session 1.
func inboxOf(ids ...string) (*inbox, []*submission) {
	b := newInbox(10_000)
	b.enterSession(1)
	var all []*submission
	for _, id := range ids {
		all = append(all, b.submit(&submission{id: id}, nil))
	}
	return b, all
}

// Rule 9: an answered credit gets no other job, whenever its request is
// repeated; rule 5: until it is stored it gets the same one again.
func TestCreditIsAnsweredOnce(t *testing.T) {
	b, jobs := inboxOf("first", "second")
	require.Same(t, jobs[0], b.offer(7))
	again, answered := b.offerFor(7)
	require.True(t, answered)
	require.Same(t, jobs[0], again)
	b.endOffer(7, nil, links{}, nil)
	again, answered = b.offerFor(7)
	require.True(t, answered)
	require.Nil(t, again)

	require.Same(t, jobs[1], b.offer(8))
	b.endOffer(8, nil, links{}, errors.New("too large"))
	_, answered = b.offerFor(8)
	require.False(t, answered, "a job that cannot be encoded uses no credit")
}

func TestANewSessionIsOfferedWhatWasNotStored(t *testing.T) {
	b, _ := inboxOf("stored", "known", "offered", "queued")
	for token := range uint64(3) {
		b.offer(token + 1)
	}
	b.endOffer(1, nil, links{}, nil)
	b.endOffer(1, nil, links{}, nil)
	b.endOffer(2, &job.Info{}, links{}, nil)
	require.False(t, b.enterSession(1))
	require.True(t, b.enterSession(2))
	require.Equal(t, "offered", b.offer(1).id)
	require.Equal(t, "queued", b.offer(2).id)
}

// A job whose clients have gone before it was offered was never promised.
func TestJobOfAClientThatLeft(t *testing.T) {
	b, jobs := inboxOf("left", "twice", "twice")
	require.Same(t, jobs[1], jobs[2])
	b.leave(jobs[0])
	b.leave(jobs[1])
	require.Same(t, jobs[2], b.offer(1), "one client still waits")
	b.leave(jobs[2])
	require.False(t, isClosed(jobs[2].settled), "it is on its way")
	require.Nil(t, b.offer(2))
}

func TestNoLineOvertakesOneOfItsKindThatFoundNoRoom(t *testing.T) {
	b, refused := newInbox(1), newRefusals()
	first := b.submit(ofGroup("a", 1), refused)
	require.ErrorIs(t, b.submit(ofGroup("a", 2), refused).err, admission.ErrNoRoom)
	b.leave(first)
	require.ErrorIs(t, b.submit(ofGroup("a", 3), refused).err, admission.ErrNoRoom)
	require.NoError(t, b.submit(ofGroup("other", 1), refused).err)
}

func TestAJobThatIsNotCreatedGivesUpItsPlace(t *testing.T) {
	b := newInbox(1)
	for token, end := range []func(token uint64){
		func(token uint64) { b.endOffer(token, &job.Info{}, links{}, nil) },
		func(token uint64) { b.endOffer(token, nil, links{}, errors.New("too large")) },
		func(uint64) { b.abandon() },
		func(uint64) {},
	} {
		require.NoError(t, b.submit(ofGroup("a", token), nil).err)
		b.offer(uint64(token))
		end(uint64(token))
	}
}

func ofGroup(group string, n int) *submission {
	return &submission{id: fmt.Sprint(group, n), Job: Job{Options: job.Options{Group: group}}}
}

func TestAnAbandonedInboxAnswersWhoWaits(t *testing.T) {
	b, jobs := inboxOf("stored", "offered", "queued")
	b.offer(1)
	b.offer(2)
	b.endOffer(1, nil, links{}, nil)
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
		b.submit(&submission{id: fmt.Sprint("job-", token)}, nil)
		b.offer(token + 1)
	}
	b.enterSession(2)
	for token := range uint64(credits) {
		require.Equal(t, fmt.Sprint("job-", token), b.offer(token+1).id)
	}
}

func TestOffersAreBoundedInBytes(t *testing.T) {
	for size, want := range map[int]int{maxOfferBytes / 4: 4, maxOfferBytes / 128: fewOffers, offerBytes / 128: 128} {
		b, _ := inboxOf()
		posted := Job{Payload: &jobpb.Job{Body: make([]byte, size)}}
		for n := range 200 {
			b.submit(&submission{id: fmt.Sprint(n), Job: posted}, nil)
		}
		for session := range uint64(2) {
			b.enterSession(2 + session)
			token := uint64(1)
			for b.offer(token) != nil {
				token++
			}
			require.Len(t, b.offers, want)
			b.endOffer(1, nil, links{}, nil)
			require.NotNil(t, b.offer(token))
		}
	}
}

func TestTheDispatcherIsWokenOnceAfterItFoundNoJob(t *testing.T) {
	b, _ := inboxOf("first")
	require.True(t, b.takeWake())
	require.False(t, b.takeWake())
	b.restoreWake()
	require.True(t, b.takeWake())
	b.offer(1)
	require.False(t, b.takeWake(), "it looks again, or waits for a credit")
	require.Nil(t, b.offer(2))
	require.True(t, b.takeWake())
}
