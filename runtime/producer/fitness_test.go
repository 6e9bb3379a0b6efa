package producer

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

type probeFunc func() error

func (f probeFunc) Probe(context.Context) (workpull.QueueEpoch, error) {
	return workpull.QueueEpoch{}, f()
}

func TestWhatMakesAPodUnfit(t *testing.T) {
	for name, test := range map[string]struct {
		probe      error
		works, fit bool // works: operations of the queue succeed during the probe and after it
	}{
		"a good probe":                       {nil, false, true},
		"no answer":                          {context.DeadlineExceeded, false, false},
		"a slow probe beside working writes": {context.DeadlineExceeded, true, true},
		"a load has the only connection":     {postgres.ErrBusy, false, true},
		"the role may load and not commit":   {&pgconn.PgError{Code: "42501"}, true, false},
	} {
		f := newFitness(slog.New(slog.DiscardHandler))
		f.probe(t.Context(), probeFunc(func() error { return nil }))
		operate := func() {
			if test.works {
				f.note(nil)
			}
		}
		f.probe(t.Context(), probeFunc(func() error {
			operate()
			return test.probe
		}))
		require.Equal(t, test.fit, f.err() == nil, name)
		operate()
		require.Equal(t, test.fit, f.err() == nil, name)
	}
}

func TestAFitPodProbesHalfAsOftenAsAnUnfitOne(t *testing.T) {
	for want, result := range map[int]error{30: nil, 60: context.DeadlineExceeded} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute+time.Millisecond)
			defer cancel()
			probes := 0
			newFitness(slog.New(slog.DiscardHandler)).keepProbing(ctx, probeFunc(func() error {
				probes++
				return result
			}))
			require.Equal(t, want, probes)
		})
	}
}
