package producer

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer/internal/intake"
)

// beginCombined sends the headers of a combined batch that has length bytes.
func (r *running) beginCombined(t *testing.T, length int) net.Conn {
	t.Helper()
	connection := r.dial(t)
	_, err := fmt.Fprintf(connection, "POST /v1/batch HTTP/1.1\r\nHost: x\r\nWorkpull-Combine: true\r\nContent-Length: %d\r\n\r\n", length)
	require.NoError(t, err)
	return connection
}

func (r *running) combined(t *testing.T, lines string) batchResponse {
	t.Helper()
	return endBatch(t, r.beginCombined(t, len(lines)), lines)
}

func TestLimitsOfACombinedBatch(t *testing.T) {
	t.Parallel()
	p, r := ready(t, nil)
	require.Equal(t, 413, r.combined(t, strings.Repeat("x", joboption.CombinedBytes+1)).code)
	require.Equal(t, intake.BatchTotals{Accepted: 128, Refused: 1, UnreadFrom: 129}, r.combined(t, jobLines(1, 200)).totals)

	await.True(t, "none is in progress", func() bool { return p.jobs.Stats().CombinedBatches == 0 })
	line := jobLines(1, 1)
	var open []net.Conn
	for range maxCombined {
		open = append(open, r.beginCombined(t, len(line)))
	}
	await.True(t, "all have begun", func() bool { return p.jobs.Stats().CombinedBatches == maxCombined })
	refused := r.combined(t, line)
	require.Equal(t, 429, refused.code)
	require.Contains(t, refused.problem(t).Error, "32 combined batches")
	require.Equal(t, 200, r.batch(t, line).code, "other batches have their own slots")
	for _, connection := range open {
		require.Equal(t, 200, endBatch(t, connection, line).code)
	}
}

func TestALineWithoutRoomDelaysNoOtherLineOfACombinedBatch(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "1", podenv.Backoff: "30s", podenv.BackoffMax: "30s"})
	p.jobs.Timeouts.LineRoom, p.jobs.Timeouts.BatchRoom = time.Hour, time.Hour
	spawnHandler(t, p, &handler{reject: true}) // without a worker, no batch waits
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs", "x").code)
	r.until(t, "a delayed job fills the backlog", func(s Status) bool { return s.Delayed == 1 })
	require.Equal(t, []int{429, 202}, r.combined(t, jobLines(3, 3)+`{"id":"urgent","text":"x","priority":"high"}`).statuses())
}

func TestABatchThatPrefersNoWaitIsRefusedAtOnce(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "1", podenv.Backoff: "30s", podenv.BackoffMax: "30s"})
	p.jobs.Timeouts.LineRoom, p.jobs.Timeouts.BatchRoom = time.Hour, time.Hour
	spawnHandler(t, p, &handler{reject: true}) // without a worker, no batch waits
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=first", "x").code)
	r.until(t, "a delayed job fills the backlog", func(s Status) bool { return s.Delayed == 1 })

	lines, connection := jobLines(3, 3)+`{"id":"first","text":"x"}`+"\n"+`{"id":"urgent","text":"x","priority":"high"}`, r.dial(t)
	_, err := fmt.Fprintf(connection, "POST /v1/batch HTTP/1.1\r\nHost: x\r\nPrefer: return=minimal, wait=0\r\nContent-Length: %d\r\n\r\n", len(lines))
	require.NoError(t, err)
	require.Equal(t, []int{429, 202, 202}, endBatch(t, connection, lines).statuses())
}

func TestAMemoryQueueRefusesABatchThatMustBeDurable(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	lines, connection := jobLines(1, 1), r.dial(t)
	_, err := fmt.Fprintf(connection, "POST /v1/batch HTTP/1.1\r\nHost: x\r\nWorkpull-Durable: true\r\nContent-Length: %d\r\n\r\n", len(lines))
	require.NoError(t, err)
	refused := endBatch(t, connection, lines)
	require.Equal(t, 412, refused.code)
	require.Contains(t, refused.problem(t).Error, "queue is in memory")
}

func TestADurableBatchWithoutABodyAsksWhetherOneWouldBeTaken(t *testing.T) {
	t.Parallel()
	for want, settings := range map[int]map[string]string{412: nil, 204: {podenv.Queue: podenv.QueueEmbedded, podenv.QueueDir: t.TempDir()}} {
		_, r := ready(t, settings)
		connection := r.dial(t)
		_, err := fmt.Fprint(connection, "POST /v1/batch HTTP/1.1\r\nHost: x\r\nWorkpull-Durable: true\r\nContent-Length: 0\r\n\r\n")
		require.NoError(t, err)
		response, err := http.ReadResponse(bufio.NewReader(connection), nil)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode)
	}
}
