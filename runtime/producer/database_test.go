package producer

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
)

func databaseOf(url string) string {
	name, _, _ := strings.Cut(path.Base(url), "?")
	return name
}

// retried repeats a POST while it gets 503, as a client does.
func (r *running) retried(t *testing.T, path, body string) (answer string) {
	t.Helper()
	await.Until(t, "POST "+path, func() error {
		a, err := r.try("POST", path, body)
		if answer = fmt.Sprint(a.code, " ", a.body); err == nil && (a.code == 503 || strings.Contains(a.body, `"status":503`)) {
			err = fmt.Errorf("%s", answer)
		}
		return err
	})
	return answer
}

// openBatch is a batch whose lines are sent one by one.
type openBatch struct {
	body     *io.PipeWriter
	answered chan string
}

func beginBatch(r *running) *openBatch {
	lines, body := io.Pipe()
	b := &openBatch{body, make(chan string, 1)}
	go func() {
		if answer, err := http.Post(r.base+"/v1/batch", "application/x-ndjson", lines); err == nil {
			text, _ := io.ReadAll(answer.Body)
			b.answered <- string(text)
			_ = answer.Body.Close()
		}
	}()
	return b
}

func (b *openBatch) send(line string) { _, _ = io.WriteString(b.body, line+"\n") }

func (b *openBatch) end(t *testing.T) (answer string) {
	t.Helper()
	require.NoError(t, b.body.Close())
	return await.Value(t, "the batch's answer", b.answered)
}

// Each producer has its own flow. All lose their last commits in one promotion.
func TestLostJobsAreTakenAgainAfterThePromotionOfAnAsynchronousStandby(t *testing.T) {
	t.Parallel()
	primary := pgtest.New(t)
	database := databaseOf(primary.Database(t))
	standby := primary.Standby(t, "second")
	url := strings.Replace(primary.URL(database), "/"+database, fmt.Sprintf(",127.0.0.1:%d/%s", standby.Port, database), 1) + "&target_session_attrs=read-write"
	const lines = `{"id":"kept","text":"x"}` + "\n" + `{"id":"a","text":"x"}` + "\n" + `{"id":"b","text":"x"}` + "\n"
	submit := func(t *testing.T, _ *process, r *running) { r.answers(t, 202, "POST", "/v1/jobs?id=a", "x") }
	finish := func(t *testing.T, p *process, r *running) {
		submit(t, p, r)
		spawnHandler(t, p, &handler{})
		r.becomes(t, "a", Done)
		r.becomes(t, "kept", Done)
	}
	resubmit := func(t *testing.T, _ *process, r *running) {
		answer := r.retried(t, "/v1/jobs?id=a", "x")
		require.Regexp(t, `^202 `, answer)
		require.NotContains(t, answer, "known")
	}
	var slow, open *openBatch
	cases := []struct {
		name         string
		lose, notice func(*testing.T, *process, *running)
		lost         int
		stored       string

		p *process
		r *running
	}{
		{name: "waiting", lose: submit, notice: resubmit, lost: 1, stored: "a,kept"},
		{name: "finished", lose: finish, notice: resubmit, lost: 1, stored: "a,kept"},
		{name: "traffic", lose: submit, lost: 1, stored: "a,kept,new", notice: func(t *testing.T, p *process, r *running) {
			r.retried(t, "/v1/jobs?id=new", "x")
			resubmit(t, p, r)
		}},
		{name: "batch", lost: 2, stored: "a,b,kept",
			lose: func(t *testing.T, _ *process, r *running) {
				require.Equal(t, []int{202, 202, 202}, r.batch(t, lines).statuses())
			},
			notice: func(t *testing.T, _ *process, r *running) { r.retried(t, "/v1/batch", lines) },
		},
		{name: "slow-batch", lost: 1, stored: "a,kept",
			lose: func(t *testing.T, p *process, r *running) {
				submit(t, p, r)
				slow = beginBatch(r)
				before := p.database.verifications.Load()
				slow.send(`{"id":"kept","text":"x"}`)
				await.True(t, "the batch has compared", func() bool { return p.database.verifications.Load() != before })
			},
			notice: func(t *testing.T, p *process, r *running) {
				slow.send(`{"id":"a","text":"x"}`)
				require.NotRegexp(t, `"id":"a".*"known":true`, slow.end(t))
				r.retried(t, "/v1/jobs?id=a", "x")
			},
		},
		{name: "open-batch", lost: 1, stored: "a,kept",
			lose: func(t *testing.T, _ *process, r *running) {
				open = beginBatch(r)
				open.send(`{"id":"a","text":"x"}`)
				r.becomes(t, "a", Waiting)
			},
			notice: func(t *testing.T, p *process, r *running) {
				r.logged(t, "went back in time")
				require.Contains(t, open.end(t), "may not be stored")
				resubmit(t, p, r)
			},
		},
		{name: "canceled", stored: "kept",
			lose: func(t *testing.T, _ *process, r *running) { r.answers(t, 200, "POST", "/v1/jobs/kept/cancel", "") },
			notice: func(t *testing.T, _ *process, r *running) {
				require.Regexp(t, `^200 `, r.retried(t, "/v1/jobs/kept/cancel", ""))
			},
		},
		{name: "unasked", lose: submit, lost: 1, stored: "kept", notice: func(t *testing.T, _ *process, r *running) {
			r.logged(t, "went back in time")
			r.answers(t, 404, "GET", "/v1/jobs/a", "")
		}},
	}
	for n := range cases {
		c := &cases[n]
		c.p, c.r = ready(t, map[string]string{podenv.Producer: c.name, podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url, podenv.ResultRetention: "1h"})
		c.r.answers(t, 202, "POST", "/v1/jobs?id=kept", "x")
	}
	primary.Detach(t, standby)
	for _, c := range cases {
		c.lose(t, c.p, c.r)
	}
	require.NoError(t, primary.Kill())
	standby.Promote(t)
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			c.notice(t, c.p, c.r)
			standby.Until(t, database, fmt.Sprintf(`SELECT string_agg(encode(key, 'escape'), ',' ORDER BY key) = '%s'
				FROM workpull.jobs WHERE flow = (SELECT number FROM workpull.flows WHERE flow = '%s')`, c.stored, c.p.settings.flow()))
			require.EqualValues(t, c.lost, c.r.logs.line(t, `"lostJobs"`)["lostJobs"])
			require.EqualValues(t, c.lost, c.r.status(t).Lost)
			_, metrics := c.r.get(t, podenv.MetricsPath)
			require.Contains(t, metrics, "workpull_queue_gaps_total 1\n")
			require.Contains(t, metrics, fmt.Sprintf("workpull_queue_lost_jobs_total %d\n", c.lost))
		})
	}
}

func TestAChangedPasswordNeedsNoRestart(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	database, file := databaseOf(server.Database(t)), filepath.Join(t.TempDir(), "url")
	url := func(password string) string {
		return fmt.Sprintf("postgres://%s:%s@127.0.0.1:%d/%[1]s?sslmode=disable", database, password, server.Port)
	}
	server.Exec(t, "postgres", fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD 'secret-1'; ALTER DATABASE %[1]s OWNER TO %[1]s", database))
	p, r := ready(t, map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url("secret-1"), podenv.QueueURLFile: file})
	r.answers(t, 202, "POST", "/v1/jobs?id=a", "x")

	require.NoError(t, os.WriteFile(file, []byte(url("secret-2")+"\n"), 0o600))
	server.Exec(t, "postgres", "ALTER ROLE "+database+" PASSWORD 'secret-2'")
	server.Exec(t, "postgres", "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '"+database+"'")
	require.Contains(t, r.answers(t, 202, "POST", "/v1/jobs?id=a", "x").body, `"known":true`)
	r.answers(t, 202, "POST", "/v1/jobs?id=b", "x")
	require.NotContains(t, r.logs.String(), "reopening")
	require.NotContains(t, r.logs.String(), "secret-")

	require.NoError(t, r.stop())
	p.fitness = newFitness(p.logger)
	p.startProbes(t.Context())()
	require.NoError(t, p.fitness.err(), "a standby follows the file too")
}
