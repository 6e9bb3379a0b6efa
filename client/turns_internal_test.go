package client

import (
	"container/list"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCallsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		all, sent := &turns{byKey: map[string]*list.List{}}, make(chan string, 10)
		begin := func(ctx context.Context, name string, err error, keys ...string) {
			go func() {
				_ = all.do(ctx, time.Minute, keys, func() error {
					sent <- name
					time.Sleep(time.Minute)
					return err
				})
			}()
			synctest.Wait()
		}
		canceled, cancel := context.WithCancel(t.Context())
		begin(t.Context(), "first", nil, "a")
		begin(canceled, "canceled", nil, "a")
		begin(t.Context(), "both", ErrUnavailable, "a", "b")
		begin(t.Context(), "gives up unsent", nil, " b")
		cancel()
		synctest.Wait()
		require.Len(t, sent, 1)
		time.Sleep(90 * time.Second)
		begin(t.Context(), "still has patience", nil, "b")
		time.Sleep(time.Hour)
		require.Len(t, sent, 3)
		require.Equal(t, []string{"first", "both", "still has patience"}, []string{<-sent, <-sent, <-sent})
		require.Empty(t, all.byKey)
	})
}
