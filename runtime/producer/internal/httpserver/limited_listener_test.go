package httpserver

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/producer/internal/httpserver/pipetest"
)

func TestTheLimitOfConnectionsFollowsTheSqueeze(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var squeeze atomic.Int32
		squeeze.Store(4)
		s, pipes := New(8, slog.New(slog.DiscardHandler)), pipetest.NewListener()
		s.Squeeze = func() int { return int(squeeze.Load()) }
		l := s.Limit(pipes)
		defer l.Close()
		for range 3 {
			go func() { _, _ = l.Accept() }()
			pipes.Dial()
			time.Sleep(time.Second)
		}
		open, limit := s.Connections()
		require.Equal(t, []int{2, 2}, []int{open, limit})

		squeeze.Store(1)
		time.Sleep(time.Second)
		open, limit = s.Connections()
		require.Equal(t, []int{3, 8}, []int{open, limit})
	})
}
