package producer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/podenv"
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
	await.Until(t, "the readiness says that the queue fails", func() error {
		code, body, err := r.probe(podenv.ReadinessPath)
		if err == nil && (code != 503 || !strings.Contains(body, "queue is unavailable")) {
			err = fmt.Errorf("%d: %s", code, body)
		}
		return err
	})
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
		p.end()
		ended <- err
	}()
	r.becomesReady(t, "the producer becomes ready")
	other := postgres.New(url, p.settings.flow())
	defer other.Close()
	_, _, err := other.Load(context.Background())
	require.NoError(t, err)
	a := r.call(t, "POST", "/v1/jobs?id=a", "x")
	require.Equal(t, 503, a.code, "the client is not cut off")
	require.Equal(t, `job "a" was not accepted: another producer took over the queue`, a.problem(t).Error)
	require.NotEmpty(t, a.header.Get("Retry-After"))
	require.True(t, a.last, "the request began before the fence, and its answer closes the connection")
	require.ErrorIs(t, await.Value(t, "the fenced producer ends", ended), errSuperseded)
}

// A standby takes over by the Lease with all that was acknowledged; the one
// that was active stops as soon as it sees that, and is a standby from then on.
func TestStandbyTakesOver(t *testing.T) {
	client, err := kubernetes.NewForConfig(apitest.Start(t))
	require.NoError(t, err)
	url := pgtest.Shared(t).Database(t)
	lease, err := client.CoordinationV1().Leases("default").Create(t.Context(), &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Name: "thumbs"}}, metav1.CreateOptions{})
	require.NoError(t, err)
	pod := func(name string) (*process, *running) {
		p, r := inProcess(t, settings(t, map[string]string{
			podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url, podenv.Lease: lease.Name,
			podenv.PodName: name, podenv.PodUID: "uid-of-" + name,
		}))
		p.leases = client.CoordinationV1()
		p.lease = time.Minute // it changes hands by what the test does, and not because a renewal is late
		r.runs(t, p)
		return p, r
	}
	_, a := pod("a")
	a.logged(t, `"msg":"accepting jobs"`)
	_, b := pod("b")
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
		current, err := client.CoordinationV1().Leases("default").Get(t.Context(), lease.Name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		if holder := ptr.Deref(current.Spec.HolderIdentity, ""); holder != "b_uid-of-b" {
			_, err = client.CoordinationV1().Leases("default").Patch(t.Context(), lease.Name, "application/merge-patch+json", patch, metav1.PatchOptions{})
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
