package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestEachRunOnRequestHasAnIDOfItsOwn(t *testing.T) {
	for name, at := range map[string]time.Duration{
		"between due times":      1500 * time.Millisecond,
		"just before a due time": 10*time.Second - time.Millisecond,
		"at a due time":          10 * time.Second,
	} {
		t.Run(name, func(t *testing.T) {
			p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second})
			require.NoError(t, err)
			p.SetClock(0, time.Unix(0, 0))
			p.Start(0, 1, nil)
			require.NoError(t, p.PutEntry(0, &Entry{Name: "sync", Schedule: job.Schedule{Every: job.Duration(10 * time.Second)}}))
			p.Tick(at, p.Generation())
			ids := []string{job.RunID("sync", time.Unix(10, 0))}
			for range 3 {
				id, err := p.RunEntry(at, "sync")
				require.NoError(t, err)
				require.NotContains(t, ids, id, "a queue would take this run for a repetition")
				entry, _ := p.Entry(at, "sync")
				require.Equal(t, id, entry.Waiting)
				ids = append(ids, id)
			}
		})
	}
}
