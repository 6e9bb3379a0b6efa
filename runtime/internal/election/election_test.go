package election

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
)

// TestElection runs against a real API server, which the candidates are cut off
// from by refusing their requests on the way.
//
// The time of the candidates is virtual. It stands still while a request is under
// way, so that no Lease runs out because the machine is busy.
func TestElection(t *testing.T) {
	server := apitest.Start(t)
	for _, test := range []struct {
		name string
		run  func(t *testing.T, a, b *pod)
	}{
		{"the other follows when the active one resigns", theOtherFollows},
		{"the Lease is given back after a conflict", theReleaseIsRepeated},
		{"a Lease that another pod took meanwhile is not given back", theReleaseYields},
		{"a process that restarts in its pod has the Lease still", aRestartKeepsTheLease},
		{"an outage of the API server changes nothing", anOutageChangesNothing},
		{"a producer that is cut off stops when it sees another", theCutOffStops},
		{"an unfit active pod leaves the Lease to a fit one", theUnfitYields},
		{"an unfit pod that cannot read the Lease stops", theIsolatedStops},
		{"nothing changes while no pod is fit, or afterwards", noPodIsFit},
		{"a process resumes without the API server", aRestartResumes},
		{"a campaign ends with its context", aCampaignEnds},
		{"two pods make less than a request a second, even without a watch", idlePodsAreQuiet},
		{"a new pod and one with client-go's election take turns", olderPodsAgree},
		{"a Lease that is created again stays with its holder", aNewLeaseChangesNothing},
	} {
		t.Run(test.name, func(t *testing.T) {
			tls, err := rest.TLSConfigFor(server)
			require.NoError(t, err)
			now := time.Now()
			tls.Time = func() time.Time { return now } // certificates are not valid in virtual time, which begins in 2000
			lease := newLease(t, server)
			synctest.Test(t, func(t *testing.T) {
				test.run(t, newPod(t, server.Host, tls, lease, "a_1"), newPod(t, server.Host, tls, lease, "b_2"))
			})
		})
	}
	t.Run("a watching standby takes over without a read", func(t *testing.T) {
		tls, err := rest.TLSConfigFor(server)
		require.NoError(t, err)
		lease := newLease(t, server)
		a, b := newPod(t, server.Host, tls, lease, "a_1"), newPod(t, server.Host, tls, lease, "b_2")
		b.wire.onlyWatches = true
		a.Duration = time.Hour
		term := a.wins(t)
		won := b.campaigns(t)
		require.Equal(t, "a_1", await.Value(t, "the standby learns who is active", b.holder))
		require.Empty(t, won)
		await.True(t, "the standby takes over", func() bool {
			term.Resign() // in real time, it can time out
			return len(won) > 0
		})
	})
}

// wire is a pod's way to the API server.
type wire struct {
	cut     atomic.Bool
	refused atomic.Int64
	served  atomic.Int64
	next    http.RoundTripper
	// onlyWatches refuses reads. Otherwise watches are forbidden, as by the Role of an older operator. An open watch would
	// stop the virtual clock.
	onlyWatches bool
	// overtake is called once, before the next write reaches the server.
	overtake atomic.Pointer[func()]
}

var errCut = errors.New("cut off")

// RoundTrip implements http.RoundTripper.
func (w *wire) RoundTrip(r *http.Request) (*http.Response, error) {
	watches := r.URL.Query().Has("watch")
	if w.cut.Load() || w.onlyWatches && r.Method == http.MethodGet && !watches {
		w.refused.Add(1)
		return nil, errCut
	}
	if r.Method == http.MethodPut {
		if overtake := w.overtake.Swap(nil); overtake != nil {
			(*overtake)()
		}
	}
	w.served.Add(1)
	if watches && !w.onlyWatches {
		return &http.Response{StatusCode: http.StatusForbidden, Body: http.NoBody}, nil
	}
	return w.next.RoundTrip(r)
}

// pod is a candidate with a wire of its own.
type pod struct {
	Candidate
	wire   *wire
	holder chan string // told to a standby
	unfit  atomic.Bool
}

func newPod(t *testing.T, host string, tls *tls.Config, lease, identity string) *pod {
	t.Helper()
	p := &pod{holder: make(chan string, 16)}
	// A connection that is kept open is read from all the time, which would stop
	// the virtual clock.
	p.wire = &wire{next: &http.Transport{TLSClientConfig: tls, DisableKeepAlives: true}}
	client, err := kubernetes.NewForConfigAndClient(&rest.Config{Host: host}, &http.Client{Transport: p.wire})
	require.NoError(t, err)
	p.Candidate = Candidate{
		Leases: client.CoordinationV1(), Namespace: metav1.NamespaceDefault, Name: lease, Identity: identity, Duration: QuietDuration,
		Logger: slog.New(slog.DiscardHandler), Standby: func(holder string) { p.holder <- holder },
		Fit: func() bool { return !p.unfit.Load() },
	}
	return p
}

// newLease makes an empty Lease, as the operator does, and returns its name.
func newLease(t *testing.T, server *rest.Config) string {
	t.Helper()
	client, err := kubernetes.NewForConfig(server)
	require.NoError(t, err)
	lease, err := client.CoordinationV1().Leases(metav1.NamespaceDefault).Create(t.Context(),
		&coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{GenerateName: "producer-"}}, metav1.CreateOptions{})
	require.NoError(t, err)
	return lease.Name
}

func (p *pod) wins(t *testing.T) *Term {
	t.Helper()
	term, err := p.Campaign(await.Context(t))
	require.NoError(t, err, p.Identity)
	t.Cleanup(term.Resign)
	return term
}

// campaigns in the background.
func (p *pod) campaigns(t *testing.T) <-chan *Term {
	t.Helper()
	won := make(chan *Term, 1)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if term, err := p.Campaign(ctx); err == nil {
			won <- term
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
		select {
		case term := <-won: // won at the last moment
			term.Resign()
		default:
		}
	})
	return won
}

// never fails when something was said, once everything that can happen now has.
func never[T any](t *testing.T, what string, said <-chan T) {
	t.Helper()
	synctest.Wait()
	select {
	case <-said:
		require.FailNow(t, what)
	default:
	}
}

// reaches waits until a counter is at a value or above.
func reaches(t *testing.T, what string, counter *atomic.Int64, value int64) {
	t.Helper()
	await.True(t, what, func() bool { return counter.Load() >= value })
}

// The Lease lasts an hour, so that the other one has it only because it is given
// back.
func theOtherFollows(t *testing.T, a, b *pod) {
	a.Duration, b.Duration = time.Hour, time.Hour
	first := a.wins(t)
	won := b.campaigns(t)
	require.Equal(t, "a_1", await.Value(t, "the standby learns who is active", b.holder))
	never(t, "two are active", won)
	first.Resign()
	second := await.Value(t, "the standby takes over", won)
	never(t, "the new term is over", second.Lost())
	second.Resign()
}

// holderAfterConflict resigns a term. Between the read and the write of its release, the
// Lease is written with that holder. The result is the holder after the release.
func holderAfterConflict(t *testing.T, a, b *pod, holder string) string {
	t.Helper()
	a.Duration = time.Hour
	term := a.wins(t)
	term.cancel()
	<-term.ended
	leases := b.Leases.Leases(b.Namespace)
	a.wire.overtake.Store(new(func() {
		patch := `{"metadata":{"labels":{"written":"again"}},"spec":{"holderIdentity":"` + holder + `"}}`
		_, err := leases.Patch(t.Context(), b.Name, types.MergePatchType, []byte(patch), metav1.PatchOptions{})
		assert.NoError(t, err)
	}))
	term.Resign()
	lease, err := leases.Get(t.Context(), b.Name, metav1.GetOptions{})
	require.NoError(t, err)
	return *lease.Spec.HolderIdentity
}

// A renewal that was canceled can still reach the API server.
func theReleaseIsRepeated(t *testing.T, a, b *pod) {
	require.Empty(t, holderAfterConflict(t, a, b, a.Identity))
}

func theReleaseYields(t *testing.T, a, b *pod) {
	require.Equal(t, b.Identity, holderAfterConflict(t, a, b, b.Identity))
}

// A process that restarts in its pod has the Lease still.
func aRestartKeepsTheLease(t *testing.T, a, b *pod) {
	first := a.wins(t)
	first.cancel() // killed: nothing is given back
	<-first.ended
	won := b.campaigns(t)
	require.Equal(t, "a_1", await.Value(t, "the standby learns who is active", b.holder))
	second := a.wins(t)
	never(t, "the standby took over", won)
	second.cancel()
	<-second.ended
	await.Value(t, "the standby takes over when the Lease has run out", won).Resign()
}

// An outage of the API server stops nobody, and the end of it makes nobody take
// over from one that could not renew either.
func anOutageChangesNothing(t *testing.T, a, b *pod) {
	term := a.wins(t)
	won := b.campaigns(t)
	await.Value(t, "the standby learns who is active", b.holder)
	a.wire.cut.Store(true)
	b.wire.cut.Store(true)
	// Each asks every RetryPeriod: the Lease has run out several times over.
	const often = int64(2 * QuietDuration / RetryPeriod)
	reaches(t, "the standby asked in vain", &b.wire.refused, often)
	reaches(t, "the active one asked in vain", &a.wire.refused, often)
	never(t, "the term was lost", term.Lost())

	served := a.wire.served.Load()
	b.wire.cut.Store(false)
	a.wire.cut.Store(false)
	reaches(t, "the Lease is renewed for longer than it lasts", &a.wire.served, served+5)
	never(t, "the term was lost", term.Lost())
	never(t, "the standby took over", won)
}

// One that alone cannot reach the API server goes on until it sees another
// holder.
func theCutOffStops(t *testing.T, a, b *pod) {
	term := a.wins(t)
	won := b.campaigns(t)
	await.Value(t, "the standby learns who is active", b.holder)
	a.wire.cut.Store(true)
	second := await.Value(t, "the standby takes over", won)
	reaches(t, "the old one goes on asking", &a.wire.refused, a.wire.refused.Load()+4)
	never(t, "it knows of no other", term.Lost())
	a.wire.cut.Store(false)
	await.Value(t, "it sees the other", term.Lost())
	require.Equal(t, "b_2", term.Holder())
	term.Resign()
	never(t, "the new one's Lease was given back by the old", second.Lost())
	second.Resign()
}

func theUnfitYields(t *testing.T, a, b *pod) {
	term := a.wins(t)
	won := b.campaigns(t)
	await.Value(t, "the standby learns who is active", b.holder)
	require.True(t, term.Renewed())
	a.unfit.Store(true)
	second := await.Value(t, "the standby takes over", won)
	require.False(t, term.Renewed())
	await.Value(t, "the unfit pod sees the other", term.Lost())
	second.Resign()
}

// On a node that is cut off, it would give jobs to that node's workers which its successor also gives out.
func theIsolatedStops(t *testing.T, a, _ *pod) {
	term := a.wins(t)
	a.wire.cut.Store(true)
	a.unfit.Store(true)
	await.Value(t, "the term ends", term.Lost())
	require.Empty(t, term.Holder())
}

func noPodIsFit(t *testing.T, a, b *pod) {
	term := a.wins(t)
	won := b.campaigns(t)
	await.Value(t, "the standby learns who is active", b.holder)
	a.unfit.Store(true)
	b.unfit.Store(true)
	const often = int64(QuietDuration/RetryPeriod) + 2
	reaches(t, "the Lease has run out", &b.wire.served, b.wire.served.Load()+often)
	b.unfit.Store(false)
	reaches(t, "the standby is fit first", &b.wire.served, b.wire.served.Load()+2)
	a.unfit.Store(false)
	reaches(t, "the standby goes on reading", &b.wire.served, b.wire.served.Load()+often)
	never(t, "the term was lost", term.Lost())
	never(t, "the standby took over", won)
	require.True(t, term.Renewed())
}

func aRestartResumes(t *testing.T, a, b *pod) {
	first := a.wins(t)
	first.cancel() // killed: nothing is given back
	<-first.ended
	var resumes atomic.Bool
	a.Resumes = resumes.Load
	a.wire.cut.Store(true)
	won := a.campaigns(t)
	reaches(t, "it asks in vain", &a.wire.refused, 3)
	never(t, "it resumed without knowing that it may", won)
	resumes.Store(true)
	term := await.Value(t, "it resumes", won)
	defer term.Resign()
	require.False(t, term.Renewed())
	a.wire.cut.Store(false)
	await.True(t, "it renews the Lease when it can", term.Renewed)
	b.campaigns(t)
	require.Equal(t, "a_1", await.Value(t, "the standby learns who is active", b.holder))
}

func aCampaignEnds(t *testing.T, a, b *pod) {
	term := a.wins(t)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		_, err := b.Campaign(ctx)
		done <- err
	}()
	await.Value(t, "the standby learns who is active", b.holder)
	cancel()
	require.ErrorIs(t, await.Value(t, "the campaign ends", done), context.Canceled)
	never(t, "the term was lost", term.Lost())
}

func idlePodsAreQuiet(t *testing.T, a, b *pod) {
	term := a.wins(t)
	won := b.campaigns(t)
	<-time.After(RetryPeriod / 2)
	renewals, reads := a.wire.served.Load(), b.wire.served.Load()
	<-time.After(20 * time.Second)
	require.EqualValues(t, 10, a.wire.served.Load()-renewals)
	require.EqualValues(t, 8, b.wire.served.Load()-reads)
	never(t, "the standby took over", won)

	a.wire.cut.Store(true)
	lost := time.Now()
	defer await.Value(t, "the standby takes over", won).Resign()
	require.False(t, term.Renewed())
	require.LessOrEqual(t, time.Since(lost), 8*time.Second, "in virtual time")
}

// Pod b has the election and the times of v0.4.0.
func olderPodsAgree(t *testing.T, a, b *pod) {
	term := a.wins(t)
	leads, stopped := make(chan struct{}), make(chan struct{})
	go leaderelection.RunOrDie(t.Context(), leaderelection.LeaderElectionConfig{
		Lock: b.lock(), LeaseDuration: 3 * time.Second, RenewDeadline: 2 * time.Second, RetryPeriod: 500 * time.Millisecond,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) { close(leads) }, OnStoppedLeading: func() { close(stopped) },
		},
	})
	<-time.After(QuietDuration + time.Second)
	never(t, "the older pod took a Lease that is renewed", leads)
	a.wire.cut.Store(true)
	await.Value(t, "the older pod takes over", leads)
	require.False(t, term.Renewed(), "both may fence")
	a.wire.cut.Store(false)
	await.Value(t, "the new pod sees that", term.Lost())

	won := a.campaigns(t)
	<-time.After(QuietDuration + time.Second)
	never(t, "the new pod took a Lease that is renewed", won)
	b.wire.cut.Store(true)
	await.Value(t, "the older pod gives up", stopped)
	never(t, "the new pod took over too early", won)
	await.Value(t, "the new pod takes over", won).Resign()
}

func aNewLeaseChangesNothing(t *testing.T, a, b *pod) {
	term := a.wins(t)
	won := b.campaigns(t)
	await.Value(t, "the standby learns who is active", b.holder)
	a.wire.cut.Store(true)
	leases := b.Leases.Leases(b.Namespace)
	require.NoError(t, leases.Delete(t.Context(), b.Name, metav1.DeleteOptions{}))
	_, err := leases.Create(t.Context(), &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: b.Name}}, metav1.CreateOptions{})
	require.NoError(t, err)
	<-time.After(longestSilence + RetryPeriod) // the standby sees it first
	a.wire.cut.Store(false)
	<-time.After(2 * QuietDuration)
	never(t, "the standby took over", won)
	require.True(t, term.Renewed())
}
