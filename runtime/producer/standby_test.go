package producer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/internal/election"
	"github.com/workpull/operator/workpull"
)

// logged waits for a line of the log.
func (r *running) logged(t *testing.T, text string) {
	t.Helper()
	await.True(t, fmt.Sprintf("the log has %q", text), func() bool { return strings.Contains(r.logs.String(), text) })
}

// An outage of the database closes the intake and ends by itself, and what was
// acknowledged before is there after (S33).
func TestDatabaseThatComesBack(t *testing.T) {
	server := pgtest.New(t)
	p, r := inProcess(t, settings(t, map[string]string{
		podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: server.Database(t), podenv.QueueAttempts: "1",
	}))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")
	require.NoError(t, server.Kill())
	r.answers(t, 503, "POST", "/v1/jobs?id=b", "x")
	r.unready(t, podenv.QueueUnavailable)
	require.NoError(t, server.Start())
	r.becomesReady(t, "the producer recovers without a restart")
	r.answers(t, 202, "POST", "/v1/jobs?id=b", "x")
	spawnHandler(t, p, &handler{})
	for _, id := range []string{"a", "b"} {
		r.becomes(t, id, Done)
	}
	require.NotContains(t, r.logs.String(), "correct", "the URL with its password is not logged")
}

// Whoever loads the queue has it: the one before stops, says so and, where
// there is no standby, ends.
func TestFencedProducerEnds(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	p, r := inProcess(t, settings(t, map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url}))
	ended := make(chan error, 1)
	go func() {
		err := p.run(context.Background())
		p.shutdown()
		ended <- err
	}()
	r.becomesReady(t, "the producer becomes ready")
	other := postgres.New(url, p.settings.flow())
	defer other.Close()
	_, _, err := other.Load(context.Background())
	require.NoError(t, err)
	a := r.call(t, "POST", "/v1/jobs?id=a", "x")
	require.Equal(t, 503, a.code, "the client is not cut off")
	require.Equal(t, `job "a" may or may not be accepted: another producer took over the queue`, a.problem(t).Error)
	require.Equal(t, "1", a.header.Get("Retry-After"), "the next request can reach another pod")
	require.True(t, a.last, "the request began before the fence, and its answer closes the connection")
	require.ErrorIs(t, await.Value(t, "the fenced producer ends", ended), errSuperseded)
}

func TestStandbys(t *testing.T) {
	t.Parallel()
	api := sharedAPIServer(t)
	for name, test := range map[string]func(*testing.T, *replicas){
		"a standby takes over":                        aStandbyTakesOver,
		"a pod with a wrong password stays a standby": aWrongPasswordIsNotReady,
		"a pod without its database yields":           aCutOffPodYields,
		"a restart resumes without the API server":    aRestartResumes,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, newReplicas(t, api))
		})
	}
}

// A standby takes over by the Lease with all that was acknowledged; the one
// that was active stops as soon as it sees that, and is a standby from then on.
func aStandbyTakesOver(t *testing.T, pods *replicas) {
	a := pods.start(t, "a", pods.url)
	a.logged(t, `"msg":"accepting jobs"`)
	b := pods.start(t, "b", pods.url)
	b.refuses(t, "the active pod is a_uid-of-a")
	b.becomesReady(t, "a standby is ready")
	_, metrics := b.get(t, podenv.MetricsPath)
	require.Contains(t, metrics, "workpull_producer_active 0")
	for i := range 5 {
		a.answers(t, 202, "POST", fmt.Sprintf("/v1/jobs?id=%d", i), "x")
	}

	// Somebody gives the Lease to b.
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"holderIdentity": ptr.To("b_uid-of-b")}})
	require.NoError(t, err)
	await.Until(t, "b has the Lease", func() error { // until a renewal does not come in between
		current, err := pods.leases.Leases("default").Get(t.Context(), pods.lease, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if holder := ptr.Deref(current.Spec.HolderIdentity, ""); holder != "b_uid-of-b" {
			_, err = pods.leases.Leases("default").Patch(t.Context(), pods.lease, "application/merge-patch+json", patch, metav1.PatchOptions{})
			return errors.Join(fmt.Errorf("%q has it", holder), err)
		}
		return nil
	})
	b.logged(t, `"msg":"accepting jobs"`)
	require.EqualValues(t, 5, b.logs.line(t, `"msg":"accepting jobs"`)["backlog"], "all that a acknowledged")
	a.logged(t, "stepping down to standby")
	a.refuses(t, "standby")
	a.closesConnections(t, true)
	b.closesConnections(t, false)
	a.becomesReady(t, "what was active is a ready standby")
	b.answers(t, 202, "POST", "/v1/jobs?id=0", "x")
	require.Equal(t, 5, b.status(t).Waiting, "posted again it runs nothing twice")

	// b leaves in order and gives the Lease back, so that a has it.
	require.NoError(t, b.stop())
	a.answers(t, 202, "POST", "/v1/jobs?id=1", "x")
	require.Equal(t, 5, a.status(t).Waiting)
	require.NoError(t, a.stop())
}

// A rollout removes the working pods as soon as the new ones are ready.
func aWrongPasswordIsNotReady(t *testing.T, pods *replicas) {
	bad := pods.start(t, "bad", strings.Replace(pods.url, "correct", "wrong", 1))
	bad.unready(t, podenv.CannotTakeOver+": "+podenv.QueueUnavailable, "password")
	good := pods.start(t, "good", pods.url)
	good.logged(t, `"msg":"accepting jobs"`)
	bad.refuses(t, "the active pod is good_uid-of-good")
	require.NotContains(t, bad.logs.String(), "acquired the Lease")
}

func aCutOffPodYields(t *testing.T, pods *replicas) {
	short := func(p *process) { p.leaseDuration = election.Duration }
	cable := newCable(t, pods.url)
	a := pods.start(t, "a", cable.url, short)
	await.True(t, "a accepts a job", func() bool { return a.call(t, "POST", "/v1/jobs?id=0", "x").code == 202 })
	b := pods.start(t, "b", pods.url, short)
	b.becomesReady(t, "the standby could take over")

	cable.cut.Lock()
	mend := sync.OnceFunc(cable.cut.Unlock)
	defer mend()
	b.logged(t, `"msg":"accepting jobs"`)
	require.EqualValues(t, 1, b.logs.line(t, `"msg":"accepting jobs"`)["backlog"])
	a.unready(t, podenv.CannotTakeOver+": "+podenv.QueueUnavailable)
	a.closesConnections(t, true)
	mend()
	a.becomesReady(t, "a is a standby that could take over")
}

func aRestartResumes(t *testing.T, pods *replicas) {
	notes := t.TempDir()
	noting := func(p *process) { p.keepNotes(notes) }
	withoutAPI := func(p *process) {
		p.leases = kubernetes.NewForConfigOrDie(&rest.Config{Host: "http://127.0.0.1:" + free(t)}).CoordinationV1()
	}
	first := pods.start(t, "a", pods.url, noting)
	first.logged(t, `"msg":"accepting jobs"`)
	first.answers(t, 202, "POST", "/v1/jobs?id=0", "x")
	require.NoError(t, first.stop())

	standby := pods.start(t, "b", pods.url, noting, withoutAPI)
	standby.unready(t, podenv.CannotTakeOver+": cannot read the Lease")
	second := pods.start(t, "a", pods.url, noting, withoutAPI)
	second.logged(t, `"msg":"accepting jobs"`)
	second.answers(t, 202, "POST", "/v1/jobs?id=1", "x")
	require.NoError(t, second.stop())

	successor := pods.start(t, "c", pods.url)
	successor.logged(t, `"msg":"accepting jobs"`)
	third := pods.start(t, "a", pods.url, noting, withoutAPI)
	third.unready(t, podenv.CannotTakeOver+": cannot read the Lease")
	successor.answers(t, 202, "POST", "/v1/jobs?id=2", "x")
	successor.until(t, "the successor has all jobs", func(s Status) bool { return s.Waiting == 3 })
}

// A pod that returns from a network cut may reach the database before the API server.
func TestAPodThatHasNotRenewedTheLeaseFencesNoSuccessor(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	open := func() *postgres.Queue {
		q := postgres.New(url, "flow")
		t.Cleanup(func() { require.NoError(t, q.Close()) })
		return q
	}
	old, successor := &electedQueue{durable: open(), owned: readOwnedEpoch(nil), term: &election.Term{}}, open()
	for range 2 {
		_, _, err := old.Load(t.Context())
		require.NoError(t, err)
	}
	_, epoch, err := successor.Load(t.Context())
	require.NoError(t, err)
	_, _, err = old.Load(t.Context())
	require.ErrorIs(t, err, workpull.ErrQueueFenced)
	require.NoError(t, successor.KeepCompleted(t.Context(), epoch, time.Minute))
}

// unready waits until the readiness probe fails with all parts of a cause.
func (r *running) unready(t *testing.T, cause ...string) {
	t.Helper()
	await.Until(t, fmt.Sprintf("the producer is not ready: %q", cause), func() error {
		code, body, err := r.probe(podenv.ReadinessPath)
		if err == nil && (code != 503 || slices.ContainsFunc(cause, func(part string) bool { return !strings.Contains(body, part) })) {
			err = fmt.Errorf("%d: %s", code, body)
		}
		return err
	})
}

// refuses waits until a post is answered with 503 for a reason.
func (r *running) refuses(t *testing.T, reason string) {
	t.Helper()
	await.Until(t, fmt.Sprintf("jobs are refused: %q", reason), func() error {
		a, err := r.try("POST", "/v1/jobs?id=0", "x")
		if err == nil && (a.code != 503 || !strings.Contains(a.body, reason)) {
			err = fmt.Errorf("%d: %s", a.code, a.body)
		}
		return err
	})
}
