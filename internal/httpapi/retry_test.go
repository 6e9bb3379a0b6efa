package httpapi

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestADeadlineNamesTheLastFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		err := (&Client{Patience: time.Minute}).Retry(ctx, func() error { return errors.New("no such host") })
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.ErrorContains(t, err, "no such host")
	})
}

func TestThePatienceBeginsAfterAWaitAndAfterProgress(t *testing.T) {
	down := errors.New("down")
	for name, c := range map[string]struct {
		held, first, want time.Duration
		failure           error
	}{
		"a slow failure":  {0, 15 * time.Second, 15 * time.Second, down},
		"a held request":  {20 * time.Second, 15 * time.Second, 25 * time.Second, down},
		"one that is not": {20 * time.Second, 0, 10 * time.Second, down},
		"a decided job":   {0, time.Minute, 70 * time.Second, renewal{error: down}},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := (&Client{Patience: 10 * time.Second}).retry(t.Context(), c.held, func() error {
				if time.Since(began) > 0 {
					return down
				}
				time.Sleep(c.first)
				return c.failure
			})
			require.ErrorIs(t, err, ErrUnavailable, name)
			require.WithinRange(t, time.Now(), began.Add(c.want), began.Add(c.want+2*longestPause), name)
		})
	}
}

func TestAFrozenCallerMakesOneMoreAttempt(t *testing.T) {
	for _, c := range []struct {
		patience, takes time.Duration
		tries           int
	}{{2 * time.Minute, 130 * time.Second, 2}, {time.Minute, requestTimeout, 1}, {0, 130 * time.Second, 1}} {
		synctest.Test(t, func(t *testing.T) {
			tries := 0
			require.ErrorIs(t, (&Client{Patience: c.patience}).Retry(t.Context(), func() error {
				tries++
				time.Sleep(c.takes)
				return errors.New("no answer")
			}), ErrUnavailable)
			require.Equal(t, c.tries, tries, c)
		})
	}
}

func TestPausesAddLittleToAShortOutage(t *testing.T) {
	for outage := time.Duration(0); outage < 5*time.Second; outage += 100 * time.Millisecond {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			require.NoError(t, (&Client{Patience: time.Minute}).Retry(t.Context(), func() error {
				if time.Since(began) < outage {
					return errors.New("connection refused")
				}
				return nil
			}))
			require.LessOrEqual(t, time.Since(began), outage+outage/4+2*firstPause)
		})
	}
}
