package producer

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// beginBatch sends the beginning of a batch that has length bytes.
func (r *running) beginBatch(t *testing.T, length int, beginning string) net.Conn {
	t.Helper()
	connection := r.dial(t)
	_, err := fmt.Fprintf(connection, "POST /v1/batch HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s", length, beginning)
	require.NoError(t, err)
	return connection
}

// endBatch sends the rest of a batch, and reads the response.
func endBatch(t *testing.T, connection net.Conn, rest string) batchResponse {
	t.Helper()
	if rest != "" {
		_, err := io.WriteString(connection, rest)
		require.NoError(t, err)
	}
	response, err := http.ReadResponse(bufio.NewReader(connection), nil)
	return readBatch(t, response, err)
}

func TestLimitsOfABatch(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxJobBytes: "100"})

	t.Run("a length beyond the limit is refused before the body", func(t *testing.T) {
		b := endBatch(t, r.beginBatch(t, maxBatchBytes+1, ""), "")
		require.Equal(t, 413, b.code)
		require.Contains(t, b.problem(t).Wanted, "64 MiB")
	})
	t.Run("a body without a length is read up to the limit", func(t *testing.T) {
		b := r.stream(t, io.MultiReader(strings.NewReader(jobLines(1, 1)), io.LimitReader(zeros{}, maxBatchBytes+1<<20)))
		require.Equal(t, []int{202, 413}, b.statuses())
		require.Equal(t, intake.BatchTotals{Accepted: 1, Refused: 1, UnreadFrom: 2}, b.totals)
	})
	t.Run("the lines beyond the limit get one answer", func(t *testing.T) {
		b := r.batch(t, "\n"+strings.Repeat(jobLines(1, 1), maxBatchLines)+jobLines(2, 20_000))
		require.Equal(t, 422, b.code)
		require.Equal(t, intake.BatchTotals{Accepted: maxBatchLines, Refused: 1, Duplicates: maxBatchLines - 1, UnreadFrom: maxBatchLines + 2}, b.totals)
		require.Equal(t, 413, b.lines[maxBatchLines].Status)
		require.Contains(t, b.lines[maxBatchLines].Wanted, "split -l 10000")
	})
	t.Run("the lines after one that is too long go on", func(t *testing.T) {
		b := r.batch(t, `{"text":"`+strings.Repeat("x", 1<<20)+"\"}\n"+`{"text":"`+strings.Repeat(`\u0000`, 100)+`"}`)
		require.Equal(t, []int{413, 202}, b.statuses())
	})
	t.Run("batches beyond the limit are refused until one ends", func(t *testing.T) {
		await.True(t, "no batch is in progress", func() bool { return p.jobs.Stats().Batches == 0 })
		line := jobLines(1, 1)
		p.jobs.Timeouts.BatchSlot = time.Hour // batches without groups make none wait
		var open []net.Conn
		for range maxBatches {
			open = append(open, r.beginBatch(t, len(line), ""))
		}
		await.True(t, "all have begun", func() bool { return p.jobs.Stats().Batches == maxBatches })
		b := r.batch(t, line)
		require.Equal(t, 503, b.code)
		require.Contains(t, b.problem(t).Error, "8 batches")
		require.NotEmpty(t, b.header.Get("Retry-After"))
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs", "x").code)
		for _, connection := range open {
			require.Equal(t, 200, endBatch(t, connection, line).code)
		}
		require.Equal(t, 200, r.batch(t, line).code)
	})
	t.Run("a line that is cut off is no job", func(t *testing.T) {
		connection := r.beginBatch(t, 1000, jobLines(1, 1)+`{"id":"cut","text":"a"}`)
		require.NoError(t, connection.(*net.TCPConn).CloseWrite())
		b := endBatch(t, connection, "")
		require.Equal(t, 422, b.code)
		require.Equal(t, intake.BatchTotals{Accepted: 1, Refused: 1, UnreadFrom: 2}, b.totals)
		require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/cut", "").code)
	})
	t.Run("a client that stalls is answered", func(t *testing.T) {
		for _, limits := range [][2]time.Duration{{time.Hour, time.Millisecond}, {time.Millisecond, time.Hour}} {
			p.intake.Timeouts.Upload, p.intake.Timeouts.Silence = limits[0], limits[1]
			b := endBatch(t, r.beginBatch(t, 1000, "{"), "")
			require.Equal(t, 400, b.code)
			require.Contains(t, b.problem(t).Wanted, "1ms")
		}
	})
}

func TestAProducerThatTakesNoJobsRefusesTheWholeBatch(t *testing.T) {
	t.Parallel()
	p, r := patient(t, nil)
	defer p.shutdown()
	p.becomeStandby(errStandby)
	b := r.batch(t, jobLines(1, 2))
	require.Equal(t, 503, b.code)
	require.Equal(t, "not accepting jobs: this pod is a standby", b.problem(t).Error)
	require.NotEmpty(t, b.header.Get("Retry-After"))
	require.True(t, b.last)
}

// The producer of this test stores nothing, so the batch waits with a full pipeline.
func TestTroubleDuringABatchAnswersEveryLine(t *testing.T) {
	t.Parallel()
	for want, trouble := range map[string]func(p *process){
		"the queue is full": func(p *process) {
			p.queueHealth.SetRetryInterval(time.Hour)
			p.queueHealth.Note(workpull.ErrQueueFull)
		},
		"another producer took over the queue": func(p *process) {
			p.jobs.Availability.Close(errSuperseded)
			p.jobs.Availability.Abort()
		},
		"another producer took over before the job was accepted": func(p *process) { p.jobs.Abandon() },
	} {
		t.Run(want, func(t *testing.T) {
			p, r := patient(t, nil)
			defer p.shutdown()
			p.jobs.Availability.Open()
			p.jobs.SetMaxPending(2 * maxBatches * pipelineLines) // so that the pipeline gets no longer
			file := jobLines(1, pipelineLines+10)
			connection := r.beginBatch(t, len(file), file)
			await.True(t, "the pipeline is full", func() bool { return p.jobs.Stats().Unstored == pipelineLines })
			require.Equal(t, pipelineLines, p.jobs.Stats().Unstored, "no further line is taken")
			trouble(p)
			b := endBatch(t, connection, "")
			require.Equal(t, 503, b.code)
			require.NotEmpty(t, b.header.Get("Retry-After"))
			require.Equal(t, slices.Repeat([]int{503}, pipelineLines+10), b.statuses())
			require.Contains(t, b.lines[0].Error, want)
			require.Contains(t, b.lines[0].Wanted, `the field "id":"job-1"`)
			require.NotContains(t, b.body, IDHeader)
			require.Zero(t, p.jobs.Stats().Unstored, "a refused job is not stored later")
		})
	}
}

func TestAStoppingProducerAnswersABatchThatStillArrives(t *testing.T) {
	t.Parallel()
	p, r := ready(t, nil)
	finishes := r.beginBatch(t, len(jobLines(1, 2)), jobLines(1, 1))
	hangs := r.beginBatch(t, 1000, jobLines(3, 3))
	r.until(t, "the first lines are accepted before their batches end", func(s Status) bool { return s.Accepted == 2 })
	p.jobs.Availability.Close(jobs.ErrStopping)
	b := endBatch(t, finishes, jobLines(2, 2))
	require.Equal(t, []int{202, 503}, b.statuses())
	require.Equal(t, 503, b.code)
	require.True(t, b.last)

	p.server.Interrupt()
	b = endBatch(t, hangs, "")
	require.Equal(t, []int{202, 503}, b.statuses())
	require.Contains(t, b.lines[1].Error, "the upload was interrupted: the producer is stopping")
	require.NoError(t, r.stop())
}
