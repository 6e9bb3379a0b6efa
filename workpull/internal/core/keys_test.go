package core

import (
	"strconv"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// keyedProducer returns a producer without a queue that has got n jobs.
func keyedProducer(tb testing.TB, n int, options func(i int) job.Options) *Producer {
	tb.Helper()
	p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second, StoreAhead: n + 1})
	require.NoError(tb, err)
	p.Start(0, session1, nil)
	for i := range n {
		p.Produced(0, self, session1, uint64(i+1), strconv.Itoa(i), Payload{TypeURL: "job"}, &Receipt{Options: NewOptions(options(i))})
		p.StoredAck(0, self, session1, uint64(i+1))
		p.Take()
	}
	return p
}

func TestAKeyWithOneJobCostsOnlyItsReceipt(t *testing.T) {
	p := keyedProducer(t, 200, func(i int) job.Options { return job.Options{UniqueKey: strconv.Itoa(i % 100)} })
	require.Equal(t, 100, p.keys.single.Len())
	require.Zero(t, len(p.keys.contests)+len(p.keys.rivals)+len(p.keys.works)+len(p.keys.classes))
	require.LessOrEqual(t, unsafe.Sizeof(keyedReceipt{}), uintptr(48))
}

func TestEditsDoNotPileUp(t *testing.T) {
	const edits = 1000
	for name, options := range map[string]func(i int) job.Options{
		"ever earlier deadlines": func(i int) job.Options { return job.Options{UniqueKey: "k", Deadline: time.Unix(int64(2*edits-i), 0)} },
		"two kinds":              func(i int) job.Options { return job.Options{UniqueKey: "k", Kind: strconv.Itoa(i % 2)} },
		"due and scheduled": func(i int) job.Options {
			return job.Options{UniqueKey: "k", RunAt: []time.Time{{}, time.Unix(60, 0)}[i%2]}
		},
	} {
		p := keyedProducer(t, edits, options)
		require.NoError(t, p.Check(), name)
		require.Equal(t, 2, p.held.jobs.Len(), name)
		require.NotNil(t, p.Job(strconv.Itoa(edits-1)), name)
	}
}

// BenchmarkOneKey measures a job among b.N of one key that stay, from its submission to its end. The time must not grow with b.N.
func BenchmarkOneKey(b *testing.B) {
	for name, options := range map[string]func(text string) job.Options{
		"kinds":  func(text string) job.Options { return job.Options{UniqueKey: "k", Kind: text} },
		"groups": func(text string) job.Options { return job.Options{UniqueKey: "k", Group: text} },
		"tags":   func(text string) job.Options { return job.Options{UniqueKey: "k", Tag: text} },
	} {
		b.Run(name, func(b *testing.B) {
			p := keyedProducer(b, b.N, func(i int) job.Options { return options(strconv.Itoa(i)) })
			p.Verified(0, "w", Registration{Identity: "w", Host: "h"}, true, 1)
			for n := range uint64(b.N) + 1 {
				p.Control(0, "w", &Control{Session: session1, Binding: 1, Number: n + 1, Kind: Request, Confirmed: n, RequestedUpTo: n + 1})
				p.Take()
			}
			require.EqualValues(b, b.N, p.Totals().Confirmed)
		})
	}
}
