package producer

import (
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

func TestADailyLimitOutlivesRestartsAndWastesNothing(t *testing.T) {
	t.Parallel()
	for name, queue := range map[string]func(*testing.T) map[string]string{
		"embedded": embedded,
		"postgres": func(t *testing.T) map[string]string {
			return map[string]string{podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: pgtest.Shared(t).Database(t)}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			set := queue(t)
			set[podenv.RateLimitJobs], set[podenv.RateLimitInterval] = "3", "24h"
			for _, life := range []struct{ submits, starts int }{{2, 2}, {0, 0}, {5, 1}, {1, 0}} {
				p, r := ready(t, set)
				if life.submits < 2 {
					require.Equal(t, life.submits == 1, r.status(t).RateLimit.WaitSeconds > 0, "only the limit holds jobs, and no pause does")
				}
				spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) { return workpull.NewConfirmed(d) })
				if life.submits > 0 {
					require.NotContains(t, r.batch(t, strings.Repeat(`{"text":"x"}`+"\n", life.submits)).statuses(), 503)
				}
				r.until(t, fmt.Sprintf("%d of %d jobs run", life.starts, life.submits), func(s Status) bool {
					return int(s.Confirmed) == life.starts && s.InFlight == 0 && (s.RateLimit.WaitSeconds > 23*3600) == (life.submits > life.starts)
				})
				require.NoError(t, r.stop())
			}
		})
	}
}

func TestADailyLimitOutlivesADatabaseOutage(t *testing.T) {
	t.Parallel()
	server := pgtest.Shared(t)
	url := server.Database(t)
	database, _, _ := strings.Cut(path.Base(url), "?")
	p, r := ready(t, map[string]string{
		podenv.Queue: podenv.QueuePostgres, podenv.QueueURL: url, podenv.QueueAttempts: "1", podenv.RateLimitJobs: "3", podenv.RateLimitInterval: "24h",
	})
	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) { return workpull.NewConfirmed(d) })
	require.NotContains(t, r.batch(t, strings.Repeat(`{"text":"x"}`+"\n", 3)).statuses(), 503)
	r.until(t, "three jobs run", func(s Status) bool { return s.Confirmed == 3 })

	server.Exec(t, "postgres", "ALTER DATABASE "+database+" ALLOW_CONNECTIONS false")
	server.Exec(t, "postgres", "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = '"+database+"'")
	go func() { _, _ = r.try("POST", "/v1/jobs", "x") }()
	r.logged(t, "reopening the queue")
	server.Exec(t, "postgres", "ALTER DATABASE "+database+" ALLOW_CONNECTIONS true")
	r.becomesReady(t, "the producer recovers")
	require.Greater(t, r.status(t).RateLimit.WaitSeconds, 23*3600.0)
}
